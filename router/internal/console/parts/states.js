// Labels and advice for account states.
import {language, t} from "./i18n.js";

// Each state has a kind, which selects its color and filter, a label, and optional advice.
const states = {
  READY: ["ready", "Ready"],
  INITIALIZING: ["busy", "Connecting"],
  RECONNECTING: ["busy", "Reconnecting"],
  DISCONNECTED_RECOVERABLE: ["busy", "Connection lost", "The account will reconnect automatically."],
  QR_REQUIRED: ["link", "Not linked", "Link a phone to start sending and receiving messages."],
  AUTH_FAILURE: ["link", "Linking failed", "Link a phone to start sending and receiving messages."],
  DISCONNECTED_LOGOUT: ["link", "Unlinked", "This device was unlinked from the phone or by WhatsApp. Link the phone again."],
  DISCONNECTED_BANNED: ["trouble", "Banned", "WhatsApp has banned or locked this number. Restart the account to link it again."],
  ERROR: ["trouble", "Error", "The account couldn't connect and will retry later. Restart it to retry now."],
  NOT_INITIALIZED: ["stopped", "Not started", "This account isn't running. Start it to connect or to link a phone."],
};

// Advice for error codes that are more specific than the state.
const codes = {
  PROXY_FAILED: "Check the proxy in this account's settings.",
  CLIENT_OUTDATED: "WhatsApp no longer accepts this client version. Nodes check for a newer one every 10 minutes.",
  TOO_MANY_LOGINS: "Too many connection attempts. The account will retry automatically.",
  CRASHED: "Data sent to this account crashed a node, so the account is paused. Other accounts keep running.",
  PAIRING_INTERRUPTED: "Linking was interrupted by a node or network failure. Link the phone again.",
  STREAM_REPLACED: "Another program is using this account's credentials. Stop that program.",
  LOGOUT_NOT_CONFIRMED: "If this device still appears under Linked devices on the phone, remove it there.",
  STORE_OLD_COPY: "The database is an old copy. An operator must accept it, as described in the backup guide.",
};

export const kinds = ["ready", "busy", "link", "trouble", "stopped"];
export const kindNames = {ready: "Ready", busy: "Connecting", link: "Not linked", trouble: "Needs attention", stopped: "Stopped"};

// stateOf returns the kind, label, reason and advice for an account's state.
export function stateOf(a) {
  if (a.desired === "stopped") {
    const day = a.linked_until && new Date(a.linked_until).toLocaleDateString(language);
    const until = day ? ` ${t("If it stays offline, WhatsApp will unlink it on {day}.", {day})}` : "";
    return {kind: "stopped", name: t("Stopped"), reason: "", advice: t("Start this account to send and receive messages.") + until};
  }
  const [kind, name, advice = ""] = states[a.state] ?? ["trouble", a.state];
  const reason = kind === "ready" ? "" : a.restriction?.reason ?? a.last_error?.message ?? "";
  return {kind, name: t(name), reason, advice: t(kind !== "ready" && codes[a.last_error?.code] || advice)};
}

// since returns when an account entered its state, if known.
export const since = a => a.state === "READY" ? a.connected_at : a.restriction?.since ?? a.offline_since ?? null;

// needsPhone reports whether an account is waiting to be linked.
export const needsPhone = a => a.desired !== "stopped" && ["QR_REQUIRED", "AUTH_FAILURE", "DISCONNECTED_LOGOUT"].includes(a.state);
