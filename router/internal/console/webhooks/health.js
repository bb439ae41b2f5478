// The cells that describe a webhook in the list.
import {formatCount, formatTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {translateReason} from "../lib/reasons.js";
import {Badge} from "../lib/ui.js";

/** Endpoint shows a webhook's URL and what it receives. @param {{webhook: import("#api").Webhook}} props */
export function Endpoint({webhook: w}) {
  const names = w.chatwoot ? t("Chatwoot inbox {id}", {id: w.chatwoot.inbox_id})
    : w.events.map(name => name === "*" ? t("Default events") : name).join(", ");
  const format = {event: "", chatwoot: "", s3: t("Files in a bucket"), cloud: t("Cloud API format"), hub: t("Legacy format")}[w.format];
  return html`<strong class="break">${w.url || w.id}</strong><small>${[names, format].filter(Boolean).join(" · ")}</small>`;
}

/** Health shows whether a webhook delivers, and if not, why. @param {{webhook: import("#api").Webhook}} props */
export function Health({webhook: w}) {
  const reason = translateReason(w.reason);
  if (!w.enabled) {
    return html`<${Badge} tone="bad">${t("Disabled|webhook")}<//>${reason && html`<small class="break">${reason}</small>`}`;
  }
  if (w.suspended) {
    return html`<${Badge} tone="warn">${t("Waiting|webhook")}<//><small>${t("Events are queued while the account is suspended.")}</small>`;
  }
  if (reason) return html`<${Badge} tone="bad">${t("Failing|webhook")}<//><small class="break">${reason}</small>`;
  const text = w.failing_since
    ? t("Failing since {time}: {why}", {time: formatTime(w.failing_since), why: translateReason(w.last_answer ?? "?")})
    : w.retrying ? t("Some events fail: {why}", {why: translateReason(w.last_failure?.reason ?? "?")}) : "";
  const failure = (text || w.held_clientes) && html`<small class="break">${[text, heldText(w)].filter(Boolean).join(" · ")}</small>`;
  if (w.paused) return html`<${Badge} tone="neutral">${t("Paused|webhook")}<//>${failure}`;
  return html`<${Badge} tone=${failure ? "bad" : "good"}>${failure ? t("Failing|webhook") : t("Active|webhook")}<//>${failure}`;
}

const maxHeldShown = 10;

/** heldText names the accounts whose events a webhook holds back, if there are any. @param {{held_clientes?: number[]}} webhook */
export function heldText({held_clientes: held = []}) {
  const accounts = held.slice(0, maxHeldShown).join(", ") + (held.length > maxHeldShown ? "…" : "");
  return accounts && t("Accounts whose events are queued after a 410: {accounts}", {accounts});
}

/** Expired shows how many events were deleted before their delivery. @param {{webhook: import("#api").Webhook}} props */
export function Expired({webhook: {expired = 0, last_expired_at: at}}) {
  return at ? html`<small>${t("Expired events: {n} (latest: {time})", {n: formatCount(expired), time: formatTime(at)})}</small>` : null;
}
