// The panel that tells what has become of a message, or of an outbox item that hasn't been sent.
import {causeOf, waitOf} from "../lib/causes.js";
import {formatExact} from "../lib/format.js";
import {useGet, useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Async, Dialog, Facts, Notice} from "../lib/ui.js";
import {originOf} from "./bubble.js";
import {Deliveries} from "./deliveries.js";
import {numberOf, summary} from "./labels.js";
import {hasFailed} from "./timeline.js";

/** @import {ChatMessage as Message, OutboxItem} from "#api" */
/** @import {Client} from "./client.js" */

/** What the mark of each ack means. */
const meanings = [
  t("WhatsApp hasn't confirmed this message yet."),
  t("One check mark: WhatsApp has the message, but no phone has confirmed it. The phone may be offline, or have blocked this number."),
  t("Two check marks: the message has arrived. People who turn off read receipts never report that they have read it."),
  t("The message was read."),
  t("The message was played."),
];

/**
 * @param {{client: Client, conversation: import("./conversation.js").Conversation, id: string, onClose: () => void}} props
 */
export function Details({client, conversation: {address, messages, unsent}, id, onClose}) {
  const shown = messages.items.findLast(m => m.id === id || m.outbox_id === id);
  const item = unsent.find(item => item.id === id || item.message_id === id);
  const older = useLoad(async () => shown || item ? null : client.message(id, address), [id]);
  const message = shown ?? older.data;

  return html`<${Dialog} wide id="message-details" title=${t("Message details")} onClose=${onClose}
    description=${message && html`<bdi class="break">${summary(message).text}</bdi>`}>
    ${message ? html`<${MessageFacts} client=${client} message=${message} />` : item ? html`<${ItemFacts} item=${item} />`
      : html`<${Async} of=${older}>${() => html`<p>${t("This message is no longer stored.")}</p>`}<//>`}
    ${message && client.seesWebhooks && html`<${Deliveries} client=${client} message=${message} />`}
    ${(message ?? item) && html`<details>
      <summary>JSON</summary><pre class="break">${JSON.stringify(message ?? item, null, 2)}</pre>
    </details>`}
  <//>`;
}

/** @param {{client: Client, message: Message}} props */
function MessageFacts({client, message: m}) {
  const times = useLoad(async () => m.from_me ? client.times(m.id) : null, [m.id, m.ack]);
  const item = useGet(m.outbox_id ? `outbox/${encodeURIComponent(m.outbox_id)}` : null, {cliente: client.cliente});
  const id = [t("Message ID"), html`<code>${m.id}</code>`];
  if (!m.from_me) {
    const sender = html`<bdi>${m.name}</bdi> ${numberOf(m.from, m.phone)}`;
    return html`<${Facts} items=${[[t("Sent by"), sender], [t("Sent|message"), formatExact(m.timestamp)], id]} />`;
  }

  const ack = m.ack ?? 0;
  /** @type {(time: string | undefined, isLoading: boolean) => string} */
  const known = (time, isLoading) => time ? formatExact(time) : isLoading ? "…" : t("Yes, at an unknown time");
  /** @type {(level: number, state: string) => string | false} */
  const reached = (level, state) => ack >= level ? known(times.data?.[state], times.loading) : ack >= 0 && t("Not confirmed");

  return html`
    ${ack < 0 ? html`<${Notice} tone="bad">${causeOf(m.error ?? {code: "SEND_REFUSED"})}<//>`
      : html`<${Notice} tone=${ack > 1 ? "good" : "info"}>
        ${meanings[ack]} ${m.is_group && ack > 1 && t("In a group, that is true of at least one member.")}
      <//>`}
    <${Facts} items=${[
      [t("Sent by"), [originOf(m), m.sent_by].filter(Boolean).join(" · ") || t("Unknown|delivery")],
      [t("Queued|details"), m.outbox_id && known(item.data?.created_at, item.loading)],
      [t("Sent|message"), ack === 0 ? t("Not confirmed") : formatExact(times.data?.sent ?? m.timestamp)],
      [t("Delivered|message"), reached(2, "delivered")],
      [t("Read|message"), reached(3, "read")],
      [t("Played|message"), ack === 4 && reached(4, "played")],
      id,
    ]} />`;
}

/** @param {{item: OutboxItem}} props */
function ItemFacts({item}) {
  const text = hasFailed(item) && item.error ? causeOf(item.error) : waitOf(item.waiting_for)?.text;
  return html`
    ${text && html`<${Notice} tone=${hasFailed(item) ? "bad" : "info"}>${text}<//>`}
    <${Facts} items=${[
      [t("Sent by"), [t("Outbox|origin"), item.sent_by].filter(Boolean).join(" · ")],
      [t("Queued|details"), formatExact(item.created_at)],
      [t("Send at"), formatExact(item.send_at)],
    ]} />`;
}
