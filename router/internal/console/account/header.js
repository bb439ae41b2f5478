// An account's name, health and commands.
import {nameOf, stateOf} from "../lib/accountstate.js";
import {hasStatus, request} from "../lib/api.js";
import {formatPhone} from "../lib/format.js";
import {healthOf} from "../lib/health.js";
import {t} from "../lib/i18n.js";
import {Title} from "../lib/layout.js";
import {html} from "../lib/preact.js";
import {href} from "../lib/route.js";
import {Avatar, Badge, Button, Menu, Notice, confirm, toast} from "../lib/ui.js";

/** @typedef {import("../lib/hooks.js").Loaded<import("#api").AccountDetails | null>} Status */
/** @typedef {import("../lib/health.js").Problem} Problem */
/** @typedef {{me: Me, cliente: string, status: Status, refresh(): Promise<void>, onDelete(): Promise<void>}} CommandProps */

/** @param {CommandProps & {problems: Problem[]}} props */
export function Header(props) {
  const {me, cliente, status, problems} = props, account = status.data;
  const phone = account?.phone ?? account?.last_phone;
  const health = badgeOf(status, problems);
  return html`<header class="account-header">
    <${Avatar} large name=${account?.label || account?.name} seed=${cliente} icon="phone" />
    <div class="grow">
      <div class="account-title">
        <${Title} text=${nameOf(account ?? {cliente_id: Number(cliente)})} />
        <span role="status">
          ${me.may("read") && !status.loading && html`<${Badge} id="state" tone=${health.tone}>${health.label}<//>`}
        </span>
      </div>
      <p class="account-facts muted">
        <span>${t("Account ID")} <b>${cliente}</b></span>
        ${phone && html`<span>${account?.phone ? t("Phone") : t("Last phone")} <b>${formatPhone(phone)}</b></span>`}
      </p>
    </div>
    ${me.may("control") && !status.loading && html`<${Commands} ...${props} />`}
  </header>`;
}

/** badgeOf doesn't repeat an old status that the node can no longer confirm. @param {Status} status @param {Problem[]} problems */
function badgeOf({data, error}, problems) {
  if (error) return {tone: "neutral", label: t("Status unknown")};
  return data ? healthOf(data, problems) : {tone: "neutral", label: t("New|account")};
}

/** Commands offers what applies to the account's state, or everything if the state is unknown. @param {CommandProps} props */
function Commands({me, cliente, status, refresh, onDelete}) {
  const account = status.data, name = nameOf(account ?? {cliente_id: Number(cliente)});
  if (account === null && me.may("read")) return null;
  const isStopped = account?.desired === "stopped";

  /** @param {string} action @param {string} done */
  const command = (action, done) => async () => {
    await request("POST", `session/${action}`, {cliente});
    toast(done);
    await refresh();
  };
  const restart = command("restart", t("Restarting the account…"));
  const stop = () => confirm({
    title: t("Stop {name}?", {name}), action: t("Stop account"), run: command("stop", t("Account stopped.")),
    text:
      t("Nothing is sent or received until you start it again. WhatsApp holds incoming messages, but unlinks the account after 30 days."),
  });
  const unlink = () => confirm({
    title: t("Unlink the phone from {name}?", {name}), action: t("Unlink phone"), run: command("logout", t("Phone unlinked.")),
    text: t("The account can't send or receive until the phone's owner links it again. Webhooks and settings are kept."),
  });
  const remove = async () => {
    const page = await request("GET", "opt-outs", {cliente, query: {limit: 500}}).catch(() => null); // the key may not read them
    const n = page?.opt_outs.length && `${page.opt_outs.length}${page.next_cursor ? "+" : ""}`;
    await confirm({
      title: t("Delete {name}?", {name}), action: t("Delete account"), run: onDelete,
      text: html`${t("This unlinks the phone and deletes the account's messages, opt-outs, webhooks and settings. You can't undo this.")}
        ${n ? html` <b>${t("People who have opted out, and could get messages again: {n}.", {n})}</b>` : null}`,
      alternative: n && account?.phone ? {label: t("Only unlink the phone"), run: unlink} : undefined,
    });
  };
  if (account?.suspended && !me.all) { // the other commands would be rejected
    return account.phone && html`<${Menu} label=${t("Account actions")} items=${[
      {label: t("Unlink phone"), icon: "unlink", danger: true, onSelect: unlink},
    ]} />`;
  }
  return html`<div id="commands" class="row">
    ${(!account || stateOf(account).kind === "stopped") &&
      html`<${Button} kind="primary" icon="play" onClick=${command("start", t("Starting the account…"))}>${t("Start")}<//>`}
    <${Menu} label=${t("Account actions")} items=${[
      (!account || !["link", "stopped"].includes(stateOf(account).kind)) && {label: t("Restart"), icon: "refresh", onSelect: restart},
      !isStopped && {label: t("Stop account"), icon: "stop", onSelect: stop},
      (!account || !!account.phone) && {label: t("Unlink phone"), icon: "unlink", danger: true, onSelect: unlink},
      {label: t("Delete account"), icon: "trash", danger: true, onSelect: remove},
    ]} />
  </div>`;
}

/**
 * Problems says why an account isn't healthy, and links to the tabs that have the details.
 * @param {{cliente: string, status: Status, problems: Problem[], tabs: string[], current?: string}} props
 */
export function Problems({cliente, status: {data: account, error}, problems, tabs, current}) {
  if (error && !hasStatus(error, 0)) {
    return html`<${Notice} tone="warn" role="alert" title=${t("Couldn't load the account's status.")}>${error.message}<//>`;
  }
  if (!account) return null;
  const {kind, tone, advice, reason} = stateOf(account);
  const isLinking = kind === "link" && current === "connection";
  const explains = isLinking ? reason : advice || reason; // the connection tab is already the advice
  const shown = problems.filter(p => p.text && !(p.tab === "inbox" && current === "inbox")); // the inbox has its own count
  if (!explains && !shown.length) return null;
  const link = kind === "link" && !isLinking && tabs.includes("connection") &&
    html`<${Button} small href=${href("accounts", cliente, "connection")}>${t("Link a phone")}<//>`;
  return html`<${Notice} id="problems" tone=${explains ? tone : "warn"} action=${link}>
    ${explains && html`<p>${advice} ${reason && html`<span class="muted">${reason}</span>`}</p>`}
    <p class="account-problems">
      ${shown.map(p => tabs.includes(p.tab) && p.tab !== current
        ? html`<a href=${href("accounts", cliente, p.tab) + (p.query ?? "")}>${p.text}</a>` : html`<span>${p.text}</span>`)}
    </p>
  <//>`;
}
