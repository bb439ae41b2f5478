// Invited accounts: IDs that are set up for someone, but were never linked.
import {request} from "../lib/api.js";
import {language, t} from "../lib/i18n.js";

/** @typedef {import("#api").Account} Account */

/** @type {[keyof import("#api").AccountSetup, string][]} */
const parts = [
  ["api_key", t("an API key")], ["webhook", t("a webhook")], ["linking_url", t("a linking URL")], ["plan", t("a plan")],
  ["settings", t("settings")],
];

/** setupText says what an invited account already has. @param {Account} account */
export function setupText({setup}) {
  const names = parts.filter(([name]) => setup?.[name]).map(([, text]) => text);
  return names.length ? t("It has {things}.", {things: new Intl.ListFormat(language).format(names)}) : t("It was set up earlier.");
}

/** @param {AbortSignal} signal @returns {Promise<Account[]>} */
export async function loadInvited(signal) {
  const all = [];
  let cursor = "";
  do {
    const page = await request("GET", "sessions", {query: {invited: "true", limit: 500, cursor}, signal});
    all.push(...page.sessions);
    cursor = page.next_cursor;
  } while (cursor);
  return all;
}

/** findInvited returns the invited account with this ID, or null. @param {number} id @returns {Promise<Account | null>} */
export async function findInvited(id) {
  const {sessions: [first]} = await request("GET", "sessions", {query: {invited: "true", limit: 1, cursor: id - 1}});
  return first?.cliente_id === id ? first : null;
}

/** withInvited merges both lists by ID. An account that is being linked is in both. @param {Account[]} list @param {Account[]} invited */
export function withInvited(list, invited = []) {
  const byID = new Map(invited.map(a => [a.cliente_id, a]));
  for (const a of list) byID.set(a.cliente_id, a.phone ? a : {...byID.get(a.cliente_id), ...a});
  return [...byID.values()].sort((a, b) => a.cliente_id - b.cliente_id);
}
