// Adds a plan's messages to the outbox.
import {ApiError, send, sleep} from "../lib/api.js";
import {causeOf} from "../lib/causes.js";
import {t} from "../lib/i18n.js";
import {forgetBatch, rememberBatch} from "./unfinished.js";

/** @typedef {import("./plan.js").Message} Message */
/** @typedef {import("./form.js").Draft} Draft */

/**
 * queue adds the remaining messages one at a time, which keeps the sheet's order, and updates their status. It is safe to repeat.
 * @param {string} cliente @param {import("./plan.js").Plan} plan @param {AbortSignal} signal @param {() => void} onProgress
 */
export async function queue(cliente, {draft, ready}, signal, onProgress) {
  rememberBatch(cliente, draft);
  for (const message of ready) {
    if (message.status !== "ok") continue;
    Object.assign(message, await add(cliente, draft, message, signal));
    onProgress();
  }
  forgetBatch(cliente, draft.tag);
}

/**
 * add queues one message. It throws if the error isn't about that message alone.
 * @param {string} cliente @param {Draft} draft @param {Message} message @param {AbortSignal} signal
 * @returns {Promise<Partial<Message>>}
 */
async function add(cliente, draft, message, signal) {
  const body = {
    to: message.check.number, message: message.text, tag: draft.tag, callback_data: t("Row {row}", {row: message.row}),
    send_at: new Date(draft.sendAt).toISOString(), expires_at: new Date(draft.expiresAt).toISOString(),
  };
  try {
    const response = await send("POST", "outbox", {cliente, body, signal, headers: {"Idempotency-Key": keyOf(draft, message)}});
    await response.text(); // frees the connection
    return {status: response.headers.has("Idempotent-Replayed") ? "present" : "queued"};
  } catch (e) {
    if (!(e instanceof ApiError)) throw e;
    if (e.code === "IDEMPOTENCY_KEY_REUSED") return {status: "present"}; // with another row number or time of day
    if (e.code === "RECIPIENT_OPTED_OUT") return {status: "opted_out"};
    if (e.status === 400 || e.status === 413) return {status: "rejected", cause: causeOf(e)};
    if (e.code !== "RATE_LIMITED") throw e;

    await sleep(1000, signal);
    return add(cliente, draft, message, signal);
  }
}

/**
 * keyOf returns a key that survives sorting or correcting the sheet, but differs on another day. The hash is FNV-1a, because pages
 * served over plain HTTP have no crypto.subtle.
 * @param {Draft} draft @param {Message} message
 */
function keyOf({tag, sendAt}, {check, text}) {
  let hash = 0xcbf29ce484222325n;
  for (const byte of new TextEncoder().encode(JSON.stringify([tag, sendAt.slice(0, 10), check.person, text]))) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  }
  return `console-batch-${hash.toString(16)}`;
}
