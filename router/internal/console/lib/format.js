// Formats numbers, times and phone numbers in the user's language and time zone.
import {language, t} from "./i18n.js";

/** @typedef {string | number | Date} Moment An RFC 3339 time, milliseconds since the epoch, or a date. */

export const locale =
  navigator.language.toLowerCase().startsWith(language) ? Intl.NumberFormat.supportedLocalesOf(validLocale()) : language;

/** validLocale returns the browser's locale, unless Intl rejects it, as it does with "en-US@posix". */
function validLocale() {
  try {
    return Intl.getCanonicalLocales(navigator.language);
  } catch {
    return language;
  }
}

const number = new Intl.NumberFormat(locale);
const clock = new Intl.DateTimeFormat(locale, {timeStyle: "short", hourCycle: "h23"});
const day = new Intl.DateTimeFormat(locale, {dateStyle: "medium"});
const dayAndClock = new Intl.DateTimeFormat(locale, {dateStyle: "medium", timeStyle: "short", hourCycle: "h23"});
const exact = new Intl.DateTimeFormat(locale, {dateStyle: "medium", timeStyle: "long", hourCycle: "h23"});
const relative = new Intl.RelativeTimeFormat(locale, {style: "short"});

/** formatCount returns a number such as "12,345". @param {number} n */
export const formatCount = n => number.format(n);

/** formatClock returns a time of day such as "14:05". @param {Moment} time */
export const formatClock = time => clock.format(new Date(time));

/** formatDate returns a date such as "Dec 27, 2026". @param {Moment} time */
export const formatDate = time => day.format(new Date(time));

/** formatDateTime returns a date with the time of day. @param {Moment} time */
export const formatDateTime = time => dayAndClock.format(new Date(time));

/** formatExact returns a date and time with seconds and the time zone. @param {Moment} time */
export const formatExact = time => exact.format(new Date(time));

/** formatInput returns a time as the value of a datetime-local input. @param {Moment} time */
export function formatInput(time) {
  const date = new Date(time);
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}

/** isSameDay reports whether two times fall on the same local day. @param {Moment} a @param {Moment} b */
export const isSameDay = (a, b) => new Date(a).toDateString() === new Date(b).toDateString();

/** formatTime returns the time of day, with the date unless it is today. @param {Moment} time */
export const formatTime = time => isSameDay(time, Date.now()) ? formatClock(time) : formatDateTime(time);

/** @type {[Intl.RelativeTimeFormatUnit, number][]} */
const units = [["day", 86400], ["hour", 3600], ["minute", 60], ["second", 1]];

/** unitOf returns the largest unit that fits into a duration, and its length. @param {number} seconds */
const unitOf = seconds => units.find(([, length]) => Math.abs(seconds) >= length) ?? units[3];

/** formatRelative returns a text such as "5 min. ago" or "in 2 days", or the date if it is over 30 days away. @param {Moment} time */
export function formatRelative(time) {
  const seconds = (new Date(time).getTime() - Date.now()) / 1000;
  if (seconds > -60 && seconds < 5) return t("just now");
  if (Math.abs(seconds) > 30 * 86400) return formatDate(time);
  const [unit, length] = unitOf(seconds);
  return relative.format(Math.round(seconds / length), unit);
}

/** formatDuration returns a duration in its largest unit, such as "3 min". @param {number} seconds */
export function formatDuration(seconds) {
  const [unit, length] = unitOf(seconds);
  return new Intl.NumberFormat(locale, {style: "unit", unit, maximumFractionDigits: 1}).format(seconds / length);
}

/** formatBytes returns a size such as "1.5 MB". @param {number} bytes */
export function formatBytes(bytes) {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${number.format(Math.round(bytes / 1000 ** power * 10) / 10)} ${["B", "kB", "MB", "GB", "TB"][power]}`;
}

/** formatPrice accepts any text as the currency, because a message's sender chooses it. @param {number} amount @param {string} currency */
export const formatPrice = (amount, currency) =>
  /^[a-z]{3}$/i.test(currency) ? amount.toLocaleString(locale, {style: "currency", currency}) : `${formatCount(amount)} ${currency}`;

/** formatPhone returns a number or a phone JID as "+5491100000051", and any other address unchanged. @param {string | null} [address] */
export const formatPhone = address => (address ?? "").replace(/^(\d+)(@s\.whatsapp\.net)?$/, "+$1");

/** sentence capitalizes one of the node's messages. @param {string} text */
export const sentence = text => text.replace(/^[a-z]/, first => first.toUpperCase());

/** withoutRoutes replaces a node's advice for programs with what the console's user can do. @param {string} text */
export const withoutRoutes = text => text
  .replace(/call `?POST \/session\/(start|restart)`?( to start it)?/, "$1 the account")
  .replace("until POST /session/restart", "until you restart it");
