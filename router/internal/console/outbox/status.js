// The state of an outbox item, with the reason why it waits or has failed.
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

/** The values of waiting_for. An item is held up if it won't leave just by waiting for its turn. */
const reasons = {
  send_at: {text: t("Not due yet")},
  pace: {text: t("Waiting for its turn")},
  sending_hours: {text: t("Outside the account's sending hours")},
  account: {text: t("The account isn't connected"), isHeldUp: true},
  new_chat_limit: {text: t("The daily limit on new chats is reached"), isHeldUp: true},
  restriction: {text: t("WhatsApp is limiting this account"), isHeldUp: true},
  retry: {text: t("Waiting to retry"), isHeldUp: true},
};

/** @param {{item: import("#api").OutboxItem}} props */
export function Status({item}) {
  const {label, tone} = states[item.state] ?? {label: item.state, tone: "neutral"};
  /** @type {{text: string, isHeldUp?: boolean} | null} */
  const reason = item.waiting_for && (reasons[item.waiting_for] ?? {text: item.waiting_for});
  return html`
    <div class="row">
      <${Badge} tone=${reason?.isHeldUp ? "warn" : tone}>${label}<//>
      ${reason && html`<span class="muted">${reason.text}</span>`}
    </div>
    ${item.error && html`<small class="break" title=${item.error.code}>${item.error.message}</small>`}`;
}
