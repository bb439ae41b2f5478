// How chats, people and messages are identified. A person has up to two addresses: a phone number and a LID.

/** @import {ChatMessage as Message} from "#api" */
/** @typedef {{chat?: string, phone?: string | null, lid?: string | null}} Addressed A chat, a message or an event's payload. */

const phoneSuffix = "@s.whatsapp.net";

/** @param {string} address */
export const isGroup = address => address.endsWith("@g.us");

/**
 * jidOf returns the JID of an address that may be only a number.
 * @param {string} address
 */
export const jidOf = address => address.includes("@") ? address : address + phoneSuffix;

/**
 * phoneOf returns the number in an address, or null if it has none.
 * @param {string} address
 */
export const phoneOf = address => /^(\d+)@s\.whatsapp\.net$/.exec(jidOf(address))?.[1] ?? null;

/**
 * typedNumber returns the digits of a phone number as people write it, or null if the text isn't one.
 * @param {string} text
 */
export const typedNumber = text =>
  /^(?:\+|00)?([1-9]\d{6,14})$/.exec(text.trim().replace(/^(\+?\d+)\.00?$/, "$1").replace(/\(0\)|[\s().\p{Pd}\p{Cf}]/gu, ""))?.[1] ?? null;

/**
 * personAddresses returns the JIDs of the person that a chat or a message names.
 * @param {Addressed} item
 */
export const personAddresses = ({phone, lid}) => [phone && phone + phoneSuffix, lid].flatMap(address => address || []);

/**
 * chatAddresses returns the JIDs of the chat that an item belongs to.
 * @param {Addressed} item
 */
export const chatAddresses = item => item.chat && isGroup(item.chat) ? [item.chat] : [item.chat ?? [], personAddresses(item)].flat();

/** @param {Message} message */
export const authorOf = message => message.from_me ? "me" : message.lid ?? message.from;

/**
 * messageKey identifies a message. Senders choose the IDs, so an ID alone may be ambiguous.
 * @param {Message} message
 */
export const messageKey = message => `${message.id} ${message.chat} ${authorOf(message)}`;
