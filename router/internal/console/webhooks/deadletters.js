// The dialog that lists a webhook's dead letters, and resends them.
import {formatCount, formatPhone, formatTime} from "../lib/format.js";
import {usePages} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {translateReason} from "../lib/reasons.js";
import {href} from "../lib/route.js";
import {Async, Dialog, Empty, Form, LoadMore, Table, Time, toast} from "../lib/ui.js";

/** @typedef {import("#api").DeadLetter} DeadLetter */

/**
 * @param {{webhook: import("#api").Webhook, cliente: string, redrive: () => Promise<{redriven: number}>, onClose: () => void}} props
 */
export function DeadLetters({webhook, cliente, redrive, onClose}) {
  const pages = usePages(`webhooks/${encodeURIComponent(webhook.id)}/deliveries`, "deliveries", {cliente, query: {limit: 20}});

  async function resend() {
    const {redriven} = await redrive();
    onClose();
    toast(t("Events queued again: {n}", {n: formatCount(redriven)}));
  }

  /** @type {(import("../lib/table.js").Column<DeadLetter> | false)[]} */
  const columns = [
    {title: t("Event|failed"), cell: d => html`<${Subject} letter=${d} /><small>${d.event}</small>`},
    {title: t("Last error"), cell: d =>
      html`<span class="break">${translateReason(d.reason)}</span><small class="mono break">${d.event_id}</small>`},
    !cliente && {title: t("Account"), cell: d => html`<a href=${href("accounts", d.cliente_id)}>${d.cliente_id}</a>`},
    {title: t("Attempts"), class: "number", cell: d => formatCount(d.tries)},
    {title: t("Last attempt"), class: "nowrap", cell: d => html`<${Time} value=${d.at} format=${formatTime} />`},
  ];
  return html`<${Dialog} wide id="dead-letters" title=${t("Failed events")} onClose=${onClose}
    description=${html`<span class="break">${webhook.url}</span>`}>
    <${Async} of=${pages}>${(/** @type {DeadLetter[]} */ letters) => letters.length ? html`
      <${Form} submit=${t("Resend all")} onSubmit=${resend} onCancel=${onClose}>
        <p>${t("These events are no longer retried. Fix the endpoint, and then resend them.")}</p>
        <div class="webhooks-letters" tabindex="0" role="group" aria-label=${t("Failed events")}>
          <${Table} label=${t("Failed events")} columns=${columns} rows=${letters} rowKey=${(/** @type {DeadLetter} */ d) => d.event_id} />
          <${LoadMore} of=${pages} />
        </div>
      <//>` : html`
      <${Empty} icon="check-circle" title=${t("No failed events")}>${t("An event is listed here after its last attempt has failed.")}<//>`}
    <//>
  <//>`;
}

/** Subject names the person that an event is about, and links to its message or chat. @param {{letter: DeadLetter}} props */
function Subject({letter: {subject, cliente_id}}) {
  if (!subject) return null;

  const {chat, name, phone, message_id: id} = subject;
  const link = href("accounts", cliente_id, "inbox", chat) + (id ? `?message=${encodeURIComponent(id)}` : "");
  return html`<a href=${link}><bdi class="break">${name}</bdi> ${formatPhone(phone) || !name && t("Open chat")}</a>`;
}
