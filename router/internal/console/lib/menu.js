// A button that opens a list of actions.
import {useWindowEvent} from "./hooks.js";
import {Icon} from "./icons.js";
import {html, useLayoutEffect, useRef, useState} from "./preact.js";
import {attempt} from "./toast.js";

/** @typedef {{label: string, icon?: string, danger?: boolean, onSelect: () => unknown}} MenuItem */

/**
 * Menu skips items that are false or null, and shows nothing if none is left. An error of onSelect becomes a toast. The button shows
 * its children, or else three dots.
 * @param {{label: string, items: (MenuItem | false | null | undefined)[], small?: boolean, id?: string, children?: Children}} props
 */
export function Menu({label, items, small, id, children}) {
  const [isOpen, setOpen] = useState(false);
  const button = useRef(/** @type {HTMLElement | null} */ (null)), list = useRef(/** @type {HTMLElement | null} */ (null));
  const shown = items.filter(item => !!item);

  // The list is a popover, so that a scrolling table can't clip it.
  function place() {
    if (!button.current || !list.current) return;
    const anchor = button.current.getBoundingClientRect(), {offsetWidth: width, offsetHeight: height, style} = list.current;
    style.left = `${Math.max(8, anchor.right - width)}px`;
    style.top = `${anchor.bottom + height + 12 > innerHeight ? Math.max(8, anchor.top - height - 4) : anchor.bottom + 4}px`;
  }
  useLayoutEffect(() => {
    if (!isOpen) return;
    list.current?.showPopover();
    place();
    list.current?.querySelector("button")?.focus({preventScroll: true});
    const controller = new AbortController(), options = {capture: true, signal: controller.signal};
    addEventListener("scroll", place, options);
    addEventListener("resize", place, options);
    addEventListener("pointerdown", e => {
      if (!button.current?.parentElement?.contains(/** @type {Node} */ (e.target))) setOpen(false);
    }, options);
    return () => controller.abort();
  }, [isOpen]);
  useWindowEvent("hashchange", () => setOpen(false));

  function close() {
    button.current?.focus();
    setOpen(false);
  }

  /** @param {KeyboardEvent} e */
  function onKeyDown(e) {
    const buttons = [...list.current?.querySelectorAll("button") ?? []], at = buttons.findIndex(b => b === document.activeElement);
    const target = {ArrowDown: (at + 1) % buttons.length, ArrowUp: at - 1, Home: 0, End: -1}[e.key];
    if (target !== undefined) buttons.at(target)?.focus();
    if (e.key === "Escape" || e.key === "Tab") close();
    if (target !== undefined || e.key === "Escape") e.preventDefault();
  }

  /** @param {MenuItem} item */
  function select(item) {
    close();
    attempt(item.onSelect);
  }

  if (!shown.length) return null;
  return html`<div class="menu" id=${id}>
    <button type="button" class="button ${small ? "ghost small" : ""} ${children ? "" : "square"}" ref=${button} aria-haspopup="menu"
      aria-expanded=${isOpen} aria-label=${children ? null : label} title=${label} onClick=${() => setOpen(!isOpen)}>
      ${children}<${Icon} name=${children ? "chevron-down" : "more"} />
    </button>
    ${isOpen && html`<div class="menu-list" popover="manual" role="menu" aria-label=${label} ref=${list} onKeyDown=${onKeyDown}>
      ${shown.map(item => html`<button type="button" role="menuitem" tabindex="-1" key=${item.label}
        class=${item.danger ? "text-bad" : null} onClick=${() => select(item)}>
        ${item.icon && html`<${Icon} name=${item.icon} />`}${item.label}
      </button>`)}
    </div>`}
  </div>`;
}
