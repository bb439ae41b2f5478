// Buttons, and values that the user copies.
import {copyText} from "./clipboard.js";
import {t} from "./i18n.js";
import {Icon} from "./icons.js";
import {html, useEffect, useRef, useState} from "./preact.js";
import {attempt} from "./toast.js";

/**
 * Button runs onClick, or is a link if it has href. While an asynchronous onClick runs, the button shows a spinner and ignores clicks.
 * It isn't disabled, which would lose the focus. An error becomes a toast. A button with only an icon needs a label.
 * @param {{kind?: "primary" | "danger" | "ghost", small?: boolean, icon?: string, label?: string, href?: string, busy?: boolean,
 *   class?: string, onClick?: (e: MouseEvent) => unknown, children?: Children}} props
 */
export function Button({kind, small, icon, label, href, busy, class: extra, onClick, children, ...rest}) {
  const [isRunning, setRunning] = useState(false);
  const classes = ["button", kind, small && "small", !children && "square", extra].filter(Boolean).join(" ");
  const content = html`${icon && html`<${Icon} name=${icon} />`}${children}`;
  if (href) return html`<a class=${classes} href=${href} aria-label=${label} title=${label} ...${rest}>${content}</a>`;

  /** @param {MouseEvent} e */
  async function click(e) {
    if (isRunning || !onClick) return;
    await attempt(() => {
      const result = onClick(e);
      if (result instanceof Promise) setRunning(true);
      return result;
    });
    setRunning(false);
  }
  return html`<button type="button" class=${classes} aria-label=${label} title=${label} aria-busy=${busy || isRunning} onClick=${click}
    ...${rest}>${content}</button>`;
}

/** copy puts a text on the clipboard. @param {string} text @param {HTMLElement} button */
async function copy(text, button) {
  if (!await copyText(text, button)) throw new Error(t("Couldn't copy the text. Select it and copy it yourself."));
}

/** CopyButton copies a text. With a label, it shows only an icon. @param {{text: string, label?: string}} props */
export function CopyButton({text, label}) {
  const [isCopied, setCopied] = useState(false);
  useEffect(() => {
    if (!isCopied) return;
    const timer = setTimeout(() => setCopied(false), 2000);
    return () => clearTimeout(timer);
  }, [isCopied]);
  const click = (/** @type {MouseEvent} */ e) => copy(text, /** @type {HTMLElement} */ (e.currentTarget)).then(() => setCopied(true));
  return html`<${Button} kind=${label && "ghost"} small=${Boolean(label)} icon=${isCopied ? "check" : "copy"} label=${label}
    aria-live="polite" onClick=${click}>${!label && (isCopied ? t("Copied") : t("Copy"))}<//>`;
}

/** Secret shows a value that the API returns only once. @param {{value: string, label: string, hint?: string, id?: string}} props */
export function Secret({value, label, hint = t("Copy it now. It won't be shown again."), id}) {
  const box = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => box.current?.querySelector("button")?.focus(), [value]); // the form that had the focus is usually gone
  return html`<div class="field" role="group" aria-label=${label} ref=${box}>
    <span class="label">${label}</span>
    <div class="secret"><code id=${id}>${value}</code><${CopyButton} text=${value} /></div>
    <small>${hint}</small>
  </div>`;
}
