// Translates why a connection was lost, a webhook fails or an input is invalid. Nodes give English texts that join phrases and details.
import {t as translate} from "./i18n.js";

/** t pairs a phrase with a pattern that finds it. It has this name so that the test of the translations sees it. */
export const t = (/** @type {string} */ phrase) =>
  ({phrase, pattern: new RegExp(phrase.replace(/[.()]/g, "\\$&").replace(/\{(\w+)\}/g, "(?<$1>.+?)"))});

/** The phrases must be exactly those of the Go code. A phrase goes before any shorter one that it contains. */
const nodePhrases = [
  t("connection to WhatsApp was lost"),
  t("connect to WhatsApp:"),
  t("the proxy returned"),
  t("the login to WhatsApp timed out"),
  t("WhatsApp did not respond to a keep-alive"),
  t("WhatsApp did not acknowledge a message"),
  t("WhatsApp requested a reconnect"),
  t("WhatsApp ended the stream with code"),
  t("WhatsApp rejected the login"),
  t("WhatsApp rejected this version of WhatsApp Web"),
  t("WhatsApp requires a token that this client does not have (413 or 414)"),
  t("a recipient's request to resend a message failed and is retried after the next login"),
  t("reached the limit of {n} connections in {period}; the next attempt is at {time} UTC"),
  t("another client connected with this account's credentials"),
  t("the gateway that this account was imported from has connected with its credentials"),
  t("stop that gateway permanently, then start the account here"),
  t("this database was recently restored or copied, and another client has connected with the account's credentials"),
  t("so the original is probably still running; start the account here only after stopping the original permanently"),
  t("the account was logged out on request"),
  t("but WhatsApp has not confirmed it; check whether the phone still lists this device"),
  t("WhatsApp allows no new chats until"),
  t("data that WhatsApp sent to this account crashed a node"),
  t("the account is paused for {time}, or until POST /session/restart"),
  t("The account is stopped; call POST /session/start to start it"),
  t("WhatsApp requires the passkey of the account's owner; see GET /passkey for the next step"),
  t("the phone's number is not the account's expected_phone"),
  t("linking was interrupted; start linking again"),

  t("the endpoint returned 410 Gone at"),
  t("the endpoint returned 410 for some accounts"),
  t("the endpoint returned"),
  t("redirects are not followed, so update the webhook's url"),
  t("the request timed out"),
  t("the name {host} does not resolve"),
  t("the DNS lookup timed out"),
  t("the host has no public address"),
  t("not delivered within"),
  t("the call was interrupted because the account moved"),
  t("the node couldn't read the message or its file"),
  t("the webhook's settings can't be read"),
  t("(node:"),

  t("Chatwoot returned"),
  t("check that the token belongs to an administrator of this account_id"),
  t("check that the token belongs to an administrator, and that the account's plan includes the API"),
  t("redirects are not followed, so check the url and its scheme"),
  t("the response doesn't come from Chatwoot's API; check the url"),
  t("waiting to see whether Chatwoot has stored the last message"),
  t("downloading a file from WhatsApp"),
  t("the inbox's webhook URL or secret has changed"),
  t("Agents can't send, because Chatwoot's signatures don't match. If the inbox's secret was reset"),
  t("save the bridge again in the console, or with"),
  t("Otherwise, compare the clocks"),
  t("The API key that set up the bridge has expired"),
  t("The API key that set up the bridge was revoked, or may no longer send for this account"),
  t("save the bridge again with a valid key"),
];

/** The mistakes that a form can't catch before the node does. */
const inputPhrases = [
  t("invalid webhook"),
  t("must start with http:// or https:// and have a host; a port must be between 1 and 65535"),
  t("use a public URL, or start the nodes with"),
  t("the limit of {n} webhooks is reached; delete one before you create another"),
  t("events must name at least one event, or"),
  t("has an invalid name or value"),
  t("is reserved and can't be set"),

  t("invalid setting"),
  t("must be an IANA time zone such as {zone} or {other}, not"),
  t("and sending_hours.to must differ; a whole day is from {start} to"),
  t("sending_hours.days must not be empty; omit it to send on every day"),
  t("cannot be in both opt_out_keywords and opt_in_keywords; case, accents, punctuation and spaces are ignored"),
  t("proxy must be {socks} or {http}, optionally with USER:PASSWORD@ before the host"),
  t("a private proxy requires a key with the operator scope"),

  t("is not a phone number"),
  t("begins with 0 instead of a country code"),
  t("send_at must be at most 90 days ahead"),
];

const systemPhrases = [
  t("connect: connection refused"),
  t("connect: no route to host"),
  t("connect: network is unreachable"),
  t("read: connection reset by peer"),
  t("i/o timeout"),
  t("tls: failed to verify certificate"),
  t("tls: first record does not look like a TLS handshake"),
  t("http: server gave HTTP response to HTTPS client"),
];

/**
 * translateReason translates the phrases that it knows, and keeps the rest. A view with its own reasons.js passes that file's phrases.
 * @param {string | null | undefined} reason
 */
export function translateReason(reason, phrases = [...nodePhrases, ...inputPhrases, ...systemPhrases]) {
  let text = reason ?? "";
  for (const {phrase, pattern} of phrases) {
    const match = pattern.exec(text);
    if (match) text = text.replace(pattern, () => translate(phrase, match.groups));
  }
  return text;
}
