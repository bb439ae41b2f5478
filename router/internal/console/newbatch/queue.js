// Carries out the selected lines of a preview.
import {ApiError, request, sleep} from "../lib/api.js";
import {causeOf} from "../lib/causes.js";
import {t} from "../lib/i18n.js";
import {forgetBatch, rememberBatch} from "./unfinished.js";

/** @import {Line} from "./compare.js" */
/** @import {Draft} from "./form.js" */

/**
 * queue handles the selected lines one at a time, which keeps the sheet's order, and updates their status. It is safe to repeat.
 * @param {string} cliente @param {import("./plan.js").Plan} plan @param {Line[]} lines @param {AbortSignal} signal
 * @param {() => void} onProgress
 */
export async function queue(cliente, {draft, halfReplaced}, lines, signal, onProgress) {
  for (const line of lines.filter(({selected}) => selected)) {
    const oldID = line.replaces ? line.old?.id : undefined;
    rememberBatch(cliente, draft, halfReplaced.concat(oldID ?? []));

    const result = await patiently(() => apply(cliente, draft, line, oldID, signal));
    Object.assign(line, result, {selected: undefined});
    onProgress();
  }
  forgetBatch(cliente, draft.tag);
}

/** patiently repeats an action while the key's rate limit rejects it. @template T @param {() => Promise<T>} action */
export async function patiently(action) {
  for (;;) {
    try {
      return await action();
    } catch (e) {
      if (!(e instanceof ApiError) || e.code !== "RATE_LIMITED") throw e;
    }
    await sleep(1000);
  }
}

/**
 * apply cancels a line's old item, and only then adds its message, so that both can never leave. It throws if the error isn't about this
 * line alone.
 * @param {string} cliente @param {Draft} draft @param {Line} line @param {string | undefined} oldID @param {AbortSignal} signal
 * @returns {Promise<Partial<Line>>}
 */
async function apply(cliente, draft, line, oldID, signal) {
  const {message, check} = line;
  try {
    if (oldID) await request("DELETE", `outbox/${oldID}`, {cliente, signal});
    if (!message) return {status: "canceled"};

    const name = [...message.name].slice(0, 100).join("");
    const body = {
      to: check?.number, message: message.text, tag: draft.tag, callback_data: t("Row {row}", {row: message.row}) + (name && `: ${name}`),
      send_at: new Date(draft.sendAt).toISOString(), expires_at: new Date(draft.expiresAt).toISOString(),
    };

    // An item can be replaced only once, even if two people correct it at the same time.
    const key = oldID ? `console-replace-${oldID}` : keyOf(draft, line);
    const item = await request("POST", "outbox", {cliente, body, signal, headers: {"Idempotency-Key": key}});
    if (item.state === "canceled") return {status: "conflict"};
    return {status: oldID ? "replaced" : "queued"};
  } catch (e) {
    if (!(e instanceof ApiError)) throw e;
    if (e.code === "OUTBOX_ALREADY_SENT") return {status: "overtaken"};
    if (e.code === "IDEMPOTENCY_KEY_REUSED") return {status: "conflict"};
    if (e.code === "RECIPIENT_OPTED_OUT") return {status: "opted_out"};
    if (e.status !== 400 && e.status !== 413) throw e;
    return {status: "rejected", cause: `${causeOf(e)} ${oldID ? t("The earlier message was canceled.") : ""}`};
  }
}

/**
 * keyOf returns a key that survives sorting the sheet, but differs on another day, and from those of the person's earlier items. The hash
 * is FNV-1a, because pages served over plain HTTP have no crypto.subtle.
 * @param {Draft} draft @param {Line} line
 */
function keyOf({tag, sendAt}, {check, message, latestID}) {
  const parts = [tag, sendAt.slice(0, 10), check?.person, message?.text].concat(latestID ?? []);
  let hash = 0xcbf29ce484222325n;
  for (const byte of new TextEncoder().encode(JSON.stringify(parts))) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  }
  return `console-batch-${hash.toString(16)}`;
}
