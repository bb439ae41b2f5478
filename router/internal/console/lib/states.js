// What a view shows while it loads, when it fails, and when it has nothing to list.
import {hasStatus} from "./api.js";
import {Button} from "./buttons.js";
import {t} from "./i18n.js";
import {Icon} from "./icons.js";
import {Notice} from "./layout.js";
import {html} from "./preact.js";

/** Loading is a placeholder for content that is on its way. @param {{rows?: number}} props */
export function Loading({rows = 3}) {
  return html`<div class="loading" role="status">
    <span class="visually-hidden">${t("Loading…")}</span>
    ${Array.from({length: rows}, () => html`<div class="skeleton"></div>`)}
  </div>`;
}

/** Empty explains why there is nothing to show. @param {{icon?: string, title: string, action?: Children, children?: Children}} props */
export function Empty({icon = "inbox", title, action, children, ...rest}) {
  return html`<div class="empty" ...${rest}>
    <span class="empty-icon"><${Icon} name=${icon} /></span>
    <strong>${title}</strong>
    ${children && html`<p class="muted">${children}</p>`}
    ${action}
  </div>`;
}

/** ErrorState replaces content that couldn't be loaded. @param {{error: Error, retry?: () => unknown}} props */
export function ErrorState({error, retry}) {
  return html`<${Empty} icon="alert" title=${t("Couldn't load this view")} role="alert"
    action=${retry && html`<${Button} icon="refresh" onClick=${retry}>${t("Try again")}<//>`}>${error.message}<//>`;
}

/**
 * Async shows the result of useLoad, useGet or usePages. Its child is a function that renders the data. If a later load fails, the old
 * data stays, under a warning. The shell has its own warning for an unreachable node.
 * @template T
 * @param {{of: import("./hooks.js").Loaded<T>, children: (data: T) => Children}} props
 */
export function Async({of: {data, error, reload}, children}) {
  if (data === undefined) return error ? html`<${ErrorState} error=${error} retry=${reload} />` : html`<${Loading} />`;
  const warning = error && !hasStatus(error, 0) &&
    html`<${Notice} tone="warn" role="alert" title=${t("This view may be out of date.")}>${error.message}<//>`;
  return html`${warning}${children(data)}`;
}
