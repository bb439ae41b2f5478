// An account's page: its header and tabs. Each tab is an area of its own.
import {stateOf} from "../lib/accountstate.js";
import {nullOn, request, send} from "../lib/api.js";
import {Area} from "../lib/area.js";
import {problemsInDetail} from "../lib/health.js";
import {useGet, useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useEffect, useState} from "../lib/preact.js";
import {href, navigate} from "../lib/route.js";
import {Empty, Loading, Tabs, toast} from "../lib/ui.js";
import {SuspendedBanner} from "../plan/suspension.js";
import {Header, Problems} from "./header.js";
import {offerToRevokeKeys} from "./leftoverkeys.js";

/**
 * Each tab needs one of its scopes. A suspended tenant gets only those with whileSuspended, and a chat-limited key those with perChat.
 * A tab with a parent is in a second row below it, unless the key doesn't get the parent.
 */
const allTabs = [
  {name: "inbox", label: t("Inbox"), scopes: ["read", "send"], perChat: true},
  {name: "outbox", label: t("Outbox|tab"), scopes: ["read", "send"]},
  {name: "batches", label: t("Batches"), parent: "outbox", scopes: ["read"]},
  {name: "optouts", label: t("Opt-outs"), parent: "outbox", scopes: ["read"], whileSuspended: true},
  {name: "usage", label: t("Usage"), scopes: ["read"]},
  {name: "api", label: "API", scopes: ["read", "send"], perChat: true},
  {name: "webhooks", label: t("Webhooks"), scopes: ["webhooks"]},
  {name: "settings", label: t("Settings|tab"), scopes: ["control"]},
  {name: "plan", label: t("Plan"), parent: "usage", scopes: ["read"], whileSuspended: true},
  {name: "connection", label: t("Connection"), scopes: ["read", "control"]},
];

/** @param {ViewProps} props */
export default function Account({me, cliente, path: [name, ...path], query}) {
  const mayRead = me.may("read");
  /** @type {import("../lib/hooks.js").Loaded<import("#api").AccountDetails | null>} */
  const status = useLoad(async signal => {
    if (!mayRead) return null;
    return request("GET", "session", {cliente, signal}).catch(nullOn(404));
  }, [cliente], {every: 2000});
  const isLockedOut = Boolean(status.data?.suspended) && !me.all;
  const overview = useGet(mayRead && !isLockedOut && !me.isChatLimited ? "overview" : null, {cliente, query: {limit: 500}, every: 5000});
  const [isDeleting, setDeleting] = useState(false);
  const account = status.data ?? null, isMissing = mayRead && status.data === null;
  const problems = account ? problemsInDetail(account, overview.data?.attention) : [];
  const changes = useChanges(account);

  const tabs = allTabs.filter(tab => tab.scopes.some(me.may) && (!me.isChatLimited || tab.perChat))
    .filter(tab => !isLockedOut || tab.whileSuspended);
  const current = tabs.find(tab => tab.name === name);
  const needsLink = isMissing || account && !account.phone;
  const preferred = isLockedOut ? "plan" : needsLink && "connection";
  const first = (tabs.find(tab => tab.name === preferred) ?? tabs[0])?.name;
  useEffect(() => {
    if (!current && first && !status.loading) navigate(href("accounts", cliente, first), {replace: true});
  }, [current, first, status.loading]);

  async function refresh() {
    overview.reload();
    await status.reload();
  }

  // The tab stays closed until the page has been left, because its next request for a QR code would create the account again.
  async function remove() {
    setDeleting(true);
    try {
      const response = await send("DELETE", "session", {cliente});
      let hasKeys = response.headers.get("X-Session-Error")?.includes("KEYS_NOT_REVOKED");
      await status.reload();
      if (me.may("operator") && await offerToRevokeKeys(cliente)) hasKeys = false; // first, or the list would show the ID as invited

      navigate(href("accounts"));
      await new Promise(resolve => addEventListener("hashchange", resolve, {once: true}));
      toast(hasKeys ? t("Account deleted. API keys still name its ID.") : t("Account deleted."));
    } finally {
      setDeleting(false);
    }
  }

  const props = {me, cliente, path, query, account, refresh, isMissing, changes};
  function content() {
    if (!first && isLockedOut) return null;
    if (!first) return html`<${Empty} icon="key" title=${t("Your API key has no scope for this account.")} />`;
    if (status.loading || isDeleting || !current) return html`<${Loading} />`;
    return html`<${Area} key=${current.name} name=${current.name} ...${props} />`;
  }
  return html`
    <div class="account-top">
      <${Header} me=${me} cliente=${cliente} status=${status} problems=${problems} refresh=${refresh} onDelete=${remove} />
      ${account?.suspended && html`<${SuspendedBanner} me=${me} cliente=${cliente} />`}
      <${Problems} cliente=${cliente} status=${status} problems=${problems} tabs=${tabs.map(tab => tab.name)} current=${name} />
      <${TabRows} cliente=${cliente} tabs=${tabs} current=${current} />
    </div>
    ${content()}`;
}

/** @param {{cliente: string, tabs: typeof allTabs, current?: (typeof allTabs)[number]}} props */
function TabRows({cliente, tabs, current}) {
  const topOf = (/** @type {typeof current} */ tab) => tabs.find(other => other.name === tab?.parent) ?? tab;
  const linkOf = (/** @type {(typeof tabs)[number]} */ tab) => ({href: href("accounts", cliente, tab.name), label: tab.label});
  const open = topOf(current);

  const first = tabs.filter(tab => topOf(tab) === tab).map(tab => ({...linkOf(tab), id: `tab-${tab.name}`, current: tab === open}));
  const second = tabs.filter(tab => topOf(tab) === open).map(tab => ({
    ...linkOf(tab), current: tab === current, ...tab === open ? {label: t("Messages")} : {id: `tab-${tab.name}`},
  }));
  return html`<${Tabs} label=${t("Account")} tabs=${first} />
    ${second.length > 1 && html`<div class="account-subtabs"><${Tabs} label=${open?.label} tabs=${second} /></div>`}`;
}

/**
 * useChanges returns the latest states of an account, newest first. A move to another node counts as a change.
 * @param {import("#api").Account | null} account
 */
function useChanges(account) {
  const [changes, setChanges] = useState(/** @type {import("../connection/index.js").Change[]} */ ([]));
  const state = account && stateOf(account);
  const text = [state?.label, account?.owner && t("on {node}", {node: account.owner}), state?.reason].filter(Boolean).join(" · ");
  useEffect(() => setChanges(older => text ? [{at: Date.now(), text}, ...older.slice(0, 8)] : []), [text]);
  return changes;
}
