// The box that searches all of the key's accounts. The area "search" shows its results.
import {t} from "../lib/i18n.js";
import {html, useLayoutEffect, useState} from "../lib/preact.js";
import {href, navigate} from "../lib/route.js";
import {SearchInput} from "../lib/ui.js";

/** @param {{shown: string, onSearch: () => void}} props shown is the text whose results are on the screen, or "". */
export function SearchBox({shown, onSearch}) {
  const [typed, setTyped] = useState(shown);
  useLayoutEffect(() => setTyped(shown), [shown]);

  /** @param {Event} e */
  function submit(e) {
    e.preventDefault();
    const text = typed.trim();
    if (!text) return;

    onSearch();
    if (text === shown) dispatchEvent(new Event("searchagain"));
    else navigate(`${href("search")}?q=${encodeURIComponent(text)}`);
  }
  return html`<form class="sidebar-search" role="search" aria-label=${t("Find a number or a message")} onSubmit=${submit}>
    <${SearchInput} id="find" label=${t("Number or message ID")} maxlength="200" value=${typed} onInput=${setTyped} />
  </form>`;
}
