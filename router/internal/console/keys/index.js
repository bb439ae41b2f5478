// Lists, creates, changes and revokes the API keys that are stored in the database.
import {hasStatus, request} from "../lib/api.js";
import {usePages} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Async, Badge, Button, Card, confirm, Empty, LoadMore, Menu, Notice, PageHeader, Table, Time, toast} from "../lib/ui.js";
import {EditKey, RotateKey} from "./change.js";
import {CreateKey} from "./create.js";
import {lossesOf, pathOf} from "./losses.js";

/** @typedef {import("#api").ApiKey} Key */

const shownAccounts = 5;

/** @param {ViewProps} props */
export default function Keys({me}) {
  const keys = usePages("keys", "keys", {query: {limit: 200}, every: 30_000});
  const [dialog, setDialog] = useState(/** @type {Children} */ (null));
  const close = () => setDialog(null);
  const create = () => setDialog(html`<${CreateKey} onCreated=${keys.reload} onClose=${close} />`);

  /** @param {typeof RotateKey} Change @param {Key} key */
  const open = (Change, key) =>
    setDialog(html`<${Change} of=${key} isOwn=${key.name === me.name} onChanged=${keys.reload} onClose=${close} />`);

  /** @param {Key} key */
  async function revoke({name}) {
    const revoked = await confirm({
      title: t("Revoke {name}?", {name}), action: t("Revoke key"),
      text: [t("Requests with this key will fail immediately. Its webhooks keep running. You can't undo this."), " ",
        name === me.name && t("You are signed in with this key, so you will be signed out."), await lossesOf(name)],
      run: () => request("DELETE", pathOf(name)).catch(e => {
        if (!hasStatus(e, 404)) throw e; // someone else has revoked it
      }),
    });
    if (!revoked) return;
    toast(t("Revoked {name}", {name}));
    await keys.reload();
  }

  const never = html`<span class="muted">${t("Never")}</span>`;
  /** @type {import("../lib/table.js").Column<Key>[]} */
  const columns = [
    {title: t("Name"), cell: k => html`<strong class="break">${k.name}</strong> ${k.name === me.name && html`<${Badge}>${t("You")}<//>`}`},
    {title: t("Accounts"), cell: k => html`<div>${accountsOf(k)}${defaultOf(k)}${chatsOf(k)}</div>`},
    {title: t("Scopes"), cell: k => html`<div class="keys-scopes">${k.scopes.split(",").map(s => html`<${Badge}>${s}<//>`)}</div>`},
    {title: t("Last used"), class: "nowrap", cell: k => k.last_used_at ? html`<${Time} value=${k.last_used_at} />` : never},
    {title: t("Expires"), class: "nowrap", cell: k => html`<div>
      ${k.expires_at ? html`<${Time} value=${k.expires_at} />` : never}
      ${k.former_secret_ends && html`<div><small>${t("Old secret ends:")} <${Time} value=${k.former_secret_ends} /></small></div>`}
    </div>`},
    {title: t("Created|key"), class: "nowrap wide-only", cell: k => html`<${Time} value=${k.created_at} />`},
    {title: t("Actions"), class: "actions", cell: k => html`<${Menu} small label=${t("Actions for {name}", {name: k.name})}
      items=${[
        {label: t("Edit key"), icon: "edit", onSelect: () => open(EditKey, k)},
        {label: t("Rotate secret"), icon: "refresh", onSelect: () => open(RotateKey, k)},
        {label: t("Revoke key"), icon: "trash", danger: true, onSelect: () => revoke(k)},
      ]} />`},
  ];
  return html`
    <${PageHeader} title=${t("API keys")} description=${t("Give each application its own key, with only the access that it needs.")}>
      <${Button} id="create-key" kind="primary" icon="plus" onClick=${create}>${t("Create key")}<//>
    <//>
    ${me.name === null && html`<${Notice} tone="warn" title=${t("This address doesn't require an API key.")}>
      ${t("Anyone who can reach it has full access.")}${" "}
      ${t("A node requires keys on --listen if it runs with --admin-key, --admin-key-file or --api-keys-file.")}
    <//>`}
    <${Async} of=${keys}>${(/** @type {Key[]} */ rows) => html`<${Card} flush>
      ${rows.length
        ? html`<${Table} id="keys" label=${t("API keys")} columns=${columns} rows=${rows} rowKey=${(/** @type {Key} */ k) => k.name} />`
        : html`<${Empty} id="no-keys" icon="key" title=${t("No API keys yet")}>${t("A key that you create here works on every node.")}<//>`}
      <${LoadMore} of=${keys} />
    <//>`}<//>
    ${me.name !== null && html`<small>
      ${t("Keys from a node's --admin-key, --admin-key-file or --api-keys-file aren't listed.")}${" "}
      ${t("To revoke an admin key, replace it and restart the node. To revoke a key in --api-keys-file, remove it from the file.")}
    </small>`}
    ${dialog}`;
}

/** @param {Key} key */
function accountsOf({clientes}) {
  if (clientes === "*") return t("All accounts");
  const ids = clientes.split(","), list = ids.slice(0, shownAccounts).join(", ");
  return ids.length <= shownAccounts ? list : html`<details>
    <summary>${t("{list} and {n} more", {list, n: ids.length - shownAccounts})}</summary>${ids.slice(shownAccounts).join(", ")}
  </details>`;
}

/** @param {Key} key */
function chatsOf({chats}) {
  return chats && html`<details>
    <summary>${chats.length === 1 ? t("Only 1 chat") : t("Only {n} chats", {n: chats.length})}</summary>
    ${chats.map(chat => html`<div class="break">${chat.replace(/^(\d+)@s\.whatsapp\.net$/, "+$1")}</div>`)}
  </details>`;
}

/** @param {Key} key */
function defaultOf({default_cliente_id: id}) {
  return id && html`<div><small>${t("Default: {id}", {id})}</small></div>`;
}
