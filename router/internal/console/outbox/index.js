// An account's outbox: what is queued and why, and what became of earlier items.
import {request} from "../lib/api.js";
import {causeOf} from "../lib/causes.js";
import {formatPhone, formatTime} from "../lib/format.js";
import {useDebounced, usePages} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useEffect, useState} from "../lib/preact.js";
import {href} from "../lib/route.js";
import {Async, Button, confirm, Empty, LoadMore, Menu, Notice, SearchInput, Segmented, Table, Time, toast} from "../lib/ui.js";
import {cancelTag, csvDownloads} from "./commands.js";
import {RejectedSends} from "./rejected.js";
import {ScheduleDialog} from "./schedule.js";
import {followUps, results, states, Status, versions} from "./status.js";

/** @typedef {import("#api").OutboxItem} Item */

/** @param {TabProps} props */
export default function Outbox({me, cliente, query}) {
  const [isScheduling, setScheduling] = useState(false);
  const [scheduled, setScheduled] = useState(0); // counts new items, so that the list reloads
  const schedule = me.may("send") &&
    html`<${Button} id="schedule" kind="primary" icon="plus" onClick=${() => setScheduling(true)}>${t("Schedule a text")}<//>`;
  return html`
    ${me.may("read") ? html`
      <${Items} key=${String(query)} me=${me} cliente=${cliente} query=${query} version=${scheduled} schedule=${schedule} />` : html`
      <${Empty} icon="clock" title=${t("This key can't list the outbox")} action=${schedule}>
        ${t("It can add texts. Listing them needs the read scope.")}
      <//>`}
    ${isScheduling && html`<${ScheduleDialog} cliente=${cliente} onClose=${() => setScheduling(false)}
      onAdded=${() => setScheduled(n => n + 1)} />`}`;
}

const unsent = "failed,expired";

/**
 * Items lists the items that match the filters. A link can set them in its query, which without a state selects all.
 * @param {{me: Me, cliente: string, query: URLSearchParams, version: number, schedule: Children}} props
 */
function Items({me, cliente, query, version, schedule}) {
  const [{state, result, error}, setChoice] = useState({
    state: query.get("state") ?? (String(query) ? "" : "queued"), result: query.get("result") ?? "", error: query.get("error") ?? "",
  });
  const setState = (/** @type {string} */ value) => setChoice({state: value, result: "", error: ""});
  const [typed, setTyped] = useState(query.get("tag") ?? "");
  const tag = useDebounced(typed === query.get("tag") ? typed : typed.trim());
  const filter = {state, tag, result, error};
  const every = result && !versions[result] ? 30_000 : 3000;
  const pages = usePages("outbox", "items", {cliente, query: {...filter, limit: 50}, every});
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

  /** @type {(import("../lib/table.js").Column<Item> | false)[]} */
  const columns = [
    {title: t("Recipient"), class: "outbox-recipient", cell: item => html`
      <a href=${href("accounts", cliente, "inbox", addressOf(item))}><strong>${formatPhone(item.phone ?? item.to)}</strong></a>
      <${Names} item=${item} />
      ${item.content && html`<small class="outbox-content" dir="auto">${summaryOf(item.content)}</small>`}`},
    {title: t("Status"), class: "outbox-status", cell: item => html`
      <${Status} item=${item} />
      ${item.sent_by && html`<div class="muted break"><small>${t("Key: {name}", {name: item.sent_by})}</small></div>`}`},
    {title: t("Tag"), cell: item => item.tag && html`<button type="button" class="badge outbox-tag" title=${t("Show only this tag")}
      onClick=${() => setTyped(item.tag ?? "")}><span class="truncate">${item.tag}</span></button>`},
    {title: t("Due"), class: "nowrap", cell: item => html`<${Time} value=${item.send_at} format=${formatTime} />`},
    {title: t("Expires"), class: "nowrap wide-only", cell: item => item.state === "queued" && html`<${Time} value=${item.expires_at} />`},
    me.may("send") && {title: t("Actions"), class: "actions", cell: item => item.state === "queued" && html`
      <${Menu} small label=${t("Actions for {name}", {name: formatPhone(item.to)})} items=${[
        {label: t("Cancel message"), icon: "ban", danger: true, onSelect: () => cancelItem(item)},
        item.tag && {label: t("Cancel all with this tag"), icon: "ban", danger: true,
          onSelect: () => cancelTag(cliente, item.tag ?? "", pages.reload)},
      ]} />`},
  ];

  const options = [...Object.entries(states).map(([value, {filter}]) => ({value, label: filter})), {value: "", label: t("All|messages")}];
  const resultName = results[result] ?? followUps[result] ?? versions[result];
  const narrowed = state === unsent ? t("Failed or expired") : resultName ?? (error && causeOf({code: error}));
  const showsRejected = (state === unsent || state === "failed") && !tag && !error;
  return html`
    <div class="toolbar">
      <${Segmented} id="outbox-states" label=${t("Status")} value=${narrowed && !versions[result] ? null : state}
        options=${options} onChange=${setState} />
      <${SearchInput} id="outbox-tag" label=${t("Filter by exact tag")} maxlength="128" value=${typed} onInput=${setTyped} />
      <div class="outbox-add row">
        <${Menu} id="outbox-csv" label=${t("Download CSV")} items=${csvDownloads(cliente, filter)}>CSV<//>
        ${schedule}
      </div>
    </div>
    ${narrowed && html`<${Notice} id="outbox-filter" tone="neutral" title=${t("Showing only: {filter}", {filter: narrowed})}
      action=${html`<${Button} small onClick=${() => setState("")}>${t("Show all")}<//>`}>
      ${followUps[result] && html`<p>${t("People who have answered or opted out aren't listed.")}</p>`}
    <//>`}
    ${showsRejected && html`<${RejectedSends} cliente=${cliente} /><h2>${t("Messages in the outbox")}</h2>`}
    <div class="stack" id="outbox"><${Async} of=${pages}>${(/** @type {Item[]} */ items) => html`
      ${items.length > 0 && html`
        <${Table} label=${t("Outbox")} columns=${columns} rows=${items} rowKey=${(/** @type {Item} */ item) => item.id} />`}
      ${items.length === 0 && !pages.hasMore && html`<${NoItems} isFiltered=${tag || narrowed || state && state !== "queued"} />`}
      <${LoadMore} of=${pages} />`}
    <//></div>`;
}

/** Names prefers the name in a sheet's row, as in "Row 12: Ana Ruiz", because the phone may be a relative's. @param {{item: Item}} props */
function Names({item}) {
  const [, row, inSheet] = /^((?:Row|Fila|Linha) [\d.,]+): (.+)$/s.exec(item.callback_data ?? "") ?? [];
  const name = inSheet ?? item.name;
  const note = [row ?? item.callback_data, item.name && item.name !== name && `WhatsApp: ${item.name}`].filter(Boolean).join(" · ");
  return html`
    ${name && html`<div class="outbox-name"><bdi>${name}</bdi></div>`}
    ${note && html`<small class="outbox-content" dir="auto">${note}</small>`}`;
}

/** addressOf returns an item's recipient as the inbox writes it. @param {Item} item */
const addressOf = ({to, phone}) => to.includes("@") ? to.replace("@c.us", "") : phone ?? to.replace(/\(0\)|\D/g, "").replace(/^00/, "");

/** @param {NonNullable<Item["content"]>} content */
const summaryOf = ({text, caption, filename}) => [filename, text ?? caption].filter(Boolean).join(" · ").slice(0, 300);

/** @param {{isFiltered: boolean}} props */
function NoItems({isFiltered}) {
  if (isFiltered) return html`<${Empty} icon="search" title=${t("No messages match")}>${t("Try another status or tag.")}<//>`;
  return html`<${Empty} icon="clock" title=${t("Nothing is waiting to be sent")}>
    ${t("The outbox holds messages until they are due, and sends them at the account's pace, even if it is offline when you add them.")}
  <//>`;
}
