// The account list, with its search and filters.
import {kinds, nameOf} from "../lib/accountstate.js";
import {formatCount, formatPhone} from "../lib/format.js";
import {healthOf, problemFinder} from "../lib/health.js";
import {useGet, useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useMemo, useRef, useState} from "../lib/preact.js";
import {href, navigate} from "../lib/route.js";
import {Async, Avatar, Badge, Button, Empty, PageHeader, SearchInput, Segmented, Table} from "../lib/ui.js";
import {DownloadUsage} from "../usage/download.js";
import {useTrafficColumn} from "../usage/recent.js";
import {AccountCache} from "./cache.js";
import {AddAccount, OpenAccount} from "./forms.js";
import {loadInvited, setupText, withInvited} from "./invited.js";

/** @typedef {import("#api").Account} Account */
/** @typedef {{account: Account, health: ReturnType<typeof healthOf>, problems: import("../lib/health.js").Problem[]}} Row */

const pageSize = 50;

/** @type {{value: string, label: string, matches(row: Row): boolean}[]} */
const filters = [
  {value: "", label: t("All|accounts"), matches: () => true},
  ...Object.entries(kinds).map(([value, {label}]) => ({value, label, matches: (/** @type {Row} */ row) => row.health.kind === value})),
  {value: "invited", label: t("Invited|accounts"), matches: row => Boolean(row.account.setup)},
  {value: "suspended", label: t("Suspended|accounts"), matches: row => Boolean(row.account.suspended)},
  {value: "problems", label: t("With problems"), matches: row => row.problems.length > 0},
];

/** @param {ViewProps} props */
export default function Accounts({me, query}) {
  return me.may("read") ? html`<${AccountList} me=${me} query=${query} />` : html`<${OpenAccount} />`;
}

/** @param {ViewProps} props */
function AccountList({me, query}) {
  const cache = useMemo(() => new AccountCache(me), [me]);
  const [, redraw] = useState({});
  const [search, setSearch] = useState(""), [wantedPage, setPage] = useState(0), [isAdding, setAdding] = useState(false);
  const firstShown = useRef(1);
  const loaded = useLoad(signal => cache.refresh(firstShown.current - 1, signal, () => redraw({})), [cache], {every: 2000});
  const attention = useGet(me.isChatLimited ? null : "overview", {query: {limit: 500}, every: 10000}).data?.attention;
  const invited = useLoad(async signal => me.all ? loadInvited(signal) : [], [me], {every: 10000});
  const accounts = useMemo(() => withInvited(cache.list, invited.data), [cache.list, invited.data]);
  const found = useMemo(() => {
    const problemsOf = problemFinder(attention);
    return accounts.filter(matcher(search)).map(account => {
      const problems = problemsOf(account);
      return {account, problems, health: healthOf(account, problems)};
    });
  }, [accounts, search, attention]);

  const filter = filters.find(f => f.value === query.get("state")) ?? filters[0];
  const options = filters.map(f => ({...f, count: found.filter(f.matches).length}))
    .filter(f => f.count || !f.value || f.value === filter.value);
  const rows = found.filter(filter.matches);
  const page = Math.max(0, Math.min(wantedPage, Math.ceil(rows.length / pageSize) - 1));
  const shown = rows.slice(page * pageSize, (page + 1) * pageSize);
  const traffic = useTrafficColumn(me, shown);
  firstShown.current = page || search || filter.value ? shown[0]?.account.cliente_id ?? 1 : 1;

  /** @param {string} text @param {string} state */
  function select(text, state) {
    setSearch(text);
    setPage(0);
    navigate(href("accounts") + (state && `?state=${state}`), {replace: true});
  }

  const add = me.all && me.may("control") &&
    html`<${Button} id="add-account" kind="primary" icon="plus" onClick=${() => setAdding(true)}>${t("Add account")}<//>`;
  const list = () => html`
    <div class="toolbar">
      <${SearchInput} id="search" label=${t("Search by name, phone or ID")} value=${search}
        onInput=${(/** @type {string} */ text) => select(text, filter.value)} />
      <${Segmented} label=${t("Status")} value=${filter.value} options=${options}
        onChange=${(/** @type {string} */ state) => select(search, state)} />
      <span class="muted" role="status">${!cache.isComplete && t("Loading accounts…")}</span>
    </div>
    ${rows.length > 0 && html`<${Table} id="accounts" label=${t("Accounts")} columns=${[...columns, traffic]} rows=${shown}
      rowKey=${(/** @type {Row} */ row) => row.account.cliente_id} onKeyDown=${moveFocus} />`}
    ${!rows.length && cache.isComplete && html`<${Empty} icon="search" title=${t("No matching accounts")}
      action=${html`<${Button} onClick=${() => select("", "")}>${t("Show all accounts")}<//>`}>${t("Try another search or filter.")}<//>`}
    ${rows.length > pageSize && html`<${Pager} page=${page} total=${rows.length} onChange=${setPage} />`}`;
  const empty = () => html`<${Empty} icon="phone" title=${t("No accounts yet")}>
    ${t("An account is one WhatsApp number. Add an account, and then link a phone to send and receive messages.")}
  <//>`;
  return html`
    <${PageHeader} title=${t("Accounts")}><${DownloadUsage} me=${me} />${add}<//>
    <${Async} of=${{...loaded, data: cache.isComplete && !invited.loading || accounts.length ? accounts : undefined}}>
      ${accounts.length ? list : empty}
    <//>
    ${isAdding && html`<${AddAccount} highest=${accounts.at(-1)?.cliente_id ?? 0} onClose=${() => setAdding(false)} />`}`;
}

