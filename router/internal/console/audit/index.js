// The audit log: who changed what, newest first.
import {useAccountNames} from "../lib/accountnames.js";
import {formatExact, formatTime} from "../lib/format.js";
import {useDebounced, usePages} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {href} from "../lib/route.js";
import {Async, Badge, Button, Card, Dialog, Empty, Facts, LoadMore, Notice, PageHeader, SearchInput, Table, Time} from "../lib/ui.js";
import {describe} from "./actions.js";

/** @typedef {import("#api").AuditEntry} Entry */

/** @param {ViewProps} props */
export default function Audit({query}) {
  const [filter, setFilter] = useState(query.get("account") ?? "");
  const cliente = useDebounced(filter.trim());
  const [typedKey, setTypedKey] = useState(query.get("key") ?? "");
  const keyName = useDebounced(typedKey.trim());
  return html`
    <${PageHeader} title=${t("Audit log")} description=${t("Changes to accounts, webhooks, keys and the cluster in the last 90 days.")} />
    <div class="toolbar">
      <${SearchInput} id="audit-account" label=${t("Filter by account ID")} inputmode="numeric" value=${filter} onInput=${setFilter} />
      <${SearchInput} id="audit-key" label=${t("Filter by exact key name")} maxlength="64" value=${typedKey} onInput=${setTypedKey} />
    </div>
    ${/^([1-9]\d{0,14})?$/.test(cliente)
      ? html`<${Entries} cliente=${cliente} keyName=${keyName} />`
      : html`<${Notice} role="alert">${t("An account ID is a positive number.")}<//>`}`;
}

/** @param {{cliente: string, keyName: string}} props */
function Entries({cliente, keyName}) {
  const log = usePages("audit", "acts", {cliente: cliente || undefined, query: {key: keyName}, every: 10_000});
  const names = useAccountNames(log.items.flatMap(e => e.cliente_id ?? []));
  const [selected, select] = useState(/** @type {Entry | null} */ (null));
  /** @type {import("../lib/table.js").Column<Entry>[]} */
  const columns = [
    {title: t("Action"), cell: actionOf},
    {title: t("Account"), cell: e => e.cliente_id
      ? html`<a href=${href("accounts", e.cliente_id)}>${e.cliente_id}</a> <bdi>${names.get(e.cliente_id)}</bdi>` : none},
    {title: t("API key"), cell: callerOf},
    {title: t("IP address"), class: "wide-only", cell: e => html`<span class="mono muted break">${e.from}</span>`},
    {title: t("Time"), class: "nowrap", cell: e => html`<${Time} value=${e.at} format=${formatTime} />`},
    {title: t("Details"), class: "actions",
      cell: e => html`<${Button} kind="ghost" small icon="info" label=${t("Details")} onClick=${() => select(e)} />`},
  ];
  // One request scans only a part of the log, so an account's first page can be empty.
  const whyEmpty = log.hasMore
    ? t("No recent entries for this account. Older ones may exist.") : t("Messages and rejected requests aren't recorded.");
  return html`
    <${Async} of=${log}>${(/** @type {Entry[]} */ rows) => html`<${Card} flush>
      ${rows.length
        ? html`<${Table} id="audit" label=${t("Audit log")} columns=${columns} rows=${rows} rowKey=${(/** @type {Entry} */ e) => e.id} />`
        : html`<${Empty} id="no-entries" icon="list" title=${t("No entries")}>${whyEmpty}<//>`}
      <${LoadMore} of=${log} />
    <//>`}<//>
    ${selected && html`<${Details} entry=${selected} onClose=${() => select(null)} />`}`;
}

const none = html`<span class="muted">–</span>`;

/** @param {Entry} entry */
function actionOf(entry) {
  const text = describe(entry);
  const subject = [entry.tag, entry.chat, entry.changed?.join(", ")].filter(Boolean).join(" · ");
  return html`
    ${text && html`<span class="audit-action">${text}</span> `}
    ${subject && html`<bdi class="break">${subject}</bdi> `}
    ${entry.status >= 500 && html`<${Badge} tone="warn">${t("May have failed")}<//>`}
    <div class="mono break ${text ? "muted" : ""}">${entry.method} ${entry.path}</div>`;
}

/** @param {Entry} entry */
function callerOf({key, path}) {
  return key ? html`<span class="break">${key}</span>`
    : html`<span class="muted">${path.startsWith("/link/") ? t("Linking page") : t("No key")}</span>`;
}

/** @param {{entry: Entry, onClose: () => void}} props */
function Details({entry, onClose}) {
  const mono = (/** @type {string} */ text) => html`<span class="mono break">${text}</span>`;
  return html`<${Dialog} title=${describe(entry) ?? t("Details")} onClose=${onClose}>
    <${Facts} items=${[
      [t("Time"), formatExact(entry.at)], [t("Request"), mono(`${entry.method} ${entry.path}`)], [t("Response status"), entry.status],
      [t("Account"), entry.cliente_id], [t("API key"), callerOf(entry)], [t("IP address"), mono(entry.from)], [t("Node"), entry.node],
      [t("Request ID"), mono(entry.request_id)], [t("Changed"), entry.changed?.join(", ")], [t("Tag"), entry.tag],
      [t("Chat"), entry.chat],
    ]} />
  <//>`;
}
