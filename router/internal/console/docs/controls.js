// The manual's list of pages, the copy buttons of its code samples, and the section at which a page opens.
import {copyText} from "../lib/clipboard.js";

const toggle = /** @type {HTMLElement} */ (document.getElementById("show-pages"));
toggle.addEventListener("click", () => toggle.setAttribute("aria-expanded", String(toggle.getAttribute("aria-expanded") === "false")));

const pages = /** @type {HTMLElement} */ (document.getElementById("all-pages"));
const current = /** @type {HTMLElement | null} */ (pages.querySelector("[aria-current]"));
if (current) pages.scrollTop = current.offsetTop - pages.clientHeight / 2;

/** A command follows a prompt, and continues after a backslash or a pipe, inside single quotes, and through a loop or a here-document. */
const command = /^\$ ((?:<<\s*'?(\w+)[^]*?\n\2$|\s#.*|"[^"\n]*"|'[^']*'|; do\n[^]*?\bdone\b|(?:\\|\||&&)\n|.)*)/gm;

/** textOf returns a sample's text. From a terminal's transcript, it takes only the commands. @param {Element} sample */
function textOf(sample) {
  const text = sample.textContent.trimEnd();
  return [...text.matchAll(command)].map(match => match[1]).join("\n") || text;
}

for (const sample of document.querySelectorAll("article pre")) {
  const button = Object.assign(document.createElement("button"), {textContent: "Copy", lang: "en", ariaLive: "polite"});
  button.addEventListener("click", async () => {
    button.textContent = await copyText(textOf(sample), button) ? "Copied" : "Couldn't copy";
    setTimeout(() => button.replaceChildren("Copy"), 2000);
  });

  const frame = Object.assign(document.createElement("div"), {className: "sample"});
  sample.replaceWith(frame);
  frame.append(sample, button);
}

// The URL of a merged page opens at the section that took its place, unless its fragment still exists.
const {start} = document.body.dataset;
if (start && !document.getElementById(location.hash.slice(1))) location.replace(`#${start}`);
