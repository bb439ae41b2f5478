// The cluster's recent joins, losses and drains.
import {formatCount, formatTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Card, Time} from "../lib/ui.js";

/** @import {ClusterActivity as Entry} from "#api" */

/** @param {Entry} entry */
function change({kind, node}) {
  switch (kind) {
    case "joined": return t("{node} joined the cluster", {node});
    case "left": return t("{node} shut down", {node});
    case "failed": return t("{node} failed", {node});
    case "lost": return t("{node} lost contact with the cluster", {node});
    case "drained": return t("{node} was drained", {node});
    case "resting": return t("{node} stopped accepting accounts", {node});
    case "cutoff": return t("{node} left service after failing a health check", {node});
    case "ready": return t("{node} returned to service", {node});
    default: return `${node}: ${kind}`;
  }
}

/** @param {number} seconds */
const formatSeconds = seconds => `${formatCount(seconds)}\u00a0s`;

/** @param {NonNullable<Entry["recovery"]>} recovery @param {boolean} isEstimate */
function outcome({accounts, back, seconds}, isEstimate) {
  const counts = {accounts: formatCount(accounts), back: formatCount(back)};
  if (accounts === 0) return t("it ran no linked accounts");
  if (back === 0 || !seconds) return t("accounts connected at the last check: {back} of {accounts}", counts);

  const time = isEstimate
    ? t("within about {seconds}", {seconds: formatSeconds(Math.ceil(seconds))})
    : t("in {seconds}", {seconds: formatSeconds(Math.ceil(seconds * 10) / 10)});
  if (back < accounts) return t("only {back} of its {accounts} accounts came back, {time}", {...counts, time});
  return accounts === 1 ? t("its account was back {time}", {time}) : t("its {accounts} accounts were back {time}", {...counts, time});
}

/** describe returns a text such as "node2 failed; its 4 accounts were back in 0.3 s". @param {Entry} entry */
export const describe = entry => change(entry) + (entry.recovery ? `; ${outcome(entry.recovery, entry.kind === "lost")}` : "");

/** @param {{entries?: Entry[]}} props */
export function Activity({entries = []}) {
  return html`<${Card} title=${t("Activity")}>
    <div class="stack">
      <div id="log" role="log">
        ${entries.length ? html`<ol class="plain cluster-log">
          ${entries.map((e, i) => html`<li key=${entries.length - i}>
            <${Time} value=${e.at} format=${formatTime} /><span class="grow break">${describe(e)}</span>
          </li>`)}
        </ol>` : html`<p class="muted">${t("Nodes that join, fail or are drained will appear here.")}</p>`}
      </div>
      ${entries.some(e => e.recovery?.seconds) &&
        html`<small class="muted">${t("Times run from the failure until the last account had reconnected to WhatsApp.")}</small>`}
    </div>
  <//>`;
}
