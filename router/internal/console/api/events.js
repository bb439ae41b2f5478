// The account's events as they happen, with the JSON that a program would receive.
import {formatTime} from "../lib/format.js";
import {useEvents} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Badge, Card, Empty, Time} from "../lib/ui.js";

/** @typedef {import("#api").Event} AccountEvent */

const maxEvents = 50;

const streamStates = {
  connecting: {tone: "neutral", label: t("Connecting…")},
  live: {tone: "good", label: t("Live")},
  polling: {tone: "neutral", label: t("Paused by another tab")},
  reconnecting: {tone: "warn", label: t("Reconnecting…")},
};

/** @param {{cliente: string, isRunning: boolean}} props */
export function Events({cliente, isRunning}) {
  const [events, setEvents] = useState(/** @type {AccountEvent[]} */ ([]));
  const add = (/** @type {AccountEvent} */ e) => setEvents(older => [e, ...older].slice(0, maxEvents));
  const emptyText = isRunning ? t("Send or receive a message to see its events") : t("Events appear while the account is connected");

  return html`<${Card} id="api-events" flush title=${t("Live events")}
    description=${t("The latest {n} since you opened this tab.", {n: maxEvents})}
    actions=${isRunning && html`<${Stream} cliente=${cliente} onEvent=${add} />`}>
    ${events.length ? html`<ol class="plain api-events">${events.map(e => html`<${Row} key=${e.id} event=${e} />`)}</ol>` : html`
      <${Empty} icon="webhook" title=${emptyText} />`}
  <//>`;
}

/** Stream holds the event stream open, and shows its state. @param {{cliente: string, onEvent: (e: AccountEvent) => void}} props */
function Stream({cliente, onEvent}) {
  const {tone, label} = streamStates[useEvents(cliente, "*", onEvent)];
  return html`<${Badge} id="api-stream" role="status" tone=${tone}>${label}<//>`;
}

/** @param {{event: AccountEvent}} props */
function Row({event}) {
  return html`<li><details>
    <summary><code>${event.event}</code><small><${Time} value=${event.timestamp} format=${formatTime} /></small></summary>
    <pre translate=${false}>${JSON.stringify(event, null, 2)}</pre>
  </details></li>`;
}
