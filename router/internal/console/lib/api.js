// A client for the public API of the node that served the page.
import {withoutRoutes} from "./format.js";
import {t} from "./i18n.js";
import {translateReason} from "./reasons.js";

// Paths are resolved against this module's URL, so that the console also works behind a proxy that adds a path prefix.
const base = new URL("../../", import.meta.url);

// The key is kept in session storage, so closing the tab discards it. If the user stays signed in, it is in local storage instead.
const storageKey = "session-manager.key";
let key = sessionStorage.getItem(storageKey) ?? localStorage.getItem(storageKey) ?? "";

export const hasKey = () => key !== "";

/** setKey forgets the current key, and keeps another one until the tab closes. @param {string} text */
export function setKey(text) {
  if (localStorage.getItem(storageKey) === key) localStorage.removeItem(storageKey);
  key = text;
  if (key) sessionStorage.setItem(storageKey, key);
  else sessionStorage.removeItem(storageKey);
}

/** rememberKey keeps the current key for all tabs, until the user signs out. */
export function rememberKey() {
  localStorage.setItem(storageKey, key);
  sessionStorage.removeItem(storageKey);
}

/** isSignOut reports whether another tab has forgotten or replaced the key that this tab uses. @param {StorageEvent} e */
export const isSignOut = e => e.key === storageKey && e.oldValue === key;

/** ApiError is an error response. Its status is 0 if the node couldn't be reached. */
export class ApiError extends Error {
  /** @param {string} message @param {number} status @param {{code?: string, retryable?: boolean}} [body] */
  constructor(message, status, body = {}) {
    super(withoutRoutes(translateReason(message)));
    this.status = status;
    this.code = body.code ?? "";
    this.retryable = body.retryable ?? status === 0;
  }
}

/** hasStatus reports whether an error is a response with one of the given statuses. @param {unknown} e @param {number[]} statuses */
export const hasStatus = (e, ...statuses) => e instanceof ApiError && statuses.includes(e.status);

/** nullOn returns a handler for Promise.catch that turns responses with the given statuses into null. @param {number[]} statuses */
export const nullOn = (...statuses) => (/** @type {unknown} */ e) => hasStatus(e, ...statuses) ? null : Promise.reject(e);

/** messageOf returns the text of anything that was thrown. @param {unknown} e */
export const messageOf = e => e instanceof Error ? e.message : String(e);

/**
 * @typedef {object} Options
 * @property {string | number} [cliente] The account.
 * @property {Record<string, string | number | boolean | null | undefined>} [query] Parameters. Empty and false ones are left out.
 * @property {unknown} [body] FormData, or a value to send as JSON.
 * @property {Record<string, string>} [headers]
 * @property {AbortSignal} [signal]
 */

/** urlOf returns the absolute URL of a path of the API. @param {string} path */
export const urlOf = path => new URL(path.replace(/^\//, ""), base);

/**
 * send returns a successful response, or throws an ApiError. It tells the shell whether the node is reachable and the key is valid.
 * @param {string} method @param {string} path @param {Options} [options]
 */
export async function send(method, path, {cliente, query = {}, body, headers, signal} = {}) {
  const url = urlOf(path);
  for (const [name, value] of Object.entries(query)) {
    if (value || value === 0) url.searchParams.set(name, String(value));
  }
  const all = {...headers}, usedKey = key;
  if (cliente) all["X-Cliente-Id"] = String(cliente);
  if (key) all["X-API-Key"] = key;
  const content = body === undefined || body instanceof FormData ? body : JSON.stringify(body);
  if (typeof content === "string") all["Content-Type"] = "application/json";
  const response = await fetch(url, {method, headers: all, body: content, signal}).catch(e => {
    if (signal?.aborted) throw e;
    dispatchEvent(new Event("unreachable"));
    throw new ApiError(t("Can't reach this node."), 0);
  });
  dispatchEvent(new Event("reachable"));
  if (response.ok) return response;
  if (response.status === 401 && usedKey === key) dispatchEvent(new Event("unauthorized"));
  const error = await response.json().catch(() => null) ?? {};
  throw new ApiError(error.message || `${response.status} ${response.statusText}`, response.status, error);
}

/**
 * request returns the response's JSON, or null if the body is empty.
 * @param {string} method @param {string} path @param {Options} [options]
 * @returns {Promise<any>}
 */
export async function request(method, path, options) {
  const text = await (await send(method, path, options)).text();
  return text ? JSON.parse(text) : null;
}

/** download returns the response's body as a blob. @param {string} path @param {Options} [options] */
export const download = async (path, options) => (await send("GET", path, options)).blob();

/** newIdempotencyKey returns a random key. It avoids crypto.randomUUID, which pages served over plain HTTP don't have. */
export const newIdempotencyKey = () =>
  `console-${Array.from(crypto.getRandomValues(new Uint8Array(16)), b => b.toString(16).padStart(2, "0")).join("")}`;

/** sleep waits for a time, or until signal aborts. @param {number} ms @param {AbortSignal} [signal] @returns {Promise<void>} */
export const sleep = (ms, signal) => new Promise(resolve => {
  const done = () => {
    clearTimeout(timer);
    signal?.removeEventListener("abort", done);
    resolve();
  };
  const timer = setTimeout(done, ms);
  signal?.addEventListener("abort", done);
});

/** save downloads a response as a file. @param {string} filename @param {Parameters<typeof download>} args */
export async function save(filename, ...args) {
  saveBlob(filename, await download(...args));
}

/** @param {string} filename @param {Blob} blob */
export function saveBlob(filename, blob) {
  const url = URL.createObjectURL(blob);
  Object.assign(document.createElement("a"), {href: url, download: filename}).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000); // the browser reads the file after the click has returned
}
