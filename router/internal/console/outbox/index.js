// An account's outbox: what is queued and why, and what became of earlier items.
import {request} from "../lib/api.js";
import {formatCount, formatPhone, formatTime} from "../lib/format.js";
import {useDebounced, usePages} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useEffect, useState} from "../lib/preact.js";
import {Async, Button, confirm, Empty, LoadMore, Menu, SearchInput, Segmented, Table, Time, toast} from "../lib/ui.js";
import {ScheduleDialog} from "./schedule.js";
import {states, Status} from "./status.js";

/** @typedef {import("#api").OutboxItem} Item */

/** @param {TabProps} props */
export default function Outbox({me, cliente}) {
  const [isScheduling, setScheduling] = useState(false);
  const [scheduled, setScheduled] = useState(0); // counts new items, so that the list reloads
  const schedule = me.may("send") &&
    html`<${Button} id="schedule" kind="primary" icon="plus" onClick=${() => setScheduling(true)}>${t("Schedule a text")}<//>`;
  return html`
    ${me.may("read") ? html`<${Items} me=${me} cliente=${cliente} version=${scheduled} schedule=${schedule} />` : html`
      <${Empty} icon="clock" title=${t("This key can't list the outbox")} action=${schedule}>
        ${t("It can add texts. Listing them needs the read scope.")}
      <//>`}
    ${isScheduling && html`<${ScheduleDialog} cliente=${cliente} onClose=${() => setScheduling(false)}
      onAdded=${() => setScheduled(n => n + 1)} />`}`;
}

/** Items lists the items that match the filters. @param {{me: Me, cliente: string, version: number, schedule: Children}} props */
function Items({me, cliente, version, schedule}) {
  const [state, setState] = useState("queued"), [typed, setTyped] = useState("");
  const tag = useDebounced(typed.trim());
  const pages = usePages("outbox", "items", {cliente, query: {state, tag, limit: 50}, every: 3000});
  useEffect(() => {
    if (version) pages.reload();
  }, [version]);

  /** @param {Item} item */
  const cancelItem = item => confirm({
    title: t("Cancel this message?"), text: t("The message to {recipient} won't be sent.", {recipient: formatPhone(item.to)}),
    action: t("Cancel message"), dismiss: t("Keep it"),
    async run() {
      await request("DELETE", `outbox/${encodeURIComponent(item.id)}`, {cliente}).finally(pages.reload);
      toast(t("Message canceled."));
    },
  });

  /** @param {string} name */
  const cancelTag = name => confirm({
    title: t("Cancel all messages with this tag?"), text: t("No queued message with the tag “{tag}” will be sent.", {tag: name}),
    action: t("Cancel messages"), dismiss: t("Keep them"),
    async run() {
      const {canceled} = await request("DELETE", "outbox", {cliente, query: {tag: name}}).finally(pages.reload);
      toast(t("Messages canceled: {n}", {n: formatCount(canceled)}));
    },
  });

  /** @type {(import("../lib/table.js").Column<Item> | false)[]} */
  const columns = [
    {title: t("Recipient"), class: "outbox-recipient", cell: item => html`<strong>${formatPhone(item.to)}</strong>`},
    {title: t("Status"), class: "outbox-status", cell: item => html`<${Status} item=${item} />`},
    {title: t("Tag"), cell: item => item.tag && html`<button type="button" class="badge outbox-tag" title=${t("Show only this tag")}
      onClick=${() => setTyped(item.tag ?? "")}><span class="truncate">${item.tag}</span></button>`},
    {title: t("Due"), class: "nowrap", cell: item => html`<${Time} value=${item.send_at} format=${formatTime} />`},
    {title: t("Expires"), class: "nowrap wide-only", cell: item => item.state === "queued" && html`<${Time} value=${item.expires_at} />`},
    me.may("send") && {title: t("Actions"), class: "actions", cell: item => item.state === "queued" && html`
      <${Menu} small label=${t("Actions for {name}", {name: formatPhone(item.to)})} items=${[
        {label: t("Cancel message"), icon: "ban", danger: true, onSelect: () => cancelItem(item)},
        item.tag && {label: t("Cancel all with this tag"), icon: "ban", danger: true, onSelect: () => cancelTag(item.tag ?? "")},
      ]} />`},
  ];

  const options = [...Object.entries(states).map(([value, {filter}]) => ({value, label: filter})), {value: "", label: t("All|messages")}];
  return html`
    <div class="toolbar">
      <${Segmented} id="outbox-states" label=${t("Status")} value=${state} options=${options} onChange=${setState} />
      <${SearchInput} id="outbox-tag" label=${t("Filter by exact tag")} maxlength="128" value=${typed} onInput=${setTyped} />
      <div class="outbox-add">${schedule}</div>
    </div>
    <div class="stack" id="outbox"><${Async} of=${pages}>${(/** @type {Item[]} */ items) => items.length ? html`
      <${Table} label=${t("Outbox")} columns=${columns} rows=${items} rowKey=${(/** @type {Item} */ item) => item.id} />
      <${LoadMore} of=${pages} />` : html`<${NoItems} state=${state} tag=${tag} />`}
    <//></div>`;
}

/** @param {{state: string, tag: string}} props */
function NoItems({state, tag}) {
  if (tag || state && state !== "queued") {
    return html`<${Empty} icon="search" title=${t("No messages match")}>${t("Try another status or tag.")}<//>`;
  }
  return html`<${Empty} icon="clock" title=${t("Nothing is waiting to be sent")}>
    ${t("The outbox holds messages until they are due, and sends them at the account's pace, even if it is offline when you add them.")}
  <//>`;
}
