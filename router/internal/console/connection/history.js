// The import of a phone's old messages: the choice before linking, and the progress afterwards.
import {request} from "../lib/api.js";
import {formatCount, formatDateTime, formatDuration} from "../lib/format.js";
import {useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {attempt} from "../lib/toast.js";
import {Card, Facts, Field} from "../lib/ui.js";

/** @typedef {import("#api").AccountDetails} Account */

/** retentionOf says how long an account's messages are kept. @param {Account | null} account */
function retentionOf(account) {
  if (account?.retention_seconds === undefined) return "";
  if (account.retention_seconds > 0) {
    return t("Messages are deleted here {time} after they arrive or are imported.", {time: formatDuration(account.retention_seconds)});
  }
  return account.storage?.limit_bytes ? t("Messages are kept until the account's storage is full.") : t("Messages are kept indefinitely.");
}

/**
 * HistoryChoice saves the setting as soon as it changes. onNewCodes is called if that has replaced the codes for linking.
 * @param {{cliente: string, account: Account | null, onNewCodes(): void}} props
 */
export function HistoryChoice({cliente, account, onNewCodes}) {
  const settings = useGet("session/settings", {cliente});
  const [saving, setSaving] = useState("");

  /** @param {{currentTarget: HTMLSelectElement}} event */
  async function save({currentTarget: {value}}) {
    setSaving(value);
    await attempt(() => request("PATCH", "session/settings", {cliente, body: {history: value}}));
    if ([value, settings.data?.history].includes("full")) onNewCodes();
    await settings.reload();
    setSaving("");
  }

  const hint = `${t("Choose before you link: the phone sends them only once.")} ${retentionOf(account)}`;
  return html`<div id="history-choice" class="account-history"><${Field} label=${t("Import earlier messages")} hint=${hint}>
    <select id="history" value=${saving || settings.data?.history || "none"} disabled=${!settings.data} onChange=${save}>
      <option value="none">${t("Don't import")}</option>
      <option value="recent">${t("Recent messages")}</option>
      <option value="full">${t("Full history")}</option>
    </select>
  <//></div>`;
}

/** @param {{account: Account}} props */
export function HistoryProgress({account}) {
  const {history} = account;
  if (!history || history.state === "none") return null;

  const state = {
    importing: t("Importing. Keep WhatsApp open on the phone."),
    done: t("Import finished"),
    stalled: t("Incomplete. Open WhatsApp on the phone, or link it again."),
  }[history.state];
  return html`<${Card} id="history-progress" title=${t("Earlier messages")} description=${retentionOf(account)}><${Facts} items=${[
    [t("Status"), html`<span role="status" class=${history.state === "stalled" ? "text-bad" : ""}>${state}</span>`],
    [t("Messages imported"), formatCount(history.imported)],
    [t("Skipped because of a limit"), history.skipped > 0 && formatCount(history.skipped)],
    [t("Last progress"), history.updated_at && formatDateTime(history.updated_at)],
  ]} /><//>`;
}

/** LastGap says what became of the messages from while the account was unlinked. @param {{account: Account}} props */
export function LastGap({account}) {
  const gap = account.last_gap;
  if (!gap) return null;

  const count = formatCount(gap.messages);
  const period = t("Unlinked from {from} to {to}.", {from: formatDateTime(gap.from), to: formatDateTime(gap.to)});
  const result = {
    recovering: t("Recovering missed messages. Keep WhatsApp open on the phone."),
    recovered: t("Messages recovered: {count}.", {count}),
    incomplete: t("Messages recovered: {count}. Check the phone for others.", {count}),
    skipped: t("Missed messages are only on the phone."),
  }[gap.state];
  return html`<p id="last-gap" role="status" class=${gap.state === "incomplete" ? "text-bad" : ""}>${period} ${result}</p>`;
}
