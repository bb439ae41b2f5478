// Remembers each account's last text, columns and hour until the user signs out. It stores no cells. Columns are stored by position,
// because the row that was taken for their names may be a person's.
import {formatInput} from "../lib/format.js";
import {isPhone} from "./table.js";

/** @typedef {import("./form.js").Draft} Draft */
/** @typedef {Partial<Pick<Draft, "phone" | "name" | "filterColumn">>} Roles The columns that have a purpose. "" means none. */
/**
 * @typedef {{text: string, locale: string, hour: string, daysAhead: number, lead?: number, layout: number, positions: [string, number][]}}
 *   Choices lead is the number of days from the sending to the day of the chosen rows.
 */

const storageKey = "session-manager.batch-choices";
const textsKey = "session-manager.batch-texts";
const maxTexts = 100;

/** @returns {Record<string, Choices | undefined>} */
const load = () => JSON.parse(localStorage.getItem(storageKey) ?? "{}");

/** layoutOf returns a checksum, so that positions aren't applied to a sheet with other columns. @param {string[]} columns */
const layoutOf = columns => [...columns.join("\t")].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 999_983, 0);

/** @param {string} cliente @param {Draft} draft @param {Roles} roles @param {string[]} columns @param {number} [lead] */
export function rememberChoices(cliente, {text, locale, sendAt}, roles, columns, lead) {
  const [day, hour = ""] = sendAt.split("T");
  const daysAhead = hour ? (Date.parse(day) - Date.parse(formatInput(Date.now()).slice(0, 10))) / 86_400_000 : 0;
  const positions = Object.entries(roles).map(([role, name]) => [role, columns.indexOf(name)]);

  const choices = {text, locale, hour, daysAhead, lead, layout: layoutOf(columns), positions};
  localStorage.setItem(storageKey, JSON.stringify({...load(), [cliente]: choices}));
}

/**
 * rememberedDraft starts the batch as many days ahead as the last one. An hour that has passed doesn't move to the next day, when a text
 * that says "tomorrow" would be wrong.
 * @param {string} cliente
 */
export function rememberedDraft(cliente) {
  const {text = "", locale = "", hour = "", daysAhead = 0} = load()[cliente] ?? {};
  const day = new Date();
  day.setDate(day.getDate() + daysAhead);
  return {text, locale, sendAt: hour && formatInput(day.getTime()).slice(0, 11) + hour};
}

/** @param {string} cliente @param {import("./table.js").Table} table @returns {Roles} */
export function rememberedRoles(cliente, {columns, hidden = []}) {
  const last = load()[cliente];
  if (last?.layout !== layoutOf(columns)) return {};
  return Object.fromEntries(last.positions.map(([role, i]) => [role, columns[i] ?? ""]).filter(([, name]) => !hidden.includes(name)));
}

/** @param {string} cliente */
export const rememberedLead = cliente => load()[cliente]?.lead;

/** @param {string} cliente */
const countryKey = cliente => `session-manager.country.${cliente}`;

/** @param {string} cliente */
export const rememberedCountry = cliente => localStorage.getItem(countryKey(cliente));

/** @returns {[string, string][]} The texts of the latest batches, newest first. */
const loadTexts = () => JSON.parse(localStorage.getItem(textsKey) ?? "[]");

/** @param {string} cliente @param {Pick<Draft, "tag" | "sendAt">} batch */
const batchKey = (cliente, {tag, sendAt}) => `${cliente} ${sendAt.slice(0, 10)} ${tag}`;

/** rememberQueued stores a batch's country and text. @param {string} cliente @param {Draft} draft @param {string[]} columns */
export function rememberQueued(cliente, draft, columns) {
  localStorage.setItem(countryKey(cliente), draft.country);
  const text = columns.some(isPhone) ? "" : draft.text;
  localStorage.setItem(textsKey, JSON.stringify([[batchKey(cliente, draft), text], ...loadTexts()].slice(0, maxTexts)));
}

/**
 * rememberedText returns a batch's text, or "". It must fit all queued messages, because the batch may have been made from two lists, or
 * corrected in another browser.
 * @param {string} cliente @param {Pick<Draft, "tag" | "sendAt">} batch @param {string[]} messages
 */
export function rememberedText(cliente, batch, messages) {
  const text = loadTexts().find(([key]) => key === batchKey(cliente, batch))?.[1] ?? "";
  const fixedParts = text.split(/\{[^{}]*\}/).map(part => part.trim());
  return messages.every(message => fixedParts.every(part => message.includes(part))) ? text : "";
}

export function forgetChoices() {
  localStorage.removeItem(storageKey);
  localStorage.removeItem(textsKey);
}