/** fold makes a search ignore case and accents. @param {string} text */
const fold = text => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/** matcher returns a test for an account's whole ID, or a part of its phone number or names. @param {string} search */
function matcher(search) {
  const text = fold(search.trim()), digits = text.replace(/^[+#]|[\s()-]/g, "");
  return (/** @type {Account} */ a) => !text || String(a.cliente_id) === digits || (a.phone ?? a.last_phone)?.includes(digits || text) ||
    fold(`${a.label ?? ""} ${a.name ?? ""}`).includes(text);
}

/** @type {import("../lib/table.js").Column<Row>[]} */
const columns = [
  {title: t("Account"), cell: ({account: a}) => html`<div class="accounts-name">
    <${Avatar} name=${a.label || a.name} seed=${a.cliente_id} icon="phone" />
    <div class="grow">
      <a class="row-link break" dir="auto" href=${href("accounts", a.cliente_id)}>${nameOf(a)}</a>
      <small>${t("ID {n}", {n: a.cliente_id})}${a.label && a.name && a.name !== a.label && html` · <bdi>${a.name}</bdi>`}</small>
    </div>
  </div>`},
  {title: t("Phone"), class: "nowrap", cell: ({account: a}) => formatPhone(a.phone ?? a.last_phone) || null},
  {title: t("Status"), cell({account, health, problems}) {
    const details = [health.reason, account.setup && setupText(account), ...problems.map(p => p.text)].filter(Boolean).join(" · ");
    return html`<${Badge} tone=${health.tone}>${health.label}<//>${details && html`<small class="accounts-details">${details}</small>`}`;
  }},
  {title: t("Node"), class: "muted wide-only", cell: ({account}) => account.owner},
];

/** moveFocus lets the arrow, Home and End keys move between rows. @param {KeyboardEvent & {currentTarget: HTMLElement}} e */
function moveFocus(e) {
  const links = [...e.currentTarget.querySelectorAll("a")], at = links.findIndex(link => link === e.target);
  const target = links[{ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: links.length - 1}[e.key] ?? -1];
  if (!target) return;
  e.preventDefault();
  target.focus();
}

/** @param {{page: number, total: number, onChange: (page: number) => void}} props */
function Pager({page, total, onChange}) {
  const last = Math.min(total, (page + 1) * pageSize);
  return html`<nav id="pager" class="row" aria-label=${t("Pages")}>
    <span class="grow muted" role="status">
      ${t("{first} to {last} of {total}", {first: formatCount(page * pageSize + 1), last: formatCount(last), total: formatCount(total)})}
    </span>
    <${Button} disabled=${page === 0} onClick=${() => onChange(page - 1)}>${t("Previous")}<//>
    <${Button} disabled=${last === total} onClick=${() => onChange(page + 1)}>${t("Next")}<//>
  </nav>`;
}
