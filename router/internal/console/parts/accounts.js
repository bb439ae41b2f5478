// The account list. Only visible rows are in the DOM, so 10,000 accounts render as fast as 20.
import {el, form, setText} from "./dom.js";
import {poll} from "./api.js";
import {formatCount, t} from "./i18n.js";
import {kindNames, kinds, stateOf} from "./states.js";
import {AccountCache} from "./accountcache.js";

const overscan = 6; // extra rows above and below the viewport
const narrow = matchMedia("(max-width: 45rem)");

// nameOf returns an account's label and its WhatsApp name. Either may be missing.
const nameOf = a => [a.label, a.name].filter(Boolean).join(" · ");

export function accounts(me, signal, onError) {
  const cache = new AccountCache(me);
  let found = [], selectedKind = "", current = 0;
  const rows = new Map(); // by account
  const titles = [t("Account"), t("Name"), t("Phone"), t("State"), t("Node"), t("Details")]
    .map(name => el("span", {role: "columnheader"}, name));
  const search = el("input", {type: "search", id: "search", "aria-label": t("Search accounts"), oninput: filter,
    placeholder: t("Search by ID, name or phone")});
  const chips = new Map(["", ...kinds].map(kind => [kind, chip(kind)]));
  const body = el("div", {role: "rowgroup", id: "accounts", onkeydown: onKeyDown});
  const table = el("div", {role: "table", "aria-label": t("Accounts"), class: "accounts"},
    el("div", {role: "rowgroup"}, el("div", {role: "row", class: "row head"}, titles)), body);
  const empty = el("p", {class: "empty", role: "status"}, t("Loading accounts…"));
  const view = el("section", null,
    el("div", {class: "title"}, el("h1", {tabindex: -1}, t("Accounts")), me.all && me.may("control") && newAccount()),
    el("div", {class: "tools"}, search, el("div", {class: "chips", role: "group", "aria-label": t("State")}, [...chips.values()])),
    table, empty);

  function chip(kind) {
    const b = el("button", {type: "button", "aria-pressed": String(kind === ""), class: `chip ${kind}`, onclick: () => {
      selectedKind = kind;
      for (const [k, c] of chips) c.ariaPressed = String(k === selectedKind);
      filter();
    }}, el("span", null, kind ? t(kindNames[kind]) : t("All")), el("b", null, "0"));
    return b;
  }

  const height = () => narrow.matches ? 60 : 40; // must match page.css

  function filter() {
    const text = search.value.trim().toLowerCase(), digits = text.replace(/^\+|[\s()-]/g, "");
    const tally = Object.fromEntries(kinds.map(kind => [kind, 0]));
    found = cache.list.filter(a => {
      const {kind} = stateOf(a);
      const number = a.phone ?? a.last_phone;
      const matches = !text || String(a.cliente_id) === digits || number?.includes(digits || text) ||
        nameOf(a).toLowerCase().includes(text);
      if (matches) tally[kind]++;
      return matches && (!selectedKind || selectedKind === kind);
    });
    for (const [kind, c] of chips) setText(c.lastChild, formatCount(kind ? tally[kind] : kinds.reduce((sum, k) => sum + tally[k], 0)));
    setText(empty, found.length ? "" : whyEmpty());
    table.hidden = !found.length;
    table.ariaRowCount = String(found.length + 1);
    body.style.height = `${found.length * height()}px`;
    draw();
  }

  function whyEmpty() {
    if (!cache.isComplete) return t("Loading accounts…");
    if (cache.list.length) return t("No matching accounts. Try another search or filter.");
    if (!me.may("control")) return t("No accounts yet.");
    return t("No accounts yet. To add one, enter any positive number as its ID and link a phone.");
  }

  const firstVisible = () => Math.max(0, Math.floor(-body.getBoundingClientRect().top / height()));

  function draw() {
    const from = Math.max(0, firstVisible() - overscan), to = firstVisible() + Math.ceil(innerHeight / height()) + overscan;
    const visible = found.slice(from, to);
    const keep = new Set(visible.map(a => a.cliente_id));
    for (const [c, row] of rows) {
      if (keep.has(c) || row.element.contains(document.activeElement) && found.some(a => a.cliente_id === c)) continue;
      row.element.remove();
      rows.delete(c);
    }
    if (!found.some(a => a.cliente_id === current)) current = 0;
    visible.forEach((a, i) => {
      if (!rows.has(a.cliente_id)) rows.set(a.cliente_id, rowOf(a.cliente_id));
      const row = rows.get(a.cliente_id);
      row.fill(a, from + i);
      row.link.tabIndex = a.cliente_id === current || !current && i === 0 ? 0 : -1; // the list is one tab stop
      if (!row.element.isConnected) body.append(row.element);
    });
  }

  function rowOf(c) {
    const link = el("a", {href: `#/accounts/${c}`, onfocus: () => { current = c; }}, String(c));
    const [name, phone, state, node, why] = ["name", "phone", "state", "node", "why"].map(kind => el("span", {role: "cell", class: kind}));
    const element = el("div", {role: "row", class: "row"}, el("span", {role: "cell"}, link), name, phone, state, node, why);
    return {element, link, fill(a, index) {
      const s = stateOf(a);
      element.style.transform = `translateY(${index * height()}px)`;
      element.ariaRowIndex = String(index + 2);
      setText(name, nameOf(a));
      const number = a.phone ?? a.last_phone;
      setText(phone, number ? `+${number}` : "");
      setText(state, s.name);
      state.className = `state ${s.kind}`;
      setText(node, a.owner ?? "");
      setText(why, s.reason);
    }};
  }

  // onKeyDown handles the arrow, Home, End and page keys. It can move to rows that aren't rendered yet.
  function onKeyDown(e) {
    const page = Math.floor(innerHeight / height()) - 4;
    const steps = {ArrowDown: 1, ArrowUp: -1, PageDown: page, PageUp: -page, Home: -found.length, End: found.length};
    if (!(e.key in steps)) return;
    e.preventDefault();
    const from = found.findIndex(a => a.cliente_id === current);
    const to = Math.min(found.length - 1, Math.max(0, from + steps[e.key]));
    const top = body.getBoundingClientRect().top + to * height();
    if (top < 120 || top > innerHeight - 2 * height()) scrollBy(0, top - innerHeight / 2);
    current = found[to].cliente_id;
    draw();
    rows.get(current).link.focus({preventScroll: true});
  }

  addEventListener("scroll", draw, {signal, passive: true});
  addEventListener("resize", filter, {signal});
  poll(2000, signal, () => cache.refresh(found[firstVisible() - 1]?.cliente_id ?? 0, signal, filter), onError);
  return view;
}

function newAccount() {
  const number = el("input", {type: "number", id: "cliente", min: 1, max: Number.MAX_SAFE_INTEGER, required: true,
    "aria-label": t("ID of the account to link"), placeholder: t("Account ID")});
  return form({class: "inline", id: "new"}, t("Link a phone"), () => { location.hash = `#/accounts/${number.value}`; }, number);
}
