// Toasts report the result of an action at the bottom of the page.
import {messageOf} from "./api.js";
import {useWindowEvent} from "./hooks.js";
import {t} from "./i18n.js";
import {Icon} from "./icons.js";
import {html, useEffect, useState} from "./preact.js";

/** toast replaces the current toast. An error stays until it is dismissed or the next action starts. @param {string} text */
export function toast(text, {error = false} = {}) {
  dispatchEvent(new CustomEvent("toast", {detail: text ? {text, error} : null}));
}

/** attempt runs an action, and shows its error as a toast. @param {() => unknown} action */
export async function attempt(action) {
  toast("");
  try {
    await action();
  } catch (e) {
    toast(messageOf(e), {error: true});
  }
}

/** Toasts shows the current toast. Its live regions always exist, because screen readers announce only changes to them. */
export function Toasts() {
  const [shown, setShown] = useState(/** @type {{text: string, error: boolean} | null} */ (null));
  useWindowEvent("toast", e => setShown(e.detail));
  useWindowEvent("hashchange", () => setShown(current => current?.error ? null : current));
  useEffect(() => {
    if (!shown || shown.error) return;
    const timer = setTimeout(() => setShown(null), 5000);
    return () => clearTimeout(timer);
  }, [shown]);
  const body = shown && html`<div class="toast">
    <${Icon} name=${shown.error ? "alert" : "check-circle"} class=${shown.error ? "text-bad" : "text-good"} />
    <span class="grow">${shown.text}</span>
    <button type="button" class="button ghost small square" aria-label=${t("Dismiss")} onClick=${() => setShown(null)}>
      <${Icon} name="close" />
    </button>
  </div>`;
  return html`<div class="toasts">
    <div id="done" role="status">${!shown?.error && body}</div>
    <div id="failed" role="alert">${shown?.error && body}</div>
  </div>`;
}
