// The dialog that lists one account's recent requests to a webhook's endpoint, with their events.
import {formatCount, formatTime, sentence} from "../lib/format.js";
import {useDebounced, useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {translateReason} from "../lib/reasons.js";
import {Async, Badge, Dialog, Empty, Field, Time} from "../lib/ui.js";

/** @typedef {import("#api").WebhookAttempt} Attempt */
/** @typedef {import("#api").WebhookAttemptList} AttemptList */
/** @typedef {{path: string, cliente: string}} Source */

/** @param {{webhook: import("#api").Webhook, me: Me, onClose: () => void}} props */
export function Attempts({webhook: w, me, onClose}) {
  const [account, setAccount] = useState(String(w.cliente_id ?? w.last_failure?.cliente_id ?? ""));
  const cliente = useDebounced(account.trim());
  const path = `webhooks/${encodeURIComponent(w.id)}/attempts`;
  const loaded = useGet(cliente ? path : null, {cliente, every: 3000});

  return html`<${Dialog} wide id="attempts" title=${t("Recent attempts")} onClose=${onClose}
    description=${html`<span class="break">${w.url}</span>`}>
    <div class="stack">
      ${!w.cliente_id && html`<${Field} label=${t("Account")} hint=${t("Enter the ID of the account whose attempts you want to see.")}>
        <input inputmode="numeric" value=${account} onInput=${(/** @type {any} */ e) => setAccount(e.target.value)} />
      <//>`}
      ${cliente && html`<${Async} of=${loaded}>${(/** @type {AttemptList} */ {attempts}) => attempts.length ? html`
        <ul class="plain webhooks-attempts" tabindex="0" aria-label=${t("Recent attempts")}>
          ${[...attempts].sort((a, b) => Number(b.retrying) - Number(a.retrying)).map(a => html`
            <${Entry} key=${`${a.event_id} ${a.try} ${a.at}`} attempt=${a} source=${me.may("read") ? {path, cliente} : null} />`)}
        </ul>` : html`
        <${Empty} icon="list" title=${t("No recent attempts")}>${t("The list is cleared when the account stops or changes nodes.")}<//>`}
      <//>`}
    </div>
  <//>`;
}

/** Entry offers the attempt's payload if it has a source. @param {{attempt: Attempt, source: Source | null}} props */
function Entry({attempt: a, source}) {
  const [isOpen, setOpen] = useState(false);
  const [tone, label] = a.ok ? ["good", t("Delivered|attempt")] : a.retrying ? ["warn", t("Retrying")] : ["bad", t("Failed|attempt")];
  const facts = [
    a.message ? sentence(translateReason(a.message)) : a.status && `HTTP ${a.status}`, t("Attempt {n}", {n: formatCount(a.try)}),
    a.duration_ms && `${formatCount(a.duration_ms)} ms`, a.next_try_at && t("Next attempt: {time}", {time: formatTime(a.next_try_at)}),
  ];

  return html`<li>
    <div class="row">
      <${Badge} tone=${tone}>${label}<//><strong>${a.event}</strong><small class="mono break grow">${a.event_id}</small>
      <small><${Time} value=${a.at} format=${formatTime} /></small>
    </div>
    <p class="muted break">${facts.filter(Boolean).join(" · ")}</p>
    ${a.response && html`<pre class="break">${a.response}</pre>`}
    ${a.response_hidden && html`<small>${t("Only operators can see a response from a private address.")}</small>`}
    ${source && a.sequences.length > 0 && html`<details onToggle=${(/** @type {any} */ e) => setOpen(e.target.open)}>
      <summary>${t("Payload")}</summary>
      ${isOpen && html`<${Payloads} ...${source} id=${a.event_id} />`}
    </details>`}
  </li>`;
}

/** @param {Source & {id: string}} props */
function Payloads({path, cliente, id}) {
  const loaded = useGet(path, {cliente, query: {event_id: id}});
  return html`<${Async} of=${loaded}>${(/** @type {AttemptList} */ {payloads}) => payloads?.length
    ? payloads.map(payload => html`<pre class="break">${JSON.stringify(payload, null, 2)}</pre>`)
    : html`<p class="muted">${t("This event is no longer available.")}</p>`}
  <//>`;
}
