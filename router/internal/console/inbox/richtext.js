// The text of a message, with its links and styles.
import {t} from "../lib/i18n.js";
import {html, useMemo, useState} from "../lib/preact.js";
import {isEmoji, isLong, parseText, webAddress} from "./text.js";

/**
 * WebLink links to an http or https address. For any other address, it shows only its children.
 * @param {{url?: string, children?: Children}} props
 */
export function WebLink({url, children}) {
  const address = webAddress(url);
  return address ? html`<a href=${address} title=${address} target="_blank" rel="noopener noreferrer">${children}</a>` : children;
}

/**
 * RichText shows a text. A long one starts collapsed, unless open is set.
 * @param {{text: string, mentioned: (digits: string) => string | undefined, open?: boolean}} props
 */
export function RichText({text, mentioned, open = false}) {
  const [choice, setChoice] = useState(/** @type {boolean | null} */ (null));
  const parts = useMemo(() => parseText(text), [text]);
  const long = isLong(text), expanded = choice ?? open;

  /** @type {(part: import("./text.js").Part) => Children} */
  function show(part) {
    if ("parts" in part) return html`<${part.kind}>${part.parts.map(show)}<//>`;
    if (part.kind === "link") return html`<${WebLink} url=${part.text}><bdi dir="ltr">${part.text}</bdi><//>`;
    if (part.kind === "code") return html`<code>${part.text}</code>`;
    if (part.kind === "text") return part.text;
    const name = mentioned(part.text);
    return name ? html`<bdi class="inbox-mention">@${name}</bdi>` : `@${part.text}`;
  }
  return html`
    <p class="inbox-text ${long && !expanded ? "collapsed" : ""} ${isEmoji(text) ? "emoji" : ""}" dir="auto">${parts.map(show)}</p>
    ${long && html`<button type="button" class="inbox-more" aria-expanded=${expanded} onClick=${() => setChoice(!expanded)}>
      ${expanded ? t("Show less") : t("Read more")}
    </button>`}`;
}
