// The list of problems. Each entry links to the view where it can be fixed.
import {useAccountNames} from "../lib/accountnames.js";
import {banText, lockEnd, nameOf, reasonText} from "../lib/accountstate.js";
import {causeOf, waitOf} from "../lib/causes.js";
import {formatCount, formatTime} from "../lib/format.js";
import {useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {translateReason} from "../lib/reasons.js";
import {href} from "../lib/route.js";
import {Badge, Button, Card, Icon, Time} from "../lib/ui.js";
import {heldText} from "../webhooks/health.js";

/** @typedef {import("#api").Overview["attention"]} Problems */
/** @typedef {{key: string, title: string, detail: string, link: string, since?: string | null}} Entry */
/** @typedef {{icon: string, tone: string, action: string, total: number, entries: Entry[]}} Group Problems of one kind. */

// A long list of one kind must not push the other kinds out of sight.
const collapsedLength = 3;

/**
 * @param {import("#api").AccountProblems} problems @param {string} tab
 * @param {(account: string, p: import("#api").AccountProblem) => [string, string?]} describe Returns the title and the default detail.
 */
function ofAccounts({total, items}, tab, describe) {
  return {total, entries: items.map(p => {
    const [title, detail = ""] = describe(nameOf(p), p), id = String(p.cliente_id);
    const reason = p.banned_until ? banText(p.banned_until) : p.reason && reasonText(p.reason);
    return {key: id, title, detail: reason || detail, since: p.since, link: href("accounts", id, tab)};
  })};
}

/** @param {import("#api").FailingWebhook & {label?: string}} w @returns {Entry} */
function ofWebhook({id, cliente_id: n, label, url, reason, since, disabled, ...health}) {
  const account = n && nameOf({cliente_id: n, label});
  const failing = n ? t("A webhook of {account} is failing", {account}) : t("A webhook for all accounts is failing");
  const gone = n ? t("A webhook of {account} was disabled", {account}) : t("A webhook for all accounts was disabled");
  const address = url.replace(/^(\w+:\/\/)[^/]*@/, "$1").replace(/[?#].*/, ""); // credentials don't belong on a dashboard
  const link = n ? href("accounts", String(n), "webhooks") : href("webhooks");
  const detail = [address, translateReason(reason), heldText(health)].filter(Boolean).join(" · ");
  return {key: id, title: disabled ? gone : failing, detail, since, link};
}

/** @param {import("#api").FailingWebhook} w @returns {Entry} */
function ofMissedEvents(w) {
  const account = w.cliente_id && nameOf({...w, cliente_id: w.cliente_id});
  const title = account ? t("A webhook of {account} has missed events", {account}) : t("A webhook for all accounts has missed events");
  const reason = [
    w.dead && t("Failed events: {n}", {n: formatCount(w.dead)}), w.expired && t("Expired events: {n}", {n: formatCount(w.expired)}),
  ].filter(Boolean).join(" · ");
  return {...ofWebhook({...w, reason, since: null}), title};
}

/**
 * @param {import("#api").OutboxProblems | undefined} problems
 * @param {(names: {account: string, tag: string | null}) => string} titleOf
 */
function ofOutboxes({total, items} = {total: 0, items: []}, titleOf) {
  return {total, entries: items.map(p => ({
    key: `${p.cliente_id} ${p.tag}`, title: titleOf({account: nameOf(p), tag: p.tag}),
    link: href("accounts", p.cliente_id, p.tag ? "batches" : "outbox"),
    detail: [
      waitOf(p.waiting_for)?.text, p.until && t("Until {time}", {time: formatTime(p.until)}),
      t("Messages waiting: {n}", {n: formatCount(p.waiting)}), p.expires_at && t("Next expiry: {time}", {time: formatTime(p.expires_at)}),
    ].filter(Boolean).join(" · "),
  }))};
}

/** @param {import("#api").AccountFailureList} [failures] */
function ofFailures({total, items} = {total: 0, items: []}) {
  return {total, entries: items.map(f => ({
    key: String(f.cliente_id), link: `${href("accounts", f.cliente_id, "outbox")}?state=failed,expired`,
    title: t("Failed messages of {account} in the last 24 hours: {n}", {account: nameOf(f), n: formatCount(f.failed)}),
    detail: f.last_error_code ? t("Last cause: {cause}", {cause: causeOf({code: f.last_error_code})}) : "",
  }))};
}

/** @param {import("#api").WaitingChatsList} [waiting] */
function ofWaitingChats({total, items} = {total: 0, items: []}) {
  return {total, entries: items.map(w => ({
    key: String(w.cliente_id), link: `${href("accounts", w.cliente_id, "inbox")}?needs_person=true`, detail: "", since: w.since,
    title: w.chats === 1 ? t("A chat of {account} needs a person", {account: nameOf(w)})
      : t("{n} chats of {account} need a person", {account: nameOf(w), n: formatCount(w.chats)}),
  }))};
}

/** useNamed gives the items without a label their account's name. @template {object} T @param {T} attention @returns {T} */
function useNamed(attention) {
  const named = structuredClone(attention);
  const unnamed = Object.values(named).flatMap(list => list?.items ?? []).filter(item => item.cliente_id && !item.label);
  const names = useAccountNames(unnamed.map(item => item.cliente_id));
  for (const item of unnamed) item.label = names.get(item.cliente_id);
  return named;
}

/** groupsOf returns the problems, the most serious first. @param {Problems} a @param {ClusterProblems} cluster @returns {Group[]} */
function groupsOf(a, cluster) {
  const webhooks = a.failing_webhooks ?? {total: 0, items: []};
  const missed = a.missed_events ?? {total: 0, items: []};
  const undelivered = missed.items.some(w => !w.cliente_id) ? undefined : a.undelivered_events; // an operator sees the webhook itself
  const unlistedNodes = a.missing_nodes ? a.missing_nodes.total - a.missing_nodes.items.length : 0;
  const hasLock = a.unlinked_accounts.items.some(p => lockEnd(p.reason ?? ""));
  return [
    {icon: "server", tone: cluster.every(p => p.isRecovered) ? "warn" : "bad", action: t("View cluster"),
      total: cluster.length + unlistedNodes,
      entries: cluster.map(({title, advice, causes = [], since}) =>
        ({key: title, title, detail: advice || causes.join(" "), since, link: href("cluster")}))},
    {icon: "ban", tone: "bad", action: t("View account"),
      ...ofAccounts(a.restricted_accounts, "connection", account => [t("WhatsApp has restricted {account}", {account})])},
    {icon: "unlink", tone: "bad", action: hasLock ? t("View account") : t("Link again"),
      ...ofAccounts(a.unlinked_accounts, "connection", account => [t("{account} was unlinked", {account})])},
    {icon: "phone", tone: "bad", action: t("View account"),
      ...ofAccounts(a.offline_accounts, "connection", account => [t("{account} is offline", {account})])},
    {icon: "phone", tone: "warn", action: t("View account"),
      ...ofAccounts(a.waiting_passkeys ?? {total: 0, items: []}, "connection", account =>
        [t("{account} needs a passkey to be linked", {account}), t("Contact the phone's owner, and complete the steps together.")])},
    {icon: "user", tone: "warn", action: t("View chats"), ...ofWaitingChats(a.waiting_chats)},
    {icon: "phone", tone: "warn", action: t("View account"),
      ...ofAccounts(a.offline_phones ?? {total: 0, items: []}, "connection", account =>
        [t("The phone of {account} seems to be offline", {account}), t("Open WhatsApp on it. After 14 days, the account is unlinked.")])},
    {icon: "unlink", tone: "warn", action: t("View account"),
      ...ofAccounts(a.incomplete_gaps ?? {total: 0, items: []}, "connection", account =>
        [t("{account} may have missed messages", {account}), t("Check the phone, or log out and link it again.")])},
    {icon: "pause", tone: "warn", action: t("View plan"),
      ...ofAccounts(a.suspended_accounts ?? {total: 0, items: []}, "plan", account =>
        [t("{account} is suspended", {account}), t("It receives messages, but sends none.")])},
    {icon: "alert", tone: "warn", action: t("View webhooks"),
      ...ofAccounts(a.full_accounts ?? {total: 0, items: []}, "webhooks", account =>
        [t("The storage of {account} is full", {account}), t("It sends only replies until its webhooks catch up.")])},
    {icon: "webhook", tone: "warn", action: t("View webhooks"),
      ...ofAccounts(a.bridges_without_key ?? {total: 0, items: []}, "webhooks", account =>
        [t("The Chatwoot bridge of {account} has lost its API key", {account}), t("Save the bridge again with a valid key.")])},
    {icon: "clock", tone: "warn", action: t("View outbox"),
      ...ofAccounts(a.outboxes_without_key ?? {total: 0, items: []}, "outbox", account => [
        t("Queued messages of {account} have lost their API key", {account}),
        t("Put the key back, or cancel the items and queue them again with a valid key."),
      ])},
    {icon: "webhook", tone: "warn", action: t("View webhooks"), total: webhooks.total, entries: webhooks.items.map(ofWebhook)},
    {icon: "webhook", tone: "warn", action: t("View webhooks"), total: missed.total, entries: missed.items.map(ofMissedEvents)},
    {icon: "clock", tone: "warn", action: t("View outbox"), ...ofAccounts(a.stuck_outboxes, "outbox", (account, p) =>
      [t("The outbox of {account} is stuck", {account}), t("Messages waiting: {n}", {n: formatCount(p.waiting ?? 0)})])},
    {icon: "clock", tone: "warn", action: t("View batches"),
      ...ofOutboxes(a.expiring_batches, names => t("The batch “{tag}” of {account} is about to expire", names))},
    {icon: "webhook", tone: "warn", action: t("View chats"),
      ...ofAccounts(undelivered ?? {total: 0, items: []}, "inbox", account =>
        [t("Events of {account} weren't delivered", {account}), t("The service's operator can resend them.")])},
    {icon: "alert", tone: "warn", action: t("View causes"), ...ofFailures(a.failed_messages)},
  ];
}

/** @typedef {ReturnType<typeof import("../cluster/troubleshooting.js").problemsOf>} ClusterProblems */

/** @param {{attention: Problems, clusterProblems: ClusterProblems, connecting: number, isStale: boolean, error: Error | null}} props */
export function Attention({attention, clusterProblems, connecting, isStale, error}) {
  const groups = groupsOf(useNamed(attention), clusterProblems);
  const total = groups.reduce((sum, g) => sum + g.total, 0);
  return html`<${Card} id="attention" flush title=${t("Needs attention")}
    actions=${total > 0 && html`<${Badge} tone="bad">${t("Problems: {n}", {n: formatCount(total)})}<//>`}>
    <div role="status">
      ${isStale ? html`<${Summary} tone="warn" icon="alert" title=${t("The current status is unknown")}
        detail=${`${error?.message.replace(/\.?$/, ".") ?? t("This node isn't responding.")} ${t("What you see may be out of date.")}`} />`
        : total === 0 && html`<${NoProblems} attention=${attention} connecting=${connecting} />`}
    </div>
    ${total > 0 && html`<ul class="plain">${groups.map(g => html`<${Entries} group=${g} />`)}</ul>`}
  <//>`;
}

/** FailingAccountWebhooks lists the failing webhooks of single accounts, for the page that shows only those for all accounts. */
export function FailingAccountWebhooks() {
  /** @type {Problems | undefined} */
  const attention = useGet("overview", {query: {limit: 500}, every: 5000}).data?.attention;
  const {total, items} = useNamed({failing_webhooks: attention?.failing_webhooks}).failing_webhooks ?? {total: 0, items: []};
  const entries = items.filter(w => w.cliente_id).map(ofWebhook);
  if (entries.length === 0) return null;

  const group = {icon: "webhook", tone: "warn", action: t("View webhooks"), total: total - items.length + entries.length, entries};
  return html`<${Card} id="account-webhooks" flush title=${t("Needs attention")}><ul class="plain"><${Entries} group=${group} /></ul><//>`;
}

/** NoProblems claims no more than the key can see. @param {{attention: Problems, connecting: number}} props */
function NoProblems({attention, connecting}) {
  if (connecting) {
    return html`<${Summary} tone="info" icon="refresh" title=${t("Accounts connecting: {n}", {n: formatCount(connecting)})}
      detail=${t("They can't send messages until they are connected.")} />`;
  }
  const hasNodes = attention.missing_nodes !== null, hasWebhooks = attention.failing_webhooks !== null;
  if (hasNodes && hasWebhooks) {
    return html`<${Summary} tone="good" icon="check" title=${t("All is well")}
      detail=${t("No problems with accounts, outboxes, webhooks or nodes.")} />`;
  }
  const unseen = hasWebhooks ? t("This API key can't see the cluster's nodes.")
    : hasNodes ? t("This API key can't see webhooks.") : t("This API key can't see webhooks or the cluster's nodes.");
  return html`<${Summary} tone="good" icon="check" title=${t("No problems with your accounts")} detail=${unseen} />`;
}

/** @param {{tone: string, icon: string, title: string, detail: string}} props */
function Summary({tone, icon, title, detail}) {
  return html`<div class="overview-entry ${tone}">
    <span class="overview-icon"><${Icon} name=${icon} /></span>
    <div class="grow"><strong>${title}</strong><p class="muted">${detail}</p></div>
  </div>`;
}

/** @param {{group: Group}} props */
function Entries({group: {icon, tone, action, total, entries}}) {
  const [isExpanded, setExpanded] = useState(false);
  const shown = isExpanded ? entries : entries.slice(0, collapsedLength);
  const unlisted = total - entries.length;
  return html`
    ${shown.map(e => html`<li key=${e.key}><a class="overview-entry ${tone}" href=${e.link}>
      <span class="overview-icon"><${Icon} name=${icon} /></span>
      <div class="grow"><strong>${e.title}</strong>${e.detail && html`<p class="muted">${e.detail}</p>`}</div>
      ${e.since && html`<small class="wide-only"><${Time} value=${e.since} /></small>`}
      <span class="overview-action"><span class="wide-only">${action}</span><${Icon} name="chevron-right" /></span>
    </a></li>`)}
    ${total > collapsedLength && html`<li class="overview-more row">
      <${Button} small kind="ghost" aria-expanded=${isExpanded} onClick=${() => setExpanded(!isExpanded)}>
        ${isExpanded ? t("Show fewer") : t("{n} more like this", {n: formatCount(total - collapsedLength)})}
      <//>
      ${isExpanded && unlisted > 0 && html`<small>${t("Not listed: {n}", {n: formatCount(unlisted)})}</small>`}
    </li>`}`;
}
