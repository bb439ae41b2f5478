// An account's health. A connected account can still fail to deliver events or to send, so its state alone isn't enough.
import {stateOf} from "./accountstate.js";
import {formatCount} from "./format.js";
import {t} from "./i18n.js";

/** @typedef {import("#api").Account & Partial<import("#api").AccountDetails>} Account */
/**
 * @typedef {{text: string, tab: string, query?: string, isDown?: boolean}} Problem A problem, and the account's tab that has its details.
 *   The text is empty if the account's status says it already.
 */
/** @typedef {Partial<import("#api").Attention>} Attention */

/** @param {number} n */
const failingWebhooks = n =>
  ({tab: "webhooks", text: n === 1 ? t("1 webhook is failing") : t("{n} webhooks are failing", {n: formatCount(n)})});

const fullStorage = () => ({tab: "connection", text: t("Storage is full")});

/** Each function describes an account's items of one kind. @type {Record<string, (items: any[], a: Account) => Problem | Problem[]>} */
const descriptions = {
  restricted_accounts: (_, a) => ({tab: "connection", text: a.state === "READY" ? t("WhatsApp blocks new chats") : ""}),
  offline_phones: () => ({tab: "connection", text: t("The phone seems to be offline")}),
  incomplete_gaps: () => ({tab: "connection", text: t("Messages may be missing")}),
  full_accounts: fullStorage,
  outboxes_without_key: () => ({tab: "outbox", text: t("Queued messages have lost their API key")}),
  bridges_without_key: () => ({tab: "webhooks", text: t("The Chatwoot bridge has lost its API key")}),
  failing_webhooks: items => failingWebhooks(items.length),
  missed_events: () => ({tab: "webhooks", text: t("A webhook has missed events")}),
  stuck_outboxes: () => ({tab: "outbox", text: t("The outbox is stuck")}),
  paused_outboxes: () => [], // a planned wait needs nobody, unless it lets a batch expire
  undelivered_events: () => ({tab: "", text: t("Events weren't delivered to your application")}),
  waiting_passkeys: () => ({tab: "connection", text: t("WhatsApp is asking for a passkey")}),
  offline_accounts: () => ({tab: "connection", text: "", isDown: true}),
  expiring_batches: items => ({tab: "batches", text: t("Batches about to expire: {n}", {n: formatCount(items.length)})}),
  failed_messages: () => ({tab: "outbox", query: "?state=failed,expired", text: t("Messages failed in the last 24 hours")}),
  waiting_chats: () => ({tab: "inbox", query: "?needs_person=true", text: t("Someone is waiting for a person")}),
};

/**
 * problemFinder returns a function that lists an account's problems. These are the overview's entries on which someone must act.
 * @param {Attention} [attention]
 * @returns {(account: Account) => Problem[]}
 */
export function problemFinder(attention = {}) {
  const kinds = Object.entries(attention).map(([kind, list]) => {
    const byAccount = new Map();
    for (const item of list?.items ?? []) {
      if ("cliente_id" in item) byAccount.set(item.cliente_id, [...byAccount.get(item.cliente_id) ?? [], item]);
    }
    return {byAccount, describe: descriptions[kind] ?? (() => ({tab: "connection", text: ""}))};
  });
  return a => kinds.flatMap(({byAccount, describe}) => byAccount.has(a.cliente_id) ? describe(byAccount.get(a.cliente_id), a) : []);
}

/** problemsInDetail adds what only an account's own page can know. @param {Account} account @param {Attention} [attention] */
export function problemsInDetail(account, attention) {
  const problems = problemFinder(attention)(account);
  if (!attention?.failing_webhooks && account.webhooks?.disabled) problems.push(failingWebhooks(account.webhooks.disabled));
  if (account.storage?.full && !problems.some(p => p.text === fullStorage().text)) problems.push(fullStorage());
  return problems;
}

/** healthOf is like stateOf, but a connected account with problems doesn't look healthy. @param {Account} a @param {Problem[]} problems */
export function healthOf(a, problems) {
  const state = stateOf(a);
  if (a.suspended) {
    const label = state.kind === "ready" ? t("Suspended") : `${t("Suspended")} · ${state.label}`;
    return {...state, tone: /** @type {const} */ ("bad"), label};
  }
  if (state.kind !== "ready" && problems.some(p => p.isDown)) return {...state, tone: /** @type {const} */ ("bad")};
  if (state.kind !== "ready" || !problems.length) return state;
  return {...state, tone: /** @type {const} */ ("warn"), label: t("Connected, with problems")};
}
