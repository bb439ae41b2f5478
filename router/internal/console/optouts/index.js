// An account's opt-out list.
import {nullOn, request} from "../lib/api.js";
import {readingsOf} from "../lib/country.js";
import {formatDateTime, formatPhone} from "../lib/format.js";
import {useDebounced, useLoad, usePages} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Async, Button, confirm, Empty, LoadMore, SearchInput, Table, Time, toast} from "../lib/ui.js";
import {PasteDialog} from "./paste.js";

/** @typedef {import("#api").OptOut} Entry */

/** @param {Entry} entry */
const nameOf = entry => formatPhone(entry.phone) || t("Hidden number");

/** @param {TabProps} props */
export default function OptOuts({me, cliente}) {
  const [isPasting, setPasting] = useState(false);
  const [typed, setTyped] = useState("");
  const number = useDebounced(typed.trim());
  const pages = usePages("opt-outs", "opt_outs", {cliente, query: {limit: 50}, every: 10_000});
  const found = useLoad(async signal => {
    const readings = number ? await readingsOf(cliente, number) : [];
    const entries = readings.map(to => request("GET", `opt-outs/${encodeURIComponent(to)}`, {cliente, signal}).catch(nullOn(400, 404)));
    return (await Promise.all(entries)).filter(Boolean);
  }, [cliente, number]);
  const reload = () => Promise.all([pages.reload(), found.reload()]);

  /** @param {Entry} entry */
  const remove = entry => confirm({
    title: t("Remove {name} from the list?", {name: nameOf(entry)}), action: t("Remove opt-out"),
    text: t("The account can then write to this person again. Do this only if they have asked for it."),
    async run() {
      const address = entry.phone ? `${entry.phone}@s.whatsapp.net` : entry.lid ?? "";
      await request("DELETE", `opt-outs/${encodeURIComponent(address)}`, {cliente}).finally(reload);
      toast(t("Opt-out removed."));
    },
  });

  /** @type {(import("../lib/table.js").Column<Entry> | false)[]} */
  const columns = [
    {title: t("Phone number"), class: "nowrap", cell: entry => html`<strong>${nameOf(entry)}</strong>`},
    {title: t("Source"), cell: entry => entry.source === "keyword" ? t("Wrote a keyword") : t("Added by you")},
    {title: t("Since|optout"), class: "nowrap", cell: entry => html`<${Time} value=${entry.created_at} format=${formatDateTime} />`},
    me.may("control") && {title: t("Actions"), class: "actions", cell: entry => html`
      <${Button} small kind="ghost" icon="trash" label=${t("Remove {name}", {name: nameOf(entry)})} onClick=${() => remove(entry)} />`},
  ];
  const keyOf = (/** @type {Entry} */ entry) => `${entry.phone} ${entry.lid}`;
  return html`
    <div class="toolbar">
      <${SearchInput} id="opt-out-search" label=${t("Check a full number")} maxlength="40" value=${typed} onInput=${setTyped} />
      ${me.may("send") && html`
        <${Button} id="add-opt-outs" class="optouts-add" kind="primary" icon="plus" onClick=${() => setPasting(true)}>
          ${t("Add numbers")}
        <//>`}
    </div>
    <div class="stack" id="opt-outs"><${Async} of=${number ? found : pages}>${(/** @type {Entry[]} */ entries) => entries.length ? html`
      <${Table} label=${t("Opt-outs")} columns=${columns} rows=${entries} rowKey=${keyOf} />
      ${!number && html`<${LoadMore} of=${pages} />`}` : html`
      <${Empty} icon="ban" title=${number ? t("This number isn't on the list") : t("No one has opted out")}>
        ${number ? t("A number from another country needs + and its country code.")
          : t("People on this list get no messages from this account.")}
      <//>`}
    <//></div>
    ${isPasting && html`<${PasteDialog} cliente=${cliente} onAdded=${reload} onClose=${() => setPasting(false)} />`}`;
}
