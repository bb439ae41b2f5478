// A client for the public API of the node that served the page.
import {t} from "./i18n.js";

// The key is kept in session storage, so closing the tab discards it.
const place = "session-manager.key";
let key = sessionStorage.getItem(place) ?? "";

export const hasKey = () => key !== "";

export function useKey(text) {
  key = text;
  if (key) sessionStorage.setItem(place, key);
  else sessionStorage.removeItem(place);
}

function request(method, path, {cliente, headers, signal, body} = {}) {
  const all = {...headers};
  if (cliente) all["X-Cliente-Id"] = cliente;
  if (key) all["X-API-Key"] = key;
  if (body && !(body instanceof FormData)) body = JSON.stringify(body);
  return fetch(path, {method, headers: all, body, signal}).catch(e => {
    if (e.name === "AbortError") throw e;
    throw Object.assign(new Error(t("This node doesn't answer. The page tries again, and other nodes have it too.")), {status: 0});
  });
}

async function refusal(answer) {
  const said = await answer.json().catch(() => ({}));
  if (answer.status === 401) dispatchEvent(new Event("keyrefused"));
  return Object.assign(new Error(said.message || `${answer.status} ${answer.statusText}`), {status: answer.status, code: said.code});
}

// ask returns the response's JSON, or null if the body is empty. It throws the node's error on an error status.
export async function ask(method, path, options) {
  const answer = await request(method, path, options);
  if (!answer.ok) throw await refusal(answer);
  const text = await answer.text();
  return text ? JSON.parse(text) : null;
}

// fileOf downloads a message's file.
export async function fileOf(cliente, message) {
  const [id, chat] = [message.id, message.chat].map(encodeURIComponent);
  const answer = await request("GET", `messages/${id}/media?chat=${chat}`, {cliente});
  if (!answer.ok) throw await refusal(answer);
  return answer.blob();
}

export const pause = (ms, signal) => new Promise(resolve => {
  const timer = setTimeout(resolve, ms);
  signal?.addEventListener("abort", () => { clearTimeout(timer); resolve(); }, {once: true});
});

// every repeats work until signal aborts, except while the page is hidden. It calls failed with each error, or null on success.
export async function every(ms, signal, work, failed) {
  while (!signal.aborted) {
    try {
      if (!document.hidden) {
        await work();
        failed(null);
      }
    } catch (e) {
      if (!signal.aborted) failed(e);
    }
    await pause(ms, signal);
  }
}

const silence = 35000; // idle timeout; a node sends a keep-alive every 15 s

// follow streams an account's events until signal aborts, and reconnects after failovers and restarts. It calls opened for each
// connection, with true if the stream resumed without a gap.
export async function follow(cliente, types, signal, {opened, event, closed}) {
  let last = "", wait = 500;
  while (!signal.aborted) {
    const turn = new AbortController();
    const end = () => turn.abort();
    signal.addEventListener("abort", end, {once: true});
    let timer = setTimeout(end, silence);
    try {
      const headers = last ? {"Last-Event-ID": last} : {};
      const answer = await request("GET", `events?types=${types}`, {cliente, headers, signal: turn.signal});
      if (answer.status === 410) last = ""; // the events after this ID were pruned
      if (!answer.ok) throw await refusal(answer);
      opened(last !== "");
      wait = 500;
      for await (const e of parsed(answer.body, () => { clearTimeout(timer); timer = setTimeout(end, silence); })) {
        last = e.id || last;
        event(JSON.parse(e.data));
      }
    } catch {} // reconnect below
    clearTimeout(timer);
    signal.removeEventListener("abort", end);
    if (signal.aborted) return;
    closed();
    await pause(wait, signal);
    wait = Math.min(2 * wait, 10000);
  }
}

// parsed yields the server-sent events in body. It calls heard whenever data arrives.
async function* parsed(body, heard) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "", e = {id: "", data: ""};
  for (;;) {
    const {done, value} = await reader.read();
    if (done) return;
    heard();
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
