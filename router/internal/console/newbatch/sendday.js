// Keeps a batch's times at the same distance from the day of its rows, so that a text that says "tomorrow" stays true.
import {formatInput} from "../lib/format.js";

const dayLength = 86_400_000;

/** leadOf returns the days from a sending time, which is now if empty, to a day. @param {string} sendAt @param {string} day */
export const leadOf = (sendAt, day) => (Date.parse(day) - Date.parse((sendAt || formatInput(Date.now())).slice(0, 10))) / dayLength;

/**
 * timesFor returns the times that are lead days before a day.
 * @param {{sendAt: string, expiresAt: string}} times @param {string} day @param {number} lead
 */
export function timesFor({sendAt, expiresAt}, day, lead) {
  const days = leadOf(sendAt, day) - lead;
  if (!sendAt && days <= 0) return {};

  const shift = (/** @type {string} */ time) => time && new Date(Date.parse(`${time}Z`) + days * dayLength).toISOString().slice(0, 16);
  return {sendAt: shift(sendAt || formatInput(Date.now())), expiresAt: shift(expiresAt)};
}
