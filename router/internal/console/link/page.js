// The hosted linking page. It polls GET /link/status with the token from the URL's fragment until the account is linked. All URLs are
// relative, because a proxy may serve the page under a path prefix.
import {texts} from "./texts.js";
import {element, languageButtons, render, translate} from "./view.js";

/** @typedef {import("./view.js").State} State */

const pollInterval = 1500, slowAfter = 20_000, requestTimeout = 30_000, codeLifetime = 180_000; // milliseconds

// Mail and chat programs may append punctuation to a link.
const token = /^#(lnk_[a-z2-7]{32})/.exec(location.hash)?.[1];
const phone = /** @type {HTMLInputElement} */ (element("phone"));

/** supported returns the first of some language tags for which the page has texts, or English. @param {readonly string[]} tags */
const supported = tags => /** @type {State["language"]} */ (tags.map(tag => tag.split("-")[0]).find(tag => tag in texts) ?? "en");

/** @type {State} */
const state = {
  language: supported(navigator.languages),
  sender: "",
  returnURL: "",
  ending: "",
  screen: token ? "loading" : "incomplete",
  method: matchMedia("(pointer: coarse) and (max-width: 600px)").matches ? "code" : "qr", // a phone can't scan its own screen
  qr: null, code: null, isRequesting: false, isCopied: false, codeError: null, trouble: null,
};
let hasStarted = false; // whether this tab has offered to link
let lastProgress = Date.now();

// A phone may discard the tab while its owner is in WhatsApp, so the tab's progress is kept in sessionStorage. Browsers that block storage
// throw, and the page then works without it.
const storageKey = `link-${token?.slice(-8)}`;

function restore() {
  try {
    const saved = sessionStorage.getItem(storageKey);
    hasStarted = saved !== null;
    Object.assign(state, JSON.parse(saved ?? "{}"));
  } catch {
    // See storageKey.
  }
}

/** @param {Partial<State>} change */
function update(change) {
  Object.assign(state, change);
  render(state);
  hasStarted ||= state.screen === "linking";
  try {
    const {language, method, code, returnURL} = state;
    if (hasStarted) sessionStorage.setItem(storageKey, JSON.stringify({language, method, code, returnURL}));
  } catch {
    // See storageKey.
  }
}

/**
 * request returns the body of a response. If there is none, it returns an error body with the code OFFLINE.
 * @param {string} route
 * @param {object} [body]
 * @returns {Promise<{error?: true, code?: string} & Partial<import("#api").LinkPageStatus>>}
 */
async function request(route, body) {
  const abort = new AbortController(), timer = setTimeout(() => abort.abort(), requestTimeout); // older phones lack AbortSignal.timeout
  try {
    const response = await fetch(`link/${route}`, {
      method: body ? "POST" : "GET", body: JSON.stringify(body), signal: abort.signal,
      headers: {"Authorization": `Bearer ${token}`, "Content-Type": "application/json"},
    });
    return {...await response.json(), error: response.ok ? undefined : true};
  } catch {
    return {error: true, code: "OFFLINE"};
  } finally {
    clearTimeout(timer);
  }
}

const isFinished = () => ["linked", "used", "expired", "incomplete"].includes(state.screen);

/**
 * finish shows the last screen if an error code says that the token has ended. Any other error, such as that of a proxy, is temporary.
 * @param {string | undefined} code
 */
function finish(code) {
  if (code === "LINK_USED") update({screen: hasStarted ? "linked" : "used", qr: null, code: null});
  if (code === "LINK_EXPIRED") update({screen: "expired", qr: null, code: null});

  const readingTime = 4000;
  if (state.screen === "linked" && state.returnURL) setTimeout(() => location.replace(state.returnURL), readingTime);
}

async function poll() {
  const started = Date.now(), status = await request("status");
  finish(status.code);
  if (isFinished()) return;
  if (status.error) return update({qr: null, trouble: "offline"});
  if (status.state !== "waiting") lastProgress = Date.now();
  // A response that was requested before the code arrived can't know the code.
  if (status.state === "qr" && !status.pairing_code_active && state.code && state.code.received < started) endCode();
  update({
    screen: status.state === "passkey" || status.state === "blocked" ? status.state : "linking",
    sender: status.business_name ?? "", ending: status.expected_phone_ending ?? "", qr: status.qr ?? null,
    returnURL: status.return_url ?? state.returnURL,
    trouble: Date.now() - lastProgress > slowAfter ? "slow" : status.wrong_phone ? "wrongPhone" : null,
  });
}

function endCode() {
  phone.value = state.code?.phone ?? "";
  update({code: null, codeError: "codeEnded"});
}

/** @type {Record<string, State["codeError"]>} */
const codeErrors = {
  INVALID_PHONE: "badPhone", WRONG_PHONE: "wrongNumber", TOO_MANY_PAIRING_CODES: "noMoreCodes", WHATSAPP_RATE_LIMITED: "tooFast",
};

/** @param {Event} event */
async function requestCode(event) {
  event.preventDefault();
  if (state.isRequesting) return;

  // This check saves one of the link's few attempts.
  const digits = phone.value.replace(/\D/g, "").replace(/^00/, "");
  const startsWithAreaCode = /^\s*\(\d/.test(phone.value);
  if (startsWithAreaCode || !/^[1-9]\d{6,14}$/.test(digits)) return update({codeError: "badPhone"});

  update({isRequesting: true, codeError: null});
  const result = await request("pairing-code", {phone: digits});
  finish(result.code);
  if (result.error) return update({isRequesting: false, codeError: codeErrors[result.code ?? ""] ?? "codeFailed"});
  // The countdown doesn't use expires_at, because the phone's clock may be wrong.
  const code = {text: result.code ?? "", phone: `+${digits}`, received: Date.now(), expires: Date.now() + codeLifetime};
  update({isRequesting: false, isCopied: false, code});
  element("code-for").focus();
}

async function copyCode() {
  try {
    await navigator.clipboard.writeText(state.code?.text.replace("-", "") ?? "");
    update({isCopied: true});
  } catch { // the clipboard needs HTTPS and permission, but the owner can still copy a selection
    getSelection()?.selectAllChildren(element("code"));
  }
}

// run doesn't poll while the page is hidden, so that a forgotten tab doesn't keep a pairing open. The exception is a pairing code, which
// the owner enters while the page is in the background.
async function run() {
  while (!isFinished()) {
    if (!document.hidden || Date.now() < (state.code?.expires ?? 0)) await poll();
    else lastProgress = Date.now();
    await new Promise(resolve => setTimeout(resolve, pollInterval));
  }
}

element("by-qr").addEventListener("click", () => update({method: "qr"}));
element("by-code").addEventListener("click", () => update({method: "code"}));
element("ask").addEventListener("submit", requestCode);
element("copy").addEventListener("click", copyCode);
element("other-number").addEventListener("click", () => {
  update({code: null});
  phone.select();
});
for (const button of languageButtons) {
  button.addEventListener("click", () => {
    update({language: supported([button.lang])});
    translate(state.language);
  });
}
addEventListener("hashchange", () => location.reload()); // a new link was opened in this tab
document.addEventListener("visibilitychange", () => {
  if (state.qr) update({qr: null}); // the QR code is stale when the page is shown again
});
setInterval(() => render(state), 1000); // for the countdown

element("starting").remove();
restore();
translate(state.language);
render(state);
run();
