// Reads an account's event stream. EventSource can't send the API key in a header, so this module parses the stream itself.
import {hasStatus, send, sleep} from "./api.js";

const idleTimeout = 35000; // a node sends a keep-alive every 15 s

/**
 * streamEvents streams an account's events until signal aborts, and reconnects after failovers and restarts. It calls opened for each
 * connection, with true if the stream resumed without a gap. It keeps the last event's ID in position, so that a later call resumes there.
 * @param {string} cliente @param {string} types @param {{last: string}} position @param {AbortSignal} signal
 * @param {{opened(resumed: boolean): void, event(e: any): void, closed(): void}} handlers
 */
export async function streamEvents(cliente, types, position, signal, {opened, event, closed}) {
  let wait = 500;
  while (!signal.aborted) {
    const attempt = new AbortController();
    const end = () => attempt.abort();
    signal.addEventListener("abort", end);
    let timer = setTimeout(end, idleTimeout);
    const keepAlive = () => {
      clearTimeout(timer);
      timer = setTimeout(end, idleTimeout);
    };
    try {
      const headers = position.last ? {"Last-Event-ID": position.last} : undefined;
      const response = await send("GET", "events", {cliente, query: {types}, headers, signal: attempt.signal});
      opened(position.last !== "");
      wait = 500;
      for await (const e of parseEvents(response, keepAlive)) {
        position.last = e.id || position.last;
        if (e.data) event(JSON.parse(e.data)); // a frame without data only gives the position
      }
    } catch (e) {
      if (hasStatus(e, 410)) position.last = ""; // the events after this ID were pruned
    }
    end();
    clearTimeout(timer);
    signal.removeEventListener("abort", end);
    if (signal.aborted) return;
    closed();
    await sleep(wait, signal);
    wait = Math.min(2 * wait, 10000);
  }
}

/**
 * parseEvents yields the server-sent events in a response. It calls onData whenever data arrives.
 * @param {Response} response @param {() => void} onData
 */
async function* parseEvents(response, onData) {
  if (!response.body) return;
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "", e = {id: "", data: ""};
  for (;;) {
    const {done, value} = await reader.read();
    if (done) return;
    onData();
    const lines = (rest + value).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) {
      if (line.startsWith("data: ")) e.data += line.slice(6);
      else if (line.startsWith("id: ")) e.id = line.slice(4);
      else if (line === "") {
        yield e;
        e = {id: "", data: ""};
      }
    }
  }
}
