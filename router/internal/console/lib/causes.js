// Why a message waits or wasn't delivered, in the user's language.
import {t} from "./i18n.js";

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
};

/** causeOf explains an error. For a rare code, it has only the node's English text. @param {{code: string, message?: string}} error */
export const causeOf = ({code, message}) => causes[code] ?? (message || t("Error {code}", {code}));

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
