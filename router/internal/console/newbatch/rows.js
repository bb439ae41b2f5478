// Lists each line's number, text and status, with the user's choices.
import {saveCSV} from "../lib/csv.js";
import {formatDateTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Badge, Button, Checkbox, LoadMore, Segmented, Table} from "../lib/ui.js";
import {hasLeft, hasSameTimes} from "./compare.js";
import {describe, groups} from "./statuses.js";

/** @import {Choice, Line} from "./compare.js" */
/** @import {Plan} from "./plan.js" */
/** @typedef {{plan: Plan, lines: Line[], choose?: (lines: Line[], choice: Choice) => void}} Props Without choose, the list is final. */
/** @typedef {Props & {line: Line}} CellProps */

const pageSize = 100;

/** @param {Props} props */
export function Rows(props) {
  const {lines} = props;
  const [{filter, limit}, setView] = useState({filter: "", limit: pageSize});
  const inGroup = (/** @type {string} */ group) => lines.filter(line => !group || describe(line).group === group);
  const shown = inGroup(filter);

  const options = Object.entries({"": t("All rows"), ...groups})
    .map(([value, label]) => ({value, label, count: inGroup(value).length}))
    .filter(({value, count}) => count > 0 || value === filter);

  /** @type {import("../lib/table.js").Column<Line>[]} */
  const columns = [
    {title: t("Row"), class: "nowrap", cell: line => rowCell({...props, line})},
    {title: t("Recipient"), class: "newbatch-number", cell: line => recipientCell({...props, line})},
    {title: t("Message"), cell: line => messageCell({...props, line})},
    {title: t("Status"), class: "newbatch-status", cell: line => statusCell({...props, line})},
  ];

  return html`
    <div><${Segmented} label=${t("Status")} value=${filter} options=${options}
      onChange=${(/** @type {string} */ value) => setView({filter: value, limit: pageSize})} /></div>
    ${filter && html`<${GroupActions} ...${props} lines=${shown} group=${filter} />`}
    <${Table} id="batch-rows" label=${t("Preview|batch")} columns=${columns} rows=${shown.slice(0, limit)}
      rowKey=${(/** @type {Line} */ line) => line.key} />
    <${LoadMore} of=${{hasMore: shown.length > limit, loadMore: () => setView({filter, limit: limit + pageSize})}} />`;
}

/** @param {Props & {group: string}} props */
function GroupActions({lines, choose, group}) {
  // A struck-through row, or a second copy of a sent text, takes a click of its own.
  const selectable = lines.filter(line => line.selected !== undefined && line.status !== "struck" && line.status !== "sent");
  if (!choose || selectable.length === 0) return null;

  return html`<div class="row">
    <${Button} small onClick=${() => choose(selectable, {selected: true})}>${t("Select all")}<//>
    <${Button} small onClick=${() => choose(selectable, {selected: false})}>${t("Select none")}<//>
    ${group === "changed" && html`
      <${Button} small onClick=${() => choose(lines.filter(hasNewText), {keepsOld: true})}>${t("Keep all earlier messages too")}<//>`}
  </div>`;
}

/** @param {Line} line */
const hasNewText = ({old, message}) => Boolean(message && old?.text && old.text !== message.text);

/** @param {CellProps} props */
function rowCell({line, choose}) {
  const label = line.message ? t("Row {row}", {row: line.message.row}) : choose && t("Cancel it");
  if (!choose || line.selected === undefined) return label;
  return html`<${Checkbox} name="selected" label=${label} checked=${line.selected}
    onChange=${() => choose([line], {selected: !line.selected})} />`;
}

/** @param {CellProps} props */
function recipientCell({line, choose}) {
  const {message, check, old} = line;
  if (!message || !check) return html`<strong>${old?.to}</strong>`;

  const cell = message.check.to;
  return html`
    <strong>${check.number ?? cell}</strong>
    ${check.number && check.number !== cell && html`<small>${check.corrected ? t("Corrected from {cell}", {cell}) : cell}</small>`}
    ${old && old.person !== check.person && html`<small>${t("Earlier number: {number}", {number: old.to})}</small>`}
    ${choose && message.options.map(({number}) => number && number !== check.number && html`
      <${Button} small onClick=${() => choose([line], {number})}>
        ${message.options.length > 1 ? t("Use {number}", {number}) : t("Send anyway")}
      <//>`)}`;
}

/** @param {CellProps} props */
function messageCell({plan, line, choose}) {
  const {message, old, elsewhere = [], rivals = []} = line;
  return html`
    <p class="newbatch-text" dir="auto">${message?.text ?? old?.text}</p>
    ${hasNewText(line) && html`<small class="newbatch-text">${t("Earlier text: {text}", {text: old?.text ?? ""})}</small>`}
    ${choose && rivals.map(item => html`
      <small class="newbatch-text">${t("Also in this batch: {text}", {text: item.text})}</small>
      <${Button} small onClick=${() => choose([line], {oldID: item.id, selected: true})}>${t("Replace that one instead")}<//>`)}
    ${message && old && !hasLeft(old) && !hasSameTimes(old, plan) && html`<small>
      ${t("Earlier times: {start} until {end}", {start: formatDateTime(old.send_at), end: formatDateTime(old.expires_at)})}
    </small>`}
    ${elsewhere.slice(0, 3).map(item => html`<small class="newbatch-text text-warn">
      ${t("Also queued for {time}", {time: formatDateTime(item.send_at)})}${item.tag && ` (${item.tag})`}${item.text && `: ${item.text}`}
    </small>`)}`;
}

/** @param {CellProps} props */
function statusCell({line, choose}) {
  const {label, tone, hint} = describe(line);
  return html`<${Badge} tone=${tone}>${label}<//><small>${hint}</small>
    ${choose && line.status === "changed" && line.selected && hasNewText(line) && html`
      <${Checkbox} name="keepsOld" label=${t("Keep the earlier message too")} checked=${!line.replaces}
        onChange=${() => choose([line], {keepsOld: line.replaces})} />`}`;
}

/** downloadRows keeps the sheet's columns, so that the file can be loaded again. @param {Plan} plan @param {Line[]} lines */
export function downloadRows({columns, draft}, lines) {
  const rows = lines.map(line => [...line.message?.cells ?? [], line.key, describe(line).label]);
  saveCSV(`${draft.tag} ${groups.out}.csv`, [[...columns, t("Row"), t("Reason for leaving it out")], ...rows]);
}
