// Arranges a chat's messages for display.
import {isSameDay} from "../lib/format.js";
import {authorOf, messageKey, personAddresses} from "./addresses.js";

/** @import {ChatMessage as Message, OutboxItem as Item, RejectedSend} from "#api" */

/**
 * @typedef {object} Row
 * @property {string} key
 * @property {Message} message
 * @property {boolean} startsDay
 * @property {boolean} startsUnread
 * @property {boolean} startsRun whether the message is the first of several that one person sent in a row
 * @property {Message | undefined} quoted the message that it replies to, if that is loaded
 */

const runGap = 10 * 60_000;

/**
 * timeline returns one row per message, oldest first.
 * @param {Message[]} messages newest first
 * @param {number} unread
 * @returns {Row[]}
 */
export function timeline(messages, unread) {
  const firstUnread = messages.filter(m => !m.from_me)[unread - 1];
  return messages.map((message, i) => {
    const previous = messages[i + 1], time = Date.parse(message.timestamp);
    const startsDay = !previous || !isSameDay(previous.timestamp, time);
    const startsUnread = message === firstUnread;
    const continues = previous && authorOf(previous) === authorOf(message) && time - Date.parse(previous.timestamp) < runGap;
    const quote = message.reply_to;
    const quoted = quote ? messages.findLast(m => m.id === quote.id && (!quote.sender || isFrom(m, quote.sender))) : undefined;
    return {key: messageKey(message), message, startsDay, startsUnread, startsRun: startsDay || startsUnread || !continues, quoted};
  }).reverse();
}

/** @param {Item} item */
export const hasFailed = item => item.state === "failed" || item.state === "expired";

/**
 * placeItems puts the outbox's items and rejected sends between the rows. It leaves out an item whose message has a row. The result has the
 * items before each row, and then those after the last one.
 * @param {Row[]} rows
 * @param {(Item | RejectedSend)[]} items
 */
export function placeItems(rows, items) {
  /** @type {(Item | RejectedSend)[][]} */
  const gaps = [...rows.map(() => []), []];
  const timeOf = (/** @type {Item | RejectedSend} */ item) => "code" in item ? item.timestamp : item.send_at;
  for (const item of items.toSorted((a, b) => timeOf(a).localeCompare(timeOf(b)))) {
    if ("message_id" in item && rows.some(row => row.message.id === item.message_id)) continue;
    const next = "code" in item || hasFailed(item) ? rows.findIndex(row => row.message.timestamp > timeOf(item)) : -1;
    gaps.at(next)?.push(item);
  }
  return gaps;
}

/** @type {(message: Message, sender: string) => boolean} */
const isFrom = (message, sender) => message.from === sender || !message.from_me && personAddresses(message).includes(sender);

/**
 * profileNames returns the latest name of each person who wrote one of the messages, by JID.
 * @param {Message[]} messages newest first
 * @returns {Map<string, string>}
 */
export function profileNames(messages) {
  const names = new Map();
  for (const m of messages.toReversed()) {
    if (!m.from_me && m.name) [m.from, ...personAddresses(m)].forEach(address => names.set(address, m.name));
  }
  return names;
}

/**
 * currentText returns a message's text or caption after edits. A deleted message has none.
 * @param {Message} m
 */
export const currentText = m => m.revoked ? "" : m.edited?.text ?? m.edited?.caption ?? m.text ?? m.caption ?? "";

/** withCurrentCards returns a message with the poll or event of its latest edit. @param {Message} m @returns {Message} */
export const withCurrentCards = m =>
  m.edited?.poll || m.edited?.event ? {...m, poll: m.edited.poll, event: m.edited.event, location: m.edited.location} : m;

/**
 * textBelowCards returns a message's text without what its cards already show. The API repeats a card's title in the text, for
 * clients that read nothing else.
 * @param {Message} m
 */
export function textBelowCards(m) {
  const gap = "\n\n";
  let text = currentText(m);
  for (const shown of [m.event?.name, m.event?.description, m.invite?.name, m.order?.title, m.product?.title]) {
    if (shown && (text + gap).startsWith(shown + gap)) text = text.slice(shown.length + gap.length);
  }
  return text;
}

/** @param {Message} m */
export const isViewOnce = m => Boolean(m.view_once || m.media?.view_once);
