// The sends that were rejected at once, and so never became outbox items.
import {causeOf} from "../lib/causes.js";
import {formatCount, formatTime} from "../lib/format.js";
import {usePages} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Async, Badge, LoadMore, Table, Time} from "../lib/ui.js";

/** @typedef {import("#api").RejectedSend} Send */

/** @type {import("../lib/table.js").Column<Send>[]} */
const columns = [
  {title: t("Recipient"), class: "outbox-recipient", cell: s => html`
    <strong>${s.to_last_digits ? t("Ends in {digits}", {digits: s.to_last_digits}) : t("Unknown recipient")}</strong>`},
  {title: t("Status"), class: "outbox-status", cell: s => html`
    <div class="row">
      <${Badge} tone=${s.resolved_at ? "good" : "bad"}>${s.resolved_at ? t("Accepted on a retry") : t("Rejected|request")}<//>
      ${s.count > 1 && html`<span class="muted">${t("Rejected {n} times", {n: formatCount(s.count)})}</span>`}
    </div>
    <small class="break" title=${s.code}>${causeOf(s)}</small>`},
  {title: t("Request ID"), cell: s => html`
    <code class="break">${s.request_id}</code>
    ${s.sent_by && html`<div class="muted break"><small>${t("Key: {name}", {name: s.sent_by})}</small></div>`}`},
  {title: t("Last attempt"), class: "nowrap", cell: s => html`<${Time} value=${s.timestamp} format=${formatTime} />`},
];

/** @param {{cliente: string}} props */
export function RejectedSends({cliente}) {
  const pages = usePages("rejected-sends", "rejected_sends", {cliente, query: {limit: 10}, every: 5000});
  return html`<div class="stack" id="rejected-sends">
    <h2>${t("Rejected sends")}</h2>
    <${Async} of=${pages}>${(/** @type {Send[]} */ sends) => sends.length ? html`
      <${Table} label=${t("Rejected sends")} columns=${columns} rows=${sends}
        rowKey=${(/** @type {Send} */ s) => `${s.first_at} ${s.request_id}`} />
      <${LoadMore} of=${pages} />` : html`<p class="muted">${t("No send was rejected in the last 7 days.")}</p>`}
    <//>
  </div>`;
}
