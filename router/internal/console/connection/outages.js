// The times in which an account wasn't connected.
import {reasonText, stateOf} from "../lib/accountstate.js";
import {formatDateTime, formatDuration} from "../lib/format.js";
import {useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Async, Card, Table} from "../lib/ui.js";

/** @import {Outage, OutageList} from "#api" */

/** @param {Outage} outage */
function causeOf({state, message}) {
  const {kind, label} = stateOf({state});
  if (kind === "stopped") return t("Stopped");
  if (kind === "busy") return message ? reasonText(message) : t("Connection lost");
  return [label, message && reasonText(message)].filter(Boolean).join(" · ");
}

/** @type {import("../lib/table.js").Column<Outage>[]} */
const columns = [
  {title: t("Began"), class: "nowrap", cell: o => formatDateTime(o.from)},
  {title: t("Duration"), class: "nowrap", cell: o => o.to ? formatDuration((Date.parse(o.to) - Date.parse(o.from)) / 1000) : t("Ongoing")},
  {title: t("Cause"), cell: causeOf},
];

/** @param {{cliente: string}} props */
export function Outages({cliente}) {
  const loaded = useGet("session/outages", {cliente, every: 5000});
  const show = (/** @type {OutageList} */ {outages}) => outages.length
    ? html`<${Table} label=${t("Recent outages")} columns=${columns} rows=${outages} rowKey=${(/** @type {Outage} */ o) => o.from} />`
    : html`<p class="muted">${t("No outages are recorded.")}</p>`;
  return html`<${Card} id="outages" title=${t("Recent outages")} description=${t("A reconnection within 10 seconds isn't listed.")}>
    <${Async} of=${loaded}>${show}<//>
  <//>`;
}
