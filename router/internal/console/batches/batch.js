// One batch. Each count links to its messages in the outbox.
import {request} from "../lib/api.js";
import {causeOf, waitOf} from "../lib/causes.js";
import {formatCount, formatDateTime, formatInput, formatTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {href, navigate} from "../lib/route.js";
import {Badge, Button, Card, Dialog, Field, Form, Menu, Notice, toast} from "../lib/ui.js";
import {cancelTag, csvDownloads} from "../outbox/commands.js";
import {followUps, results, states} from "../outbox/status.js";

/** @typedef {import("#api").Batch} Summary */

/** @param {Summary} batch @param {string} name */
const countOf = (batch, name) => /** @type {Record<string, number>} */ (batch.counts)[name] ?? 0;

/** sizeOf returns the number of a batch's items. @param {Summary} batch */
export const sizeOf = batch => Object.keys(states).reduce((sum, state) => sum + countOf(batch, state), 0);

/** @param {{batch: Summary, cliente: string, maySend: boolean, reload: () => Promise<unknown>}} props */
export function Batch({batch, cliente, maySend, reload}) {
  const [isExtending, setExtending] = useState(false);
  const {tag, counts} = batch;
  const isPaused = batch.paused || batch.waiting_for === "paused";

  // A replaced item would make its recipient appear twice, and once as canceled.
  const current = /** @type {Record<string, string>} */ (counts.replaced ? {result: "current"} : {});

  const correct = () => navigate(`${href("accounts", cliente, "batches", "new")}?correct=${encodeURIComponent(tag)}`);

  /** @param {Record<string, string>} filter */
  const linkTo = filter => `${href("accounts", cliente, "outbox")}?${new URLSearchParams({tag, ...filter})}`;

  /** @param {import("#api").UpdateBatchRequest} body @param {string} done */
  async function change(body, done) {
    await request("PATCH", `batches/${encodeURIComponent(tag)}`, {cliente, body}).finally(reload);
    toast(done);
  }
  const toggle = () => change({paused: !isPaused}, isPaused ? t("Batch resumed.") : t("Batch paused."));
  const extend = (/** @type {Date} */ time) => change({expires_at: time.toISOString()}, t("Expiry changed."));

  const isOpen = maySend && counts.queued > 0;
  const actions = html`
    <${State} batch=${batch} isPaused=${isPaused} />
    ${(isOpen || maySend && isPaused) && html`<${Button} small icon=${isPaused ? "play" : "pause"} onClick=${toggle}>
      ${isPaused ? t("Resume|batch") : t("Pause|batch")}
    <//>`}
    <${Menu} small label=${t("Actions for {name}", {name: tag})} items=${[
      maySend && {label: t("Correct it from a sheet"), icon: "edit", onSelect: correct},
      ...csvDownloads(cliente, {tag, ...current}),
      isOpen && {label: t("Change expiry"), icon: "clock", onSelect: () => setExtending(true)},
      isOpen && {label: t("Cancel queued messages"), icon: "ban", danger: true, onSelect: () => cancelTag(cliente, tag, reload)},
    ]} />`;
  return html`<${Card} class="batch" data-tag=${tag} title=${html`<bdi>${tag}</bdi>`} description=${outlookOf(batch)} actions=${actions}>
    ${batch.warning && html`<${Notice} tone="warn"
      action=${isOpen && html`<${Button} small onClick=${() => setExtending(true)}>${t("Change expiry")}<//>`}>
      ${t("The account's limits will probably let some of these messages expire.")}
    <//>`}
    <${Progress} batch=${withoutReplaced(batch)} current=${current} linkTo=${linkTo} />
    <ul class="plain batch-results">${Object.entries(results).map(([result, label]) => html`<li key=${result}>
      <a href=${linkTo({result})} data-count=${result}><span>${label}</span> <b>${formatCount(countOf(batch, result))}</b></a>
    </li>`)}</ul>
    ${counts.sent > 0 && html`<div class="batch-states">
      <span class="muted">${t("People to follow up:")}</span>
      ${counts.failed + counts.expired > 0 && html`<a href=${linkTo({state: "failed,expired"})}>${t("Failed or expired")}</a>`}
      ${Object.entries(followUps).map(([result, label]) => html`<a key=${result} href=${linkTo({result})}>${label}</a>`)}
    </div>`}
    <${Errors} errors=${batch.errors} linkTo=${linkTo} />
    ${isExtending && html`<${ExpiryDialog} batch=${batch} onSubmit=${extend} onClose=${() => setExtending(false)} />`}
  <//>`;
}

/** @param {{batch: Summary, isPaused: boolean}} props */
function State({batch: {counts, waiting_for: reason}, isPaused}) {
  if (isPaused) return html`<${Badge} tone="warn">${t("Paused|batch")}<//>`;
  if (counts.queued + counts.sending === 0) return html`<${Badge} tone="good">${t("Finished|batch")}<//>`;
  if (!reason || reason === "pace") return html`<${Badge} tone="info">${t("Sending|batch")}<//>`;
  return html`<${Badge} tone=${waitOf(reason)?.isHeldUp ? "warn" : "info"}>${t("Waiting|batch")}<//>`;
}

/** outlookOf says what a batch waits for and when it ends. @param {Summary} batch */
function outlookOf({waiting_for: reason, estimated_finish_at: finish, expires_at: expiry, since}) {
  return [
    since && t("Since {time}", {time: formatTime(since)}),
    reason !== "pace" && reason !== "paused" && waitOf(reason)?.text,
    finish && t("Estimated finish: {time}", {time: formatTime(finish)}),
    expiry && t("Next expiry: {time}", {time: formatTime(expiry)}),
  ].filter(Boolean).join(" · ");
}

/** @typedef {(filter: Record<string, string>) => string} LinkTo */

const barOrder = ["sent", "failed", "expired", "canceled", "sending", "queued"];

/** @param {Summary} batch */
const withoutReplaced = batch => ({...batch, counts: {...batch.counts, canceled: batch.counts.canceled - countOf(batch, "replaced")}});

/** @param {{batch: Summary, current: Record<string, string>, linkTo: LinkTo}} props */
function Progress({batch, current, linkTo}) {
  const total = sizeOf(batch);
  const done = total - batch.counts.queued - batch.counts.sending;
  const shown = barOrder.filter(state => countOf(batch, state) > 0);
  const toneOf = (/** @type {string} */ state) => state === "queued" ? "neutral queued" : states[state].tone;
  return html`<div class="batch-progress">
    <div class="batch-bar" role="img" aria-label=${t("{done} of {total} finished", {done: formatCount(done), total: formatCount(total)})}>
      ${shown.map(state => html`<span key=${state} class=${toneOf(state)} style=${{flexGrow: countOf(batch, state)}}></span>`)}
    </div>
    <ul class="plain batch-states">
      ${shown.map(state => html`<li key=${state} class=${toneOf(state)}>
        <a href=${linkTo(state === "canceled" ? {state, ...current} : {state})} data-count=${state}>
          ${states[state].filter} <b>${formatCount(countOf(batch, state))}</b>
        </a>
      </li>`)}
      <li class="batch-total"><a href=${linkTo(current)} data-count="all">${t("Total")} <b>${formatCount(total)}</b></a></li>
    </ul>
    ${countOf(batch, "replaced") > 0 && html`<div class="batch-states">
      <a href=${linkTo({result: "replaced"})} data-count="replaced">
        ${t("Replaced by a correction, and not counted:")} <b>${formatCount(countOf(batch, "replaced"))}</b>
      </a>
    </div>`}
  </div>`;
}

/** @param {{errors: Summary["errors"], linkTo: LinkTo}} props */
function Errors({errors, linkTo}) {
  const list = Object.entries(errors).sort(([, a], [, b]) => b - a);
  return list.length > 0 && html`<ul class="plain batch-errors" aria-label=${t("Causes of failures")}>
    ${list.map(([code, n]) => html`<li key=${code}>
      <a href=${linkTo({error: code})} data-count=${code}><b>${formatCount(n)}</b> <span>${causeOf({code})}</span></a>
    </li>`)}
  </ul>`;
}

const day = 86_400_000; // milliseconds

/** @param {{batch: Summary, onSubmit: (time: Date) => Promise<void>, onClose: () => void}} props */
function ExpiryDialog({batch, onSubmit, onClose}) {
  const current = new Date(batch.expires_at ?? Date.now());
  const [suggestion] = useState(formatInput(current.getTime() + 7 * day));

  /** @param {FormData} data */
  async function submit(data) {
    await onSubmit(new Date(String(data.get("expires_at"))));
    onClose();
  }
  return html`<${Dialog} title=${t("Change expiry")} description=${t("Next expiry: {time}", {time: formatDateTime(current)})}
    onClose=${onClose}>
    <${Form} submit=${t("Change expiry")} onSubmit=${submit} onCancel=${onClose}>
      <${Field} label=${t("Send until")} hint=${t("Queued messages that haven't left by then are dropped.")}>
        <input name="expires_at" type="datetime-local" required max="9999-12-31T23:59" defaultValue=${suggestion} />
      <//>
    <//>
  <//>`;
}
