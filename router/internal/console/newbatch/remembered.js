// Remembers each account's last text, columns and hour until the user signs out. It stores no cells. Columns are stored by position,
// because the row that was taken for their names may be a person's.
import {formatInput} from "../lib/format.js";

/** @typedef {import("./form.js").Draft} Draft */
/** @typedef {Partial<Pick<Draft, "phone" | "name" | "filterColumn">>} Roles The columns that have a purpose. "" means none. */
/** @typedef {{text: string, locale: string, hour: string, daysAhead: number, layout: number, positions: [string, number][]}} Choices */

const storageKey = "session-manager.batch-choices";

/** @returns {Record<string, Choices | undefined>} */
const load = () => JSON.parse(localStorage.getItem(storageKey) ?? "{}");

/** layoutOf returns a checksum, so that positions aren't applied to a sheet with other columns. @param {string[]} columns */
const layoutOf = columns => [...columns.join("\t")].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 999_983, 0);

/** @param {string} cliente @param {Draft} draft @param {Roles} roles @param {string[]} columns */
export function rememberChoices(cliente, {text, locale, sendAt}, roles, columns) {
  const [day, hour = ""] = sendAt.split("T");
  const daysAhead = hour ? (Date.parse(day) - Date.parse(formatInput(Date.now()).slice(0, 10))) / 86_400_000 : 0;
  const positions = Object.entries(roles).map(([role, name]) => [role, columns.indexOf(name)]);

  const choices = {text, locale, hour, daysAhead, layout: layoutOf(columns), positions};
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

export const forgetChoices = () => localStorage.removeItem(storageKey);
