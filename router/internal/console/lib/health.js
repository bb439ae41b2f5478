// An account's health. A connected account can still fail to deliver events or to send, so its state alone isn't enough.
import {stateOf} from "./accountstate.js";
import {formatCount} from "./format.js";
import {t} from "./i18n.js";

/** @typedef {import("#api").Account & Partial<import("#api").AccountDetails>} Account */
/** @typedef {{text: string, tab: string}} Problem A problem, and the account's tab that has its details. */
/** @typedef {Record<string, {items: {cliente_id?: number | null}[]} | null>} Attention The attention field of GET /overview. */

/**
 * problemFinder returns a function that lists an account's problems, other than its connection's.
 * @param {Attention} [attention]
 * @returns {(account: Account) => Problem[]}
 */
export function problemFinder(attention = {}) {
  const [failing, stuck, restricted] = ["failing_webhooks", "stuck_outboxes", "restricted_accounts"].map(kind => {
    const counts = new Map();
    for (const {cliente_id: id} of attention[kind]?.items ?? []) counts.set(id, (counts.get(id) ?? 0) + 1);
    return counts;
  });
  return account => {
    const id = account.cliente_id, problems = [];
    const n = failing.get(id) ?? account.webhooks?.disabled; // a key without the webhooks scope learns only about disabled ones
    if (n) problems.push({tab: "webhooks", text: n === 1 ? t("1 webhook is failing") : t("{n} webhooks are failing", {n: formatCount(n)})});
    if (stuck.has(id)) problems.push({tab: "outbox", text: t("The outbox is stuck")});
    if (restricted.has(id) && account.state === "READY") problems.push({tab: "connection", text: t("WhatsApp blocks new chats")});
    if (account.storage?.full) problems.push({tab: "connection", text: t("Storage is full")});
    return problems;
  };
}

/** healthOf is like stateOf, but a connected account with problems doesn't look healthy. @param {Account} a @param {Problem[]} problems */
export function healthOf(a, problems) {
  const state = stateOf(a);
  if (state.kind !== "ready" || !problems.length) return state;
  return {...state, tone: /** @type {const} */ ("warn"), label: t("Connected, with problems")};
}
