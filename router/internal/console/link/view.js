// Shows the state of the linking page in the elements of page.html.
import {texts} from "./texts.js";

/** @typedef {import("./texts.js").TextName} TextName */

/**
 * @typedef {object} State
 * @property {import("./texts.js").Language} language
 * @property {string} sender The name of the business that sent the link, or "".
 * @property {string} returnURL Where the page leads once the phone is linked, or "".
 * @property {string} ending The last digits of the only number that can be linked, or "".
 * @property {"linking" | keyof typeof icons} screen
 * @property {"qr" | "code"} method
 * @property {string | null} qr The data URL of the current QR code.
 * @property {{text: string, phone: string, received: number, expires: number} | null} code The pairing code. Times are local.
 * @property {boolean} isRequesting Whether a request for a pairing code is in flight.
 * @property {boolean} isCopied
 * @property {TextName | null} codeError
 * @property {TextName | null} trouble A temporary problem.
 */

const circle = "M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18";

// The screens that show only a notice, with the path of each one's icon.
const icons = {
  loading: "M12 3a9 9 0 1 0 9 9",
  linked: "M5 12.5l5 5L19 7",
  used: circle + "M8.5 12.5l2.5 2.5 4.5-5.5",
  expired: circle + "M12 7v5l3 2",
  incomplete: circle + "M12 7.5v5M12 16v.1",
  blocked: circle + "M10 9v6M14 9v6",
  passkey: "M8 20a4 4 0 1 0 0-8 4 4 0 0 0 0 8M11 13l8-8M16 8l3 3",
};

/** @param {string} id */
export const element = id => /** @type {HTMLElement} */ (document.getElementById(id));

/** The buttons that offer the other languages. */
export const languageButtons = [element("language"), element("other-language")];

/**
 * setText leaves an unchanged text alone, so that a selection survives and screen readers don't repeat it.
 * @param {string} id
 * @param {string} text
 */
function setText(id, text) {
  if (element(id).textContent !== text) element(id).textContent = text;
}

/**
 * translate sets the texts that don't depend on the rest of the state.
 * @param {State["language"]} language
 */
export function translate(language) {
  const t = texts[language];
  document.documentElement.lang = language;
  document.title = t.title;
  for (const target of document.querySelectorAll("[data-text]")) {
    const parts = t[/** @type {TextName} */ (target.getAttribute("data-text"))].split("*");
    target.replaceChildren(...parts.map((part, i) => i % 2 ? Object.assign(document.createElement("b"), {textContent: part}) : part));
  }
  element("qr").setAttribute("alt", t.qr);

  const others = Object.entries(texts).filter(([tag]) => tag !== language);
  others.forEach(([lang, other], i) => Object.assign(languageButtons[i], {lang, textContent: other.languageName, hidden: false}));
}

/** @param {State} state */
export function render(state) {
  const t = texts[state.language], {screen, method, code, qr} = state;
  element("linking").hidden = screen !== "linking";
  element("notice").hidden = screen === "linking";
  const isNew = document.body.dataset.screen !== screen;
  document.body.dataset.screen = screen;
  if (screen !== "linking") {
    element("notice-icon").setAttribute("d", icons[screen]);
    setText("notice-title", t[`${screen}Title`]);
    setText("notice-text", screen === "loading" && state.trouble ? t[state.trouble] : t[`${screen}Text`]);
    if (screen === "linked" && state.returnURL) setText("notice-text", t.returningText);
    if (isNew) element("notice-title").focus(); // so that screen readers announce it
    return;
  }
  element("sender").hidden = !state.sender;
  setText("sender", t.sender.replace("{name}", () => `\u2068${state.sender}\u2069`)); // the marks keep the name's direction to itself
  element("expected").hidden = !state.ending;
  setText("expected", t.expected.replace("{digits}", state.ending));
  element("by-qr").setAttribute("aria-pressed", String(method === "qr"));
  element("by-code").setAttribute("aria-pressed", String(method === "code"));
  setText("trouble", state.trouble ? t[state.trouble] : "");

  element("scan").hidden = method !== "qr";
  element("qr").hidden = !qr;
  element("qr-wait").hidden = Boolean(qr);
  if (qr && element("qr").getAttribute("src") !== qr) element("qr").setAttribute("src", qr);

  element("ask").hidden = method !== "code" || Boolean(code);
  element("phone").setAttribute("aria-invalid", String(state.codeError === "badPhone" || state.codeError === "wrongNumber"));
  setText("phone-error", state.codeError ? t[state.codeError] : "");
  setText("get-code", state.isRequesting ? t.gettingCode : t.getCode);
  element("get-code").setAttribute("aria-disabled", String(state.isRequesting));

  element("enter").hidden = method !== "code" || !code;
  setText("code", code?.text ?? "");
  if (!code) return;
  const seconds = Math.max(0, Math.round((code.expires - Date.now()) / 1000));
  setText("code-for", t.codeFor.replace("{phone}", code.phone));
  setText("code-left", t.codeLeft.replace("{time}", `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`));
  setText("copy", state.isCopied ? t.copied : t.copy);
}
