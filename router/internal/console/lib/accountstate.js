// Names, labels and advice for accounts and their states.
import {formatDate, formatDateTime, formatPhone, formatTime, sentence, withoutRoutes} from "./format.js";
import {t} from "./i18n.js";
import {translateReason} from "./reasons.js";

/** @typedef {import("#api").Account} Account */
/** @typedef {"ready" | "busy" | "link" | "trouble" | "stopped"} Kind */

/** The kinds group the states for filters and charts. @type {Record<Kind, {label: string, tone: import("./layout.js").Tone}>} */
export const kinds = {
  ready: {label: t("Connected"), tone: "good"},
  busy: {label: t("Connecting"), tone: "info"},
  link: {label: t("Not linked"), tone: "bad"},
  trouble: {label: t("Failing|accounts"), tone: "bad"},
  stopped: {label: t("Stopped"), tone: "neutral"},
};

const linkAdvice = t("Link a phone to start sending and receiving messages.");

/** Each state has a kind, a label and optional advice. @type {Record<string, [Kind, string, string?]>} */
const states = {
  READY: ["ready", t("Connected")],
  INITIALIZING: ["busy", t("Connecting")],
  RECONNECTING: ["busy", t("Reconnecting")],
  DISCONNECTED_RECOVERABLE: ["busy", t("Connection lost"), t("The account will reconnect automatically.")],
  QR_REQUIRED: ["link", t("Not linked"), linkAdvice],
  AUTH_FAILURE: ["link", t("Linking failed"), linkAdvice],
  DISCONNECTED_LOGOUT: ["link", t("Unlinked"), t("This device was unlinked from the phone or by WhatsApp. Link the phone again.")],
  DISCONNECTED_BANNED: ["trouble", t("Banned"), t("WhatsApp has banned or locked this number. Restart the account to link it again.")],
  ERROR: ["trouble", t("Error"), t("The account couldn't connect and will retry later. Restart it to retry now.")],
  NOT_INITIALIZED: ["stopped", t("Not started"), t("This account isn't running. Start it to connect or to link a phone.")],
};

/** Advice for error codes that are more specific than the state. @type {Record<string, string>} */
const codes = {
  PROXY_FAILED: t("Check the proxy in this account's settings."),
  CLIENT_OUTDATED: t("WhatsApp no longer accepts this client version. Nodes check for a newer one every 10 minutes."),
  TOO_MANY_LOGINS: t("Too many connection attempts. The account will retry automatically."),
  CRASHED: t("Data sent to this account crashed a node, so the account is paused. Other accounts keep running."),
  PAIRING_INTERRUPTED: t("Linking was interrupted by a node or network failure. Link the phone again."),
  WRONG_PHONE: t("A phone with another number was refused. Link the allowed number, or allow any number."),
  STREAM_REPLACED: t("Another program is using this account's credentials. Stop that program."),
  LOGOUT_NOT_CONFIRMED: t("If this device still appears under Linked devices on the phone, remove it there."),
  STORE_OLD_COPY: t("The database is an old copy. An operator must accept it, as described in the backup guide."),
};

export const holdAdvice = t("No account connects and no webhook is called until an operator runs session-manager resume.");

/** The most common reasons, by how they start. @type {[string, string][]} */
const reasons = [
  ["the phone removed this device", t("The phone removed this device")],
  ["402:", t("WhatsApp has banned this number temporarily.")],
  ["403:", t("Check the phone to see why WhatsApp has locked the number.")],
  ["406:", t("Contact WhatsApp support about the ban.")],
];

/** lockEnd returns the end of the lock during which a device was removed, if any. @param {string} reason */
export const lockEnd = reason => /lock on new chats, which lasts until (\S+)/.exec(reason)?.[1];

/** reasonText words a node's reason for people. A rare one stays in English. @param {string} reason */
export function reasonText(reason) {
  const end = lockEnd(reason);
  if (end) return t("This device was removed during WhatsApp's lock on new chats, which lasts until {time}.", {time: formatDateTime(end)});

  const known = reasons.find(([start]) => reason.startsWith(start));
  return known?.[1] ?? sentence(withoutRoutes(translateReason(reason)).replace(/^\d{3}: /, ""));
}

/** @param {string} until */
export const banText = until => t("Banned until {time}", {time: formatTime(until)});

/**
 * stateOf describes an account's connection. The reason is the node's own text.
 * @param {Partial<Omit<Account, "state">> & {state: string}} account
 * @returns {{kind: Kind | "invited", tone: import("./layout.js").Tone, label: string, reason: string, advice: string}}
 */
export function stateOf({state, desired, linked_until: until, banned_until: banEnd, restriction, last_error: error, setup}) {
  if (desired === "stopped") {
    const reason = error?.code === "STREAM_REPLACED" ? reasonText(error.message) : "";
    const deadline = until ? ` ${t("If it stays offline, WhatsApp will unlink it on {day}.", {day: formatDate(until)})}` : "";
    return {kind: "stopped", ...kinds.stopped, reason, advice: t("Start this account to send and receive messages.") + deadline};
  }
  if (error?.code === "ON_HOLD") return {kind: "stopped", ...kinds.stopped, label: t("On hold"), reason: "", advice: holdAdvice};
  if (setup && state === "NOT_INITIALIZED") return {kind: "invited", tone: "info", label: t("Invited"), reason: "", advice: linkAdvice};
  const [kind, label, advice = ""] = states[state] ?? ["trouble", state];
  const {tone} = kinds[kind];
  if (kind === "ready") return {kind, tone, label, reason: "", advice};
  if (state === "DISCONNECTED_BANNED" && !restriction) {
    const wait = t("WhatsApp has banned this number temporarily. The account will reconnect automatically when the ban ends.");
    return {kind, tone, label: banEnd ? banText(banEnd) : label, reason: "", advice: wait};
  }
  if (error && Date.parse(lockEnd(error.message) ?? "") > Date.now()) {
    return {kind, tone, label, reason: reasonText(error.message), advice: t("Linking again won't end the lock, so it is safer to wait.")};
  }
  return {kind, tone, label, reason: reasonText(restriction?.reason ?? error?.message ?? ""), advice: codes[error?.code ?? ""] ?? advice};
}

/** nameOf returns an account's label, or else its WhatsApp name, its number or its ID. @param {Partial<Account>} account */
export const nameOf = account =>
  account.label || account.name || formatPhone(account.phone ?? account.last_phone) || t("Account {n}", {n: account.cliente_id});
