// A client for the public API of the node that served the page.
import {t} from "./i18n.js";

// The key is kept in session storage, so closing the tab discards it.
const storageKey = "session-manager.key";
let key = sessionStorage.getItem(storageKey) ?? "";

export const hasKey = () => key !== "";

export function setKey(text) {
  key = text;
  if (key) sessionStorage.setItem(storageKey, key);
  else sessionStorage.removeItem(storageKey);
}

function send(method, path, {cliente, headers, signal, body} = {}) {
  const all = {...headers};
  if (cliente) all["X-Cliente-Id"] = cliente;
  if (key) all["X-API-Key"] = key;
  if (body && !(body instanceof FormData)) body = JSON.stringify(body);
  return fetch(path, {method, headers: all, body, signal}).catch(e => {
    if (e.name === "AbortError") throw e;
    throw Object.assign(new Error(t("Can't reach this node. If the problem continues, open the console on another node.")), {status: 0});
  });
}

async function errorOf(response) {
  const body = await response.json().catch(() => ({}));
  if (response.status === 401) dispatchEvent(new Event("unauthorized"));
  return Object.assign(new Error(body.message || `${response.status} ${response.statusText}`), {status: response.status, code: body.code});
}

// request returns the response's JSON, or null if the body is empty. It throws the node's error on an error status.
export async function request(method, path, options) {
  const response = await send(method, path, options);
  if (!response.ok) throw await errorOf(response);
  const text = await response.text();
  return text ? JSON.parse(text) : null;
}

// downloadFile downloads a message's file.
export async function downloadFile(cliente, message) {
  const [id, chat] = [message.id, message.chat].map(encodeURIComponent);
  const response = await send("GET", `messages/${id}/media?chat=${chat}`, {cliente});
  if (!response.ok) throw await errorOf(response);
  return response.blob();
}

export const sleep = (ms, signal) => new Promise(resolve => {
  const timer = setTimeout(resolve, ms);
  signal?.addEventListener("abort", () => { clearTimeout(timer); resolve(); }, {once: true});
});

// poll repeats work until signal aborts, except while the page is hidden. It calls onError with each error, or null on success.
export async function poll(ms, signal, work, onError) {
  while (!signal.aborted) {
    try {
      if (!document.hidden) {
        await work();
        onError(null);
      }
    } catch (e) {
      if (!signal.aborted) onError(e);
    }
    await sleep(ms, signal);
  }
}

const idleTimeout = 35000; // a node sends a keep-alive every 15 s

// streamEvents streams an account's events until signal aborts, and reconnects after failovers and restarts. It calls opened for each
// connection, with true if the stream resumed without a gap.
export async function streamEvents(cliente, types, signal, {opened, event, closed}) {
  let last = "", wait = 500;
  while (!signal.aborted) {
    const attempt = new AbortController();
    const end = () => attempt.abort();
    signal.addEventListener("abort", end, {once: true});
    let timer = setTimeout(end, idleTimeout);
    try {
      const headers = last ? {"Last-Event-ID": last} : {};
      const response = await send("GET", `events?types=${types}`, {cliente, headers, signal: attempt.signal});
      if (response.status === 410) last = ""; // the events after this ID were pruned
      if (!response.ok) throw await errorOf(response);
      opened(last !== "");
      wait = 500;
      for await (const e of parseEvents(response.body, () => { clearTimeout(timer); timer = setTimeout(end, idleTimeout); })) {
        last = e.id || last;
        event(JSON.parse(e.data));
      }
    } catch {
      // Reconnect below.
    }
    clearTimeout(timer);
    signal.removeEventListener("abort", end);
    if (signal.aborted) return;
    closed();
    await sleep(wait, signal);
    wait = Math.min(2 * wait, 10000);
  }
}

// parseEvents yields the server-sent events in body. It calls onData whenever data arrives.
async function* parseEvents(body, onData) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "", e = {id: "", data: ""};
  for (;;) {
    const {done, value} = await reader.read();
    if (done) return;
    onData();
    const lines = (rest + value).split("\n");
    rest = lines.pop();
    for (const line of lines) {
      if (line.startsWith("data: ")) e.data += line.slice(6);
      else if (line.startsWith("id: ")) e.id = line.slice(4);
      else if (line === "") {
        if (e.data) yield e;
        e = {id: "", data: ""};
      }
    }
  }
}
