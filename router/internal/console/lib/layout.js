// Components that structure a page or present a value.
import {formatExact, formatRelative} from "./format.js";
import {useNow} from "./hooks.js";
import {Icon} from "./icons.js";
import {html, useEffect, useLayoutEffect, useRef} from "./preact.js";

/** @typedef {"good" | "warn" | "bad" | "info" | "neutral"} Tone */

// The parts of the browser tab's title.
const tab = {name: "", unread: 0};

/** @param {Partial<typeof tab>} change */
function setTitle(change) {
  const {name, unread} = Object.assign(tab, change);
  document.title = `${unread ? `(${unread > 99 ? "99+" : unread}) ` : ""}${name} · session-manager`;
}

/** useTitle names the browser's tab. @param {string} name */
export function useTitle(name) {
  useEffect(() => setTitle({name}), [name]);
}

/** useUnreadInTitle puts a count before the name of the browser's tab. @param {number} unread */
export function useUnreadInTitle(unread) {
  useLayoutEffect(() => {
    setTitle({unread});
    return () => setTitle({unread: 0});
  }, [unread]);
}

/**
 * PageHeader is a view's heading, with its buttons as children. In an account's tab it takes level 2, because the account has the h1.
 * @param {{title: string, description?: Children, level?: 1 | 2, children?: Children}} props
 */
export function PageHeader({title, description, level = 1, children}) {
  return html`<header class="page-header">
    <div class="grow">
      ${level === 1 ? html`<${Title} text=${title} />` : html`<h2>${title}</h2>`}
      ${description && html`<p class="muted">${description}</p>`}
    </div>
    ${children && html`<div class="row">${children}</div>`}
  </header>`;
}

/** Title is the page's h1, and also names the browser's tab. @param {{text: string}} props */
export function Title({text}) {
  useTitle(text);
  return html`<h1 dir="auto">${text}</h1>`;
}

/**
 * Card is a bordered section. With flush, its content has no padding, which suits tables and lists.
 * @param {{title?: Children, description?: Children, actions?: Children, flush?: boolean, class?: string, children?: Children}} props
 */
export function Card({title, description, actions, flush, class: extra = "", children, ...rest}) {
  return html`<section class="card ${extra}" ...${rest}>
    ${title && html`<header class="card-header">
      <div class="grow"><h2>${title}</h2>${description && html`<p class="muted">${description}</p>`}</div>
      ${actions && html`<div class="row">${actions}</div>`}
    </header>`}
    <div class=${flush ? "card-flush" : "card-body"}>${children}</div>
  </section>`;
}

/** Badge shows a status or, without a tone, a plain tag. @param {{tone?: Tone, children?: Children}} props */
export function Badge({tone, children, ...rest}) {
  return html`<span class="badge ${tone ? `dot ${tone}` : ""}" ...${rest}>${children}</span>`;
}

/** Notice is a highlighted message. @param {{tone?: Tone, title?: string, action?: Children, children?: Children}} props */
export function Notice({tone = "info", title, action, children, ...rest}) {
  const icon = {good: "check-circle", warn: "alert", bad: "alert", info: "info", neutral: "info"}[tone];
  return html`<div class="notice ${tone}" ...${rest}>
    <${Icon} name=${icon} />
    <div class="grow">${title && html`<strong>${title}</strong>`}${title && " "}${children}</div>
    ${action}
  </div>`;
}

/** Tabs is a row of links. @param {{label: string, tabs: {href: string, label: string, current: boolean, id?: string}[]}} props */
export function Tabs({label, tabs}) {
  const nav = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => {
    nav.current?.querySelector("[aria-current]")?.scrollIntoView({block: "nearest", inline: "nearest"});
  }, [tabs.find(tab => tab.current)?.href]);
  return html`<nav class="tabs" aria-label=${label} ref=${nav}>
    ${tabs.map(tab => html`<a key=${tab.href} id=${tab.id} href=${tab.href} aria-current=${tab.current ? "page" : null}>${tab.label}</a>`)}
  </nav>`;
}

/** Facts lists [name, value] pairs, and skips those without a value. @param {{items: [string, Children][]}} props */
export function Facts({items}) {
  return html`<dl class="facts">
    ${items.map(([name, value]) => (value || value === 0) && html`<div key=${name}><dt>${name}</dt><dd>${value}</dd></div>`)}
  </dl>`;
}

/**
 * Time shows a relative time, or another format, with the exact time as its tooltip.
 * @param {{value?: import("./format.js").Moment | null, format?: (time: import("./format.js").Moment) => string}} props
 */
export function Time({value, format = formatRelative}) {
  useNow(30000);
  return value ? html`<time datetime=${new Date(value).toISOString()} title=${formatExact(value)}>${format(value)}</time>` : null;
}

/**
 * Avatar shows a name's initials, or an icon if the name has no letters. The seed selects the color.
 * @param {{name?: string | null, seed?: string | number, icon?: string, large?: boolean}} props
 */
export function Avatar({name, seed = name ?? "", icon = "user", large}) {
  const initials = (name?.match(/(?<![\p{L}\p{M}'’])\p{L}/gu) ?? []).slice(0, 2).join("").toUpperCase();
  const hue = [...String(seed)].reduce((sum, c) => (sum * 31 + c.charCodeAt(0)) % 997, 0) * 47 % 360;
  return html`<span class="avatar ${large ? "large" : ""}" style=${{"--hue": String(hue)}} aria-hidden="true">
    ${initials || html`<${Icon} name=${icon} />`}
  </span>`;
}
