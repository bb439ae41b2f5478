// The account's groups, with the IDs that requests need.
import {usePages} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Async, Button, Card, CopyButton, Empty, LoadMore, Table} from "../lib/ui.js";

/** @typedef {import("#api").Group} Group */
/** @typedef {{cliente: string, onPick: (id: string) => void}} Props */

/** @param {Props & {isConnected: boolean}} props */
export function Groups({isConnected, ...props}) {
  return html`<${Card} id="api-groups" flush title=${t("Groups")}>
    ${isConnected ? html`<${List} ...${props} />` : html`
      <${Empty} icon="users" title=${t("Groups appear while the account is connected")} />`}
  <//>`;
}

/** @param {Props} props */
function List({cliente, onPick}) {
  const pages = usePages("groups", "groups", {cliente, query: {exclude: "participants", limit: 50}});

  /** @type {import("../lib/table.js").Column<Group>[]} */
  const columns = [
    {title: t("Group"), cell: g => html`<bdi class="break">${g.subject}</bdi><small class="mono break">${g.id}</small>`},
    {title: t("Actions"), class: "actions", cell: g => html`
      <${CopyButton} text=${g.id} label=${t("Copy the ID of {name}", {name: g.subject})} />
      <${Button} small label=${t("Use {name} as the recipient", {name: g.subject})} onClick=${() => onPick(g.id)}>${t("Use")}<//>`},
  ];
  return html`<${Async} of=${pages}>${(/** @type {Group[]} */ rows) => html`
    ${rows.length > 0 && html`<${Table} label=${t("Groups")} columns=${columns} rows=${rows} rowKey=${(/** @type {Group} */ g) => g.id} />`}
    ${!rows.length && !pages.hasMore && html`<${Empty} icon="users" title=${t("No groups")} />`}
    <${LoadMore} of=${pages} />`}<//>`;
}
