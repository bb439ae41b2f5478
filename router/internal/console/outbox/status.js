// The state of an outbox item, with the reason why it waits or has failed, or with its results.
import {causeOf, waitOf} from "../lib/causes.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Badge} from "../lib/ui.js";

/** @type {Record<string, {label: string, filter: string, tone: import("../lib/layout.js").Tone}>} */
export const states = {
  queued: {label: t("Queued|item"), filter: t("Queued|items"), tone: "info"},
  sending: {label: t("Sending|item"), filter: t("Sending|items"), tone: "info"},
  sent: {label: t("Sent|item"), filter: t("Sent|items"), tone: "good"},
  failed: {label: t("Failed|item"), filter: t("Failed|items"), tone: "bad"},
  expired: {label: t("Expired|item"), filter: t("Expired|items"), tone: "warn"},
  canceled: {label: t("Canceled|item"), filter: t("Canceled|items"), tone: "neutral"},
};

/** The names of the items that have a result. @type {Record<string, string>} */
export const results = {
  delivered: t("Delivered|items"), read: t("Read|items"), answered: t("Answered|items"), opted_out: t("Opted out|items"),
};

/** The names of the sent items whose recipients have neither answered nor opted out. @type {Record<string, string>} */
export const followUps = {undelivered: t("Not delivered|items"), unread: t("Not read|items"), unanswered: t("Not answered|items")};

/** The names of the items that a newer one has replaced, and of all others. @type {Record<string, string>} */
export const versions = {replaced: t("Replaced|items"), current: t("Not replaced|items")};

/** @type {Record<string, string>} */
const acks = {DEVICE: t("Delivered|message"), READ: t("Read|message"), PLAYED: t("Played|message")};

/** @param {{item: import("#api").OutboxItem}} props */
export function Status({item}) {
  if (item.replaced_by) {
    return html`<${Badge} tone="neutral">${t("Replaced|item")}<//><small>${t("A newer message to this person took its place.")}</small>`;
  }

  const {label, tone} = states[item.state] ?? {label: item.state, tone: "neutral"};
  const wait = waitOf(item.waiting_for);
  const facts = [wait?.text, acks[item.ack_name ?? ""], item.answered_at && t("Answered|item"), item.opted_out_at && t("Opted out|item")];
  return html`
    <div class="row">
      <${Badge} tone=${wait?.isHeldUp ? "warn" : tone}>${label}<//>
      <span class="muted">${facts.filter(Boolean).join(" · ")}</span>
    </div>
    ${item.answer && html`<blockquote class="outbox-answer" dir="auto">${item.answer}</blockquote>`}
    ${item.error && html`<small class="break" title="${item.error.code}: ${item.error.message}">${causeOf(item.error)}</small>`}`;
}
