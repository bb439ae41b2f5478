// Why a message waits or wasn't delivered, in the user's language.
import {language, t} from "./i18n.js";

/** The causes of failures, by error code. @type {Record<string, string>} */
const causes = {
  NOT_ON_WHATSAPP: t("This number isn't on WhatsApp."),
  INVALID_RECIPIENT: t("This isn't a valid number or group."),
  RECIPIENT_OPTED_OUT: t("The recipient has opted out of this account's messages."),
  RECIPIENT_REFUSED: t("WhatsApp doesn't let this account write there. A person must write first, and a group must allow it."),
  SEND_FAILED: t("The message couldn't be sent, or reached none of the recipient's devices."),
  REACHOUT_LOCKED: t("WhatsApp has temporarily blocked this account from starting chats."),
  WHATSAPP_RATE_LIMITED: t("The account was sending too fast for WhatsApp."),
  SEND_REFUSED: t("WhatsApp rejected the message."),
  NEW_CHAT_LIMIT: t("The account had reached its daily limit on new chats."),
  SESSION_NOT_READY: t("The account wasn't connected."),
  GROUP_UNKNOWN: t("This group doesn't exist."),
  MEDIA_FETCH_FAILED: t("The file couldn't be downloaded from its URL."),
  UPLOAD_FAILED: t("The file couldn't be uploaded to WhatsApp."),
  MEDIA_UNSUPPORTED: t("The file is damaged, or WhatsApp doesn't support its format."),
  MEDIA_TOO_LARGE: t("The file is too large."),
  ACCOUNT_STORAGE_FULL: t("The account's storage is full."),
  OUTCOME_UNKNOWN: t("WhatsApp never confirmed the message, so it may have arrived."),
  OUTBOX_EXPIRED: t("The message expired before it could be sent."),
  OUTBOX_KEY_REVOKED: t("The API key that added the message was revoked."),
  OUTBOX_NUMBER_CHANGED: t("The account was linked to another number in the meantime."),
  OUTBOX_RESTORED: t("A backup was restored while the message was due, so it may have arrived."),
  OUTBOX_WITHDRAWN: t("The conversation in Chatwoot was deleted, or its number was changed."),
  OUTBOX_FULL: t("The account's outbox was full."),
  RATE_LIMITED: t("The message came too soon for the account's pace or the limit on requests."),
  SESSION_STOPPED: t("The account was stopped."),
  SESSION_NOT_FOUND: t("The account didn't exist."),
  ACCOUNT_SUSPENDED: t("The account was suspended."),
  BOT_PAUSED: t("The bot was paused in this chat."),
  TEXT_TOO_LONG: t("The text is too long."),
  NOT_DELIVERED_BY_WHATSAPP: t("WhatsApp doesn't reliably show buttons and lists."),
  IDEMPOTENCY_KEY_REUSED: t("The idempotency key was already used for another message."),
  MEDIA_UNKNOWN: t("The file is no longer available."),
  MEDIA_GONE: t("The file is no longer available."),
  PHONE_AWAY: t("The account's phone didn't respond."),
  APP_STATE_NOT_READY: t("The account's phone didn't respond."),
  MESSAGE_NOT_FOUND: t("The original message is unknown or was deleted."),
  MESSAGE_DELETED: t("The original message is unknown or was deleted."),
  STORY_NOT_FOUND: t("The original message is unknown or was deleted."),
  EDIT_WINDOW_CLOSED: t("The message was too old to be changed."),
  DELETE_WINDOW_CLOSED: t("The message was too old to be changed."),
  NOT_ADMIN: t("Only an admin of the group or channel can do this."),
  CHANNEL_UNKNOWN: t("This channel doesn't exist."),
  GROUP_CHANGED: t("The group changed in the meantime."),
  STORY_LIMIT: t("The account had reached its daily limit on recipients of statuses."),
  STORY_PRIVACY: t("The status privacy on the phone doesn't allow these recipients."),
  STORY_NO_RECIPIENTS: t("None of the recipients can get the status."),
  WHATSAPP_UNAVAILABLE: t("WhatsApp didn't respond."),
  INVALID_REQUEST: t("The request had a missing or invalid field."),
  BAD_REQUEST: t("The request had a missing or invalid field."),
  ENCODING_UNSUPPORTED: t("The request had a missing or invalid field."),
  BODY_TOO_LARGE: t("The request was too large."),
  REQUEST_TIMEOUT: t("The request or its file took too long to arrive."),
  FORBIDDEN: t("The API key doesn't allow this message."),
  UNAUTHORIZED: t("The API key doesn't allow this message."),
  SESSION_BUSY: t("The server was too busy."),
  SERVER_BUSY: t("The server was too busy."),
  MEDIA_BUSY: t("The server was too busy."),
  INDEXING: t("The server was too busy."),
  OWNER_UNAVAILABLE: t("No node could run the account."),
  NOT_READY: t("No node could run the account."),
  NODE_FULL: t("No node could run the account."),
  TOO_MANY_UNPAIRED: t("No node could run the account."),
  ETCD_REFUSES: t("No node could run the account."),
  STORE_UNAVAILABLE: t("The database was unavailable."),
  STORE_FAILED: t("The database was unavailable."),
  STORE_DAMAGED: t("The database was unavailable."),
  ON_HOLD: t("Sending was on hold after a backup was restored."),
  UPGRADE_INCOMPLETE: t("The message needs an upgrade that isn't complete."),
  ROLLBACK_KEPT: t("The message needs an upgrade that isn't complete."),
  INTERNAL_ERROR: t("The server failed unexpectedly."),
};

/**
 * causeOf explains an error. It uses the node's English text for an unknown code, and where that text names a field or a scope.
 * @param {{code: string, message?: string}} error
 */
export function causeOf({code, message}) {
  if (message && (code === "INVALID_REQUEST" || code === "FORBIDDEN")) return message;
  return causes[code] ?? (message || t("The message couldn't be sent ({code}).", {code}));
}

/**
 * rejectionText explains why a send was just rejected. English keeps the node's text, which has more detail.
 * @param {{code?: string, message: string}} error
 */
export const rejectionText = ({code = "", message}) => language === "en" ? message : causeOf({code, message});

/**
 * The values of waiting_for. An item is held up if it won't leave just by waiting for its turn.
 * @type {Record<string, {text: string, isHeldUp?: boolean}>}
 */
const waits = {
  send_at: {text: t("Not due yet")},
  pace: {text: t("Waiting for its turn")},
  sending_hours: {text: t("Outside the account's sending hours")},
  account: {text: t("The account isn't connected, or is recovering messages"), isHeldUp: true},
  new_chat_limit: {text: t("The daily limit on new chats is reached"), isHeldUp: true},
  restriction: {text: t("WhatsApp is limiting this account"), isHeldUp: true},
  retry: {text: t("Waiting to retry"), isHeldUp: true},
  paused: {text: t("The batch is paused"), isHeldUp: true},
};

/** waitOf describes a value of waiting_for. @param {string | null} reason */
export const waitOf = reason => reason ? waits[reason] ?? {text: reason} : null;
