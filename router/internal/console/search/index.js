// The results of the shell's search box: the chats, in all of the key's accounts, that match a number or a message ID.
import {formatPhone} from "../lib/format.js";
import {useGet, useWindowEvent} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {href} from "../lib/route.js";
import {Async, Badge, Empty, Notice, PageHeader, Table} from "../lib/ui.js";
import {Accounts, useAccounts} from "./accounts.js";

/** @typedef {import("#api").Finding} Finding */

/** @type {Record<string, {label: string, tone?: import("../lib/layout.js").Tone}>} */
const places = {
  chats: {label: t("Chat")},
  outbox: {label: t("Outbox")},
  opt_outs: {label: t("Opted out|item"), tone: "warn"},
  rejected_sends: {label: t("Rejected sends"), tone: "bad"},
};

/** @param {Finding} f */
const linkOf = f => href("accounts", f.cliente_id, "inbox", f.chat) + (f.message_id ? `?message=${encodeURIComponent(f.message_id)}` : "");

/** @type {import("../lib/table.js").Column<Finding>[]} */
const columns = [
  {title: t("Chat"), cell: f => html`<a class="row-link break" href=${linkOf(f)}><strong>${formatPhone(f.chat)}</strong></a>`},
  {title: t("Account"), cell: f => html`<span class="break">
    <bdi>${f.label ?? formatPhone(f.account_phone)}</bdi> <span class="muted">#${f.cliente_id}</span>
  </span>`},
  {title: t("Found in"), cell: f => html`<div class="row">
    ${f.found_in.map(name => html`<${Badge} tone=${places[name]?.tone}>${places[name]?.label ?? name}<//>`)}
  </div>`},
];

/** @param {ViewProps} props */
export default function Search({me, query}) {
  const q = query.get("q")?.trim();
  const found = useGet(q ? "search" : null, {query: {q, limit: 100}});
  const {named, disconnected} = useAccounts(me, q ?? "");
  useWindowEvent("searchagain", found.reload);

  return html`
    <${PageHeader} title=${t("Search results")} description=${html`<span class="break">${q}</span>`} />
    <div class="stack" id="findings"><${Async} of=${found}>${(/** @type {import("#api").FindingList | null} */ page) => html`
      <${Accounts} title=${t("Accounts")} accounts=${named} />
      ${page?.results.length ? html`<${Table} label=${t("Search results")} columns=${columns} rows=${page.results} rowKey=${linkOf} />`
        : named.length === 0 && html`<${Empty} icon="search" title=${t("No results")}>
          ${t("Enter a whole phone number or message ID. A number from another country than the account's needs its country code.")}
          ${" "}${t("To find a name or words, search in an account's inbox.")}
          ${" "}${me.accounts.length > 1 && t("Suspended accounts aren't searched.")}
        <//>
        <${Accounts} title=${t("Disconnected accounts")} accounts=${disconnected}
          description=${t("Messages to these accounts appear only once they are connected.")} />`}
      ${page?.has_more && html`<${Notice}>${t("More accounts match. Open an account to search in its inbox.")}<//>`}`}
    <//></div>`;
}
