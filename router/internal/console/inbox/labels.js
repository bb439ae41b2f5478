// The words for chats, people, days and kinds of messages.
import {formatClock, formatDate, formatPhone, isSameDay} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {isGroup, phoneOf} from "./addresses.js";
import {plainText} from "./text.js";
import {currentText, isViewOnce, withCurrentCards} from "./timeline.js";

/** @import {Chat, ChatMessage as Message} from "#api" */

/** numberOf returns a person's phone number, or says that it is hidden. @param {string} address @param {string | null} [phone] */
export const numberOf = (address, phone) => formatPhone(phone ?? phoneOf(address)) || t("Hidden number");

/** chatTitle returns a chat's name, or else its number. @param {string} address @param {Chat | null} chat */
export const chatTitle = (address, chat) => chat?.name || (isGroup(address) ? t("Group") : numberOf(address, chat?.phone));

/** senderName returns who wrote a message. @param {Message} m */
export const senderName = m => m.from_me ? t("You") : m.name || numberOf(m.from, m.phone);

/** @param {string} time */
function isYesterday(time) {
  const day = new Date();
  return isSameDay(time, day.setDate(day.getDate() - 1));
}

/** dayLabel returns "Today", "Yesterday" or a date. @param {string} time */
export const dayLabel = time => isSameDay(time, Date.now()) ? t("Today") : isYesterday(time) ? t("Yesterday") : formatDate(time);

/** listTime returns the time of day for today's messages, and the day for older ones. @param {string} time */
export const listTime = time => isSameDay(time, Date.now()) ? formatClock(time) : dayLabel(time);

/** @typedef {{icon: string, label: string}} Kind */

/** @type {Map<string, Kind>} */
const kindsByType = new Map(Object.entries({
  image: {icon: "image", label: t("Photo")},
  sticker: {icon: "image", label: t("Sticker")},
  video: {icon: "video", label: t("Video")},
  audio: {icon: "play", label: t("Audio")},
  voice: {icon: "mic", label: t("Voice message")},
  document: {icon: "file", label: t("Document")},
  invoice: {icon: "file", label: t("Invoice")},
}));

/** @type {[keyof Message, Kind][]} */
const kindsByField = [
  ["location", {icon: "location", label: t("Location")}],
  ["contacts", {icon: "user", label: t("Contact")}],
  ["poll", {icon: "chart", label: t("Poll")}],
  ["choice", {icon: "check-circle", label: t("Selected option")}],
  ["form", {icon: "list", label: t("Form")}],
  ["order", {icon: "list", label: t("Order")}],
  ["product", {icon: "inbox", label: t("Product")}],
  ["payment", {icon: "file", label: t("Payment request")}],
  ["event", {icon: "clock", label: t("Event|calendar")}],
  ["invite", {icon: "users", label: t("Invitation")}],
  ["buttons", {icon: "list", label: t("Business message")}],
];

/** fieldKind returns the kind of content that a field of a message holds. @param {keyof Message} field */
export const fieldKind = field => kindsByField.find(([name]) => name === field)?.[1];

/** @type {Map<string | undefined, Kind>} */
const missedCalls = new Map([
  ["missed_call", {icon: "phone", label: t("Missed voice call")}],
  ["missed_video_call", {icon: "video", label: t("Missed video call")}],
]);

/** missedCall returns the kind of a missed call, or null for a message. @param {Message} m */
export const missedCall = m => missedCalls.get(m.type) ?? null;

/** absence says why a message's content can't be shown, or returns null if it can. @param {Message} m @returns {Kind | null} */
export function absence(m) {
  if (missedCall(m)) return missedCall(m);
  if (m.revoked) return {icon: "ban", label: t("This message was deleted.")};
  if (isViewOnce(m)) return {icon: "phone", label: t("View-once message. Open it on the phone.")};
  if (currentText(m) || m.media || kindsByField.some(([field]) => m[field])) return null;
  if (m.reason) return {icon: "phone", label: t("This message is only available on the phone.")};
  return {icon: "phone", label: m.display_text || t("Unsupported message. Open it on the phone.")};
}

/** kindOfType returns the kind of an outbox item that isn't plain text. @param {string} type */
export function kindOfType(type) {
  const similar = {gif: "video", video_note: "video", album: "image", contact: "contacts"}[type] ?? type;
  return kindsByType.get(similar) ?? kindsByField.find(([field]) => field === similar)?.[1];
}

/** kindOf returns the kind of a message that isn't plain text. @param {Message} m */
export const kindOf = m => kindsByType.get(m.media?.type ?? m.type ?? "") ?? kindsByField.find(([field]) => m[field])?.[1];

/** summary describes a message in one line. @param {Message} m @returns {{icon?: string, text: string}} */
export function summary(m) {
  const absent = absence(m);
  if (absent) return {icon: absent.icon, text: absent.label};
  const kind = kindOf(m);
  const {poll, location, event} = withCurrentCards(m);
  const title = m.media?.filename ?? poll?.name ?? location?.name ?? m.contacts?.[0]?.name ?? m.choice?.title ?? event?.name;
  return {icon: kind?.icon, text: plainText(currentText(m).slice(0, 300)) || title || kind?.label || ""};
}
