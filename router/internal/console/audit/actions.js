// Describes the requests in the audit log in words.
import {t} from "../lib/i18n.js";

// A star matches one segment of the path, and .+ the rest. A request that creates something is recorded with the path of its result.
const actions = Object.entries({
  "POST /session/start": t("Started the account"),
  "POST /connect": t("Started the account"),
  "POST /session/stop": t("Stopped the account"),
  "POST /disconnect": t("Stopped the account"),
  "POST /session/restart": t("Restarted the account"),
  "POST /session/logout": t("Unlinked the phone"),
  "DELETE /session": t("Deleted the account"),
  "PATCH /session/settings": t("Changed settings"),
  "POST /session/link": t("Created a linking URL"),
  "DELETE /session/link": t("Revoked the linking URLs"),
  "POST /pairing-code": t("Requested a pairing code"),
  "POST /link/pairing-code": t("Requested a pairing code"),
  "POST /passkey": t("Submitted a passkey"),
  "POST /passkey/confirm": t("Confirmed a passkey"),
  "POST /presence": t("Changed the online status"),
  "PUT /chats/*/presence": t("Subscribed to a contact's presence"),
  "DELETE /chats/*/presence": t("Unsubscribed from a contact's presence"),
  "GET /contacts/*/data": t("Downloaded a person's data"),
  "DELETE /contacts/*/data": t("Deleted a person's data"),
  "DELETE /opt-outs/*": t("Removed an opt-out"),
  "PUT /opt-outs/*": t("Added an opt-out"),
  "POST /opt-outs": t("Imported opt-outs"),
  "PUT /contacts/*/block": t("Blocked a contact"),
  "DELETE /contacts/*/block": t("Unblocked a contact"),
  "DELETE /outbox/*": t("Canceled a message"),
  "DELETE /outbox": t("Canceled queued messages"),
  "PATCH /batches/.+": t("Changed a batch"),
  "PUT /chats/*/bot-pause": t("Paused the bot in a chat"),
  "DELETE /chats/*/bot-pause": t("Resumed the bot in a chat"),
  "DELETE /chats/*": t("Deleted a chat"),
  "DELETE /chats/*/messages": t("Cleared a chat"),
  "DELETE /messages/*": t("Deleted a message"),
  "DELETE /stories/*": t("Deleted a status"),
  "DELETE /labels/*": t("Deleted a label"),
  "POST /webhooks/*": t("Created a webhook"),
  "PATCH /webhooks/*": t("Changed a webhook"),
  "DELETE /webhooks/*": t("Deleted a webhook"),
  "POST /webhooks/*/test": t("Tested a webhook"),
  "POST /webhooks/*/rotate-secret": t("Rotated a webhook's secret"),
  "POST /webhooks/*/redrive": t("Retried a webhook's failed events"),
  "POST /webhooks/*/pause": t("Paused a webhook"),
  "COMMAND accept-backup": t("Restored a backup"),
  "COMMAND accept-backup --hold": t("Restored a backup on hold"),
  "COMMAND end-rollback": t("Used a feature that prevents a rollback"),
  "COMMAND resume": t("Ended the hold"),
  "POST /keys/*": t("Created an API key"),
  "DELETE /keys/*": t("Revoked an API key"),
  "PUT /owners/*/target": t("Pinned an account to a node"),
  "DELETE /owners/*/target": t("Unpinned an account"),
  "PUT /drains/*": t("Drained a node"),
  "DELETE /drains/*": t("Returned a node to service"),
  "DELETE /cluster/missing/*": t("Dismissed a missing node"),
}).map(([route, text]) => ({pattern: new RegExp(`^${route.replace("*", "[^/]+")}/*$`), text}));

/** describe returns what an entry's request did, or undefined for another route. @param {import("#api").AuditEntry} entry */
export function describe({method, path, paused}) {
  if (paused !== undefined) return paused ? t("Paused a batch") : t("Resumed a batch");
  return actions.find(({pattern}) => pattern.test(`${method} ${path}`))?.text;
}
