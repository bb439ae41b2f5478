// The connection tab: linking a phone, and the details of a linked account.
import {reasonText, stateOf} from "../lib/accountstate.js";
import {formatBytes, formatCount, formatDateTime, formatPhone, formatTime} from "../lib/format.js";
import {useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Card, Facts} from "../lib/ui.js";
import {ExpectedPhone} from "./expectedphone.js";
import {HistoryProgress, LastGap} from "./history.js";
import {HostedLink} from "./hostedlink.js";
import {Missing} from "./missing.js";
import {Outages} from "./outages.js";
import {Pairing} from "./pairing.js";

/** @typedef {import("#api").AccountDetails} Account */
/** @typedef {{at: number, text: string}} Change */

/** @param {TabProps & {isMissing: boolean, changes: Change[]}} props */
export default function Connection({me, cliente, query, account, isMissing, changes, refresh}) {
  // Requesting a QR code creates the account, which a mistyped URL shouldn't do.
  if (isMissing && !query.has("new")) return html`<${Missing} me=${me} cliente=${cliente} />`;
  const isLinking = account ? needsPhone(account) : isMissing;
  return html`
    ${isLinking && html`<${Pairing} me=${me} cliente=${cliente} account=${account} refresh=${refresh} />`}
    ${isLinking && me.may("control") && html`<${ExpectedPhone} cliente=${cliente} account=${account} />`}
    ${(isLinking || !me.may("read")) && me.may("control") && html`<${HostedLink} cliente=${cliente} />`}
    ${account && !isLinking && html`<${LastGap} account=${account} />`}
    ${account && !isLinking && html`<${HistoryProgress} account=${account} />`}
    ${account && !isLinking && html`<div class="columns account-cards">
      <${Details} account=${account} />
      <${Usage} cliente=${cliente} account=${account} />
    </div>`}
    ${(account?.phone || account?.last_phone) && html`<${Outages} cliente=${cliente} />`}
    ${changes.length > 1 && html`<${Card} title=${t("Status changes")} description=${t("Since you opened this account")}>
      <ol id="state-log" class="plain account-changes">
        ${changes.slice(0, -1).map(c => html`<li key=${c.at}><time class="muted">${formatTime(c.at)}</time>${c.text}</li>`)}
      </ol>
    <//>`}`;
}

/** needsPhone reports whether an account can be linked now. A stopped or banned one has to be started first. @param {Account} account */
function needsPhone(account) {
  const {kind} = stateOf(account);
  if (account.desired === "stopped" || kind === "trouble" || kind === "ready") return false;
  return kind === "link" || !account.phone;
}

/** @param {string | null | undefined} time */
const when = time => time && formatDateTime(time);

/** @param {{account: Account}} props */
function Details({account: a}) {
  return html`<${Card} id="details" title=${t("WhatsApp connection")}><${Facts} items=${[
    [t("Status"), stateOf(a).label],
    [t("Connected since"), a.state === "READY" && when(a.connected_at)],
    [t("Offline since"), when(a.offline_since)],
    [t("Restricted since"), when(a.restriction?.since)],
    [t("Stays linked until"), when(a.linked_until)],
    [t("Phone number"), formatPhone(a.phone)],
    [t("Phone last seen"), when(a.phone_seen_at)],
    [t("WhatsApp name"), a.name],
    ["LID", a.lid],
    [t("Node"), a.owner],
    [t("Last error"), reasonText(a.last_error?.message ?? "")],
  ]} /><//>`;
}

/** @param {{cliente: string, account: Account}} props */
function Usage({cliente, account: {state, queue, webhooks, storage}}) {
  /** @type {import("#api").SendingLimits | null | undefined} */
  const limits = useGet(state === "READY" ? "session/limits" : null, {cliente, every: 15000}).data;
  /** @param {number | null | undefined} used @param {number | null | undefined} limit */
  const share = (used, limit, format = formatCount) =>
    used != null && (limit == null ? format(used) : t("{used} of {limit}", {used: format(used), limit: format(limit)}));
  const blockedUntil = limits?.lock?.active ? limits.lock.until : limits?.new_chats.paused_until;
  const block = blockedUntil ? t("Until {time}", {time: formatDateTime(blockedUntil)}) : limits?.lock?.active && t("No end date");
  return html`<${Card} title=${t("Queues and limits")}><${Facts} items=${[
    [t("Messages being sent"), formatCount(queue.sends)],
    [t("Events queued for webhooks"), formatCount(queue.events)],
    [t("Events that failed delivery"), formatCount(webhooks.dead)],
    [t("New chats in 24 hours"), share(limits?.new_chats.used, limits?.new_chats.allowed)],
    [t("WhatsApp's quota of new chats"), limits?.quota?.total != null && share(limits.quota.used, limits.quota.total)],
    [t("New chats blocked"), block && html`<span class="text-bad">${block}</span>`],
    [t("Storage"), share(storage?.used_bytes, storage?.limit_bytes, formatBytes)],
  ]} /><//>`;
}
