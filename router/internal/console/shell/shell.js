// The frame around every view: the navigation, and the route from the URL to an area.
import {Banner} from "../emulator/link.js";
import {request} from "../lib/api.js";
import {Area} from "../lib/area.js";
import {useLoad, useWindowEvent} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {helpURL, startURL} from "../lib/manual.js";
import {html, useEffect, useRef, useState} from "../lib/preact.js";
import {href, useRoute} from "../lib/route.js";
import {Button, Empty, Icon, Notice, PageHeader} from "../lib/ui.js";
import {LanguageMenu} from "./language.js";
import {SearchBox} from "./searchbox.js";
import {Brand} from "./signin.js";

/** The top-level views, in the order of the navigation. @type {{name: string, label: string, icon: string, allowed(me: Me): boolean}[]} */
const sections = [
  {name: "overview", label: t("Overview"), icon: "chart", allowed: me => me.may("read") && !me.isChatLimited},
  {name: "accounts", label: t("Accounts"), icon: "phone", allowed: () => true},
  {name: "webhooks", label: t("Webhooks"), icon: "webhook", allowed: me => me.all && me.may("webhooks")},
  {name: "keys", label: t("API keys"), icon: "key", allowed: me => me.may("operator")},
  {name: "audit", label: t("Audit log"), icon: "list", allowed: me => me.may("operator")},
  {name: "cluster", label: t("Cluster"), icon: "server", allowed: me => me.may("operator")},
];

/** resolve returns the section and the area that a path selects, and the rest of the path. @param {Me} me @param {string[]} path */
function resolve(me, [name = me.accounts.length === 1 ? "accounts" : "", ...path]) {
  if (name === "search" && me.may("read")) return {section: name, area: name, cliente: "", path};
  const section = sections.find(s => s.allowed(me) && (!name || s.name === name))?.name;
  if (section !== "accounts") return {section, area: section, cliente: "", path};
  const id = path[0] ?? (me.accounts.length === 1 ? me.accounts[0] : "");
  if (!id) return {section, area: "accounts", cliente: "", path};
  const cliente = id.replace(/^0+/, "");
  const isAllowed = /^\d+$/.test(cliente) && Number.isSafeInteger(Number(cliente)) && (me.all || me.accounts.includes(cliente));
  return {section, area: isAllowed ? "account" : undefined, cliente, path: path.slice(1)};
}

/** @param {{me: Me, onSignOut: (() => void) | null}} props */
export function Shell({me, onSignOut}) {
  const route = useRoute();
  const {section, area, cliente, path} = resolve(me, route.path);
  const view = `${area} ${cliente}`;
  const main = useRef(/** @type {HTMLElement | null} */ (null)), shown = useRef(view);
  useEffect(() => {
    if (shown.current === view) return;
    shown.current = view;
    main.current?.focus({preventScroll: true}); // keyboards and screen readers continue in the new view
    scrollTo(0, 0);
  }, [view]);

  /** skip moves the focus without changing the fragment, which selects the view. @param {Event} e */
  function skip(e) {
    e.preventDefault();
    main.current?.focus();
  }
  return html`<div class="shell">
    <a class="skip button" href="#main" onClick=${skip}>${t("Skip to content")}</a>
    <${Sidebar} me=${me} section=${section} help=${helpURL(area === "account" ? path[0] : section)} onSignOut=${onSignOut}
      searched=${area === "search" && route.query.get("q") || ""} />
    <main id="main" tabindex="-1" ref=${main}>
      ${me.isEmulated && html`<${Banner} me=${me} cliente=${cliente} />`}
      <${Unreachable} />
      ${area ? html`<${Area} key=${view} name=${area} me=${me} cliente=${cliente} path=${path} query=${route.query} />` : html`
        <${PageHeader} title=${t("Page not found")} />
        <${Empty} icon="search" title=${t("This page doesn't exist, or your API key doesn't allow it.")}
          action=${html`<${Button} href="#/">${t("Go to the start page")}<//>`} />`}
    </main>
  </div>`;
}

/**
 * Sidebar is the navigation. On a narrow screen, a button opens it. The manual opens in a new tab, so that drafts aren't lost.
 * @param {{me: Me, section?: string, help: string, searched: string, onSignOut: unknown}} props
 */
function Sidebar({me, section, help, searched, onSignOut}) {
  const [isOpen, setOpen] = useState(false);
  return html`<header class="sidebar ${isOpen ? "open" : ""}">
    <div class="sidebar-top">
      <a class="brand" href="#/" onClick=${() => setOpen(false)}><${Brand} /></a>
      ${me.may("read") && html`<${SearchBox} shown=${searched} onSearch=${() => setOpen(false)} />`}
      <${Button} id="open-nav" kind="ghost" icon=${isOpen ? "close" : "menu"} label=${t("Menu")} aria-expanded=${isOpen}
        onClick=${() => setOpen(!isOpen)} />
    </div>
    <nav id="nav" aria-label=${t("Main navigation")} onClick=${() => setOpen(false)}>
      ${sections.filter(s => s.allowed(me)).map(s => html`<a id="to-${s.name}" href=${href(s.name)}
        aria-current=${s.name === section ? "page" : null}>
        <${Icon} name=${s.icon} />${s.name === "accounts" && me.accounts.length === 1 ? t("Account") : s.label}
      </a>`)}
      <a id="to-help" href=${help} target="_blank"><${Icon} name="info" />${t("Help for this page")}</a>
      <a id="to-manual" href=${startURL} target="_blank"><${Icon} name="book" />${t("Manual")}</a>
      <a id="to-docs" href="docs"><${Icon} name="file" />${t("API reference")}</a>
    </nav>
    <${LanguageMenu} />
    ${onSignOut && html`<div class="sidebar-key">
      <div class="grow"><small>${t("API key")}</small><div class="truncate" title=${me.name}>${me.name}</div></div>
      <${Button} id="sign-out" small onClick=${onSignOut}>${t("Sign out")}<//>
    </div>`}
  </header>`;
}

/** Unreachable warns while requests fail to reach the node, and checks until one succeeds. */
function Unreachable() {
  const [isDown, setDown] = useState(false);
  useWindowEvent("unreachable", () => setDown(true));
  useWindowEvent("reachable", () => setDown(false));
  useLoad(async signal => isDown && request("GET", "livez", {signal}), [], {every: isDown ? 2000 : 0});
  return isDown && html`<${Notice} id="banner" tone="bad" role="alert" title=${t("Can't reach this node.")}>
    ${t("What you see may be out of date. If the problem continues, open the console on another node.")}
  <//>`;
}
