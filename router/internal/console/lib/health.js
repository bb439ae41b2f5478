// An account's health. A connected account can still fail to deliver events or to send, so its state alone isn't enough.
import {stateOf} from "./accountstate.js";
import {waitOf} from "./causes.js";
import {formatCount} from "./format.js";
import {t} from "./i18n.js";

/** @typedef {import("#api").Account & Partial<import("#api").AccountDetails>} Account */
/** @typedef {{text: string, tab: string}} Problem A problem, and the account's tab that has its details. */
/** @typedef {Partial<import("#api").Attention>} Attention */

/**
 * problemFinder returns a function that lists an account's problems, other than its connection's.
 * @param {Attention} [attention]
 * @returns {(account: Account) => Problem[]}
 */
export function problemFinder(attention = {}) {
  const [failing, stuck, restricted] = [attention.failing_webhooks, attention.stuck_outboxes, attention.restricted_accounts].map(kind => {
    const counts = new Map();
    for (const {cliente_id: id} of kind?.items ?? []) counts.set(id, (counts.get(id) ?? 0) + 1);
    return counts;
  });
  return account => {
    const id = account.cliente_id, problems = [];
    const n = failing.get(id) ?? account.webhooks?.disabled; // a key without the webhooks scope learns only about disabled ones
    if (n) problems.push({tab: "webhooks", text: n === 1 ? t("1 webhook is failing") : t("{n} webhooks are failing", {n: formatCount(n)})});
    if (attention.missed_events?.items.some(w => w.cliente_id === id)) {
      problems.push({tab: "webhooks", text: t("A webhook has missed events")});
    }
    if (stuck.has(id)) problems.push({tab: "outbox", text: t("The outbox is stuck")});
    problems.push(...outboxProblems(attention, id));
    if (restricted.has(id) && account.state === "READY") problems.push({tab: "connection", text: t("WhatsApp blocks new chats")});
    if (account.storage?.full) problems.push({tab: "connection", text: t("Storage is full")});
    return problems;
  };
}

/** outboxProblems lists why an account's messages wait or may expire. @param {Attention} attention @param {number} id */
function outboxProblems(attention, id) {
  const paused = attention.paused_outboxes?.items.filter(p => p.cliente_id === id) ?? [];
  const expiring = attention.expiring_batches?.items.filter(p => p.cliente_id === id) ?? [];
  const batches = paused.filter(p => p.tag);

  const problems = paused.filter(p => !p.tag).map(p => ({tab: "outbox", text: waitOf(p.waiting_for)?.text ?? ""}));
  if (batches.length) problems.push({tab: "batches", text: t("Paused batches: {n}", {n: formatCount(batches.length)})});
  if (expiring.length) problems.push({tab: "batches", text: t("Batches about to expire: {n}", {n: formatCount(expiring.length)})});
  return problems;
}

/** healthOf is like stateOf, but a connected account with problems doesn't look healthy. @param {Account} a @param {Problem[]} problems */
export function healthOf(a, problems) {
  const state = stateOf(a);
  if (a.suspended) {
    const label = state.kind === "ready" ? t("Suspended") : `${t("Suspended")} · ${state.label}`;
    return {...state, tone: /** @type {const} */ ("bad"), label};
  }
  if (state.kind !== "ready" || !problems.length) return state;
  return {...state, tone: /** @type {const} */ ("warn"), label: t("Connected, with problems")};
}
