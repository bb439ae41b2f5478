// Labels and advice for account states.
import {language, t} from "./i18n.js";

// Each state has a kind, which selects its color and filter, a label, and optional advice.
const states = {
  READY: ["ready", "Ready"],
  INITIALIZING: ["busy", "Connecting"],
  RECONNECTING: ["busy", "Reconnecting"],
  DISCONNECTED_RECOVERABLE: ["busy", "Connection lost", "It reconnects by itself."],
  QR_REQUIRED: ["link", "To be linked", "Link it to its phone by one of the codes below."],
  AUTH_FAILURE: ["link", "Not linked", "Link it to its phone by one of the codes below."],
  DISCONNECTED_LOGOUT: ["link", "Unlinked", "Its phone or WhatsApp has unlinked it. Link it again."],
  DISCONNECTED_BANNED: ["trouble", "Banned", "WhatsApp has banned or locked it. Restart pairs it again."],
  ERROR: ["trouble", "Rests", "Its attempts failed. It tries again later; Restart tries at once."],
  NOT_INITIALIZED: ["stopped", "Not started", "Nobody has asked for it yet. Start it, or link it to a phone."],
};

// Advice for error codes that are more specific than the state.
const codes = {
  PROXY_FAILED: "Check the proxy in its settings.",
  CLIENT_OUTDATED: "WhatsApp refuses this version. Nodes look for a newer one every 10 minutes.",
  TOO_MANY_LOGINS: "It logs in too often, and waits. It goes on by itself.",
  CRASHED: "Something that WhatsApp sent crashed a node. It rests, and all others go on.",
  PAIRING_INTERRUPTED: "Its node or its connection was lost meanwhile. Link it again.",
  STREAM_REPLACED: "Another program uses the same credentials. Stop that one.",
  LOGOUT_NOT_CONFIRMED: "If the phone still lists the device, unlink it there.",
  STORE_OLD_COPY: "The credential store is an old copy. An operator has to accept it: see the guide on restoring.",
};

export const kinds = ["ready", "busy", "link", "trouble", "stopped"];
export const kindNames = {ready: "Ready", busy: "Connecting", link: "To be linked", trouble: "In trouble", stopped: "Stopped"};

// stateOf returns the kind, label, reason and advice for an account's state.
export function stateOf(a) {
  if (a.desired === "stopped") {
    const day = a.linked_until && new Date(a.linked_until).toLocaleDateString(language);
    const until = day ? ` ${t("WhatsApp unlinks it on {day} if it stays away.", {day})}` : "";
    return {kind: "stopped", name: t("Stopped"), reason: "", advice: t("Somebody has stopped it. Start it to go on.") + until};
  }
  const [kind, name, advice = ""] = states[a.state] ?? ["trouble", a.state];
  const reason = kind === "ready" ? "" : a.restriction?.reason ?? a.last_error?.message ?? "";
  return {kind, name: t(name), reason, advice: t(kind !== "ready" && codes[a.last_error?.code] || advice)};
}

// since returns when an account entered its state, if known.
export const since = a => a.state === "READY" ? a.connected_at : a.restriction?.since ?? a.offline_since ?? null;

// needsPhone reports whether an account is waiting to be linked.
export const needsPhone = a => a.desired !== "stopped" && ["QR_REQUIRED", "AUTH_FAILURE", "DISCONNECTED_LOGOUT"].includes(a.state);
