// Remembers the form of each batch that isn't completely queued, so that it can be completed after a reload. It stores no rows.

/** @typedef {import("./form.js").Draft} Draft */

const storageKey = "session-manager.unfinished-batches";

/** @returns {{cliente: string, draft: Draft, replacing?: string[]}[]} */
const load = () => JSON.parse(localStorage.getItem(storageKey) ?? "[]");

/** unfinishedBatches returns the forms of an account's unfinished batches. @param {string} cliente */
export const unfinishedBatches = cliente => load().filter(entry => entry.cliente === cliente).map(entry => entry.draft);

/** replacedItems returns the IDs that rememberBatch has stored. @param {string} cliente @param {string} tag */
export const replacedItems = (cliente, tag) => load().find(entry => entry.cliente === cliente && entry.draft.tag === tag)?.replacing ?? [];

/**
 * rememberBatch stores a form without the filter's value, which is a cell.
 * @param {string} cliente @param {Draft} draft
 * @param {string[]} replacing The items that may be canceled without a replacement so far. Others were canceled on purpose.
 */
export function rememberBatch(cliente, draft, replacing) {
  forgetBatch(cliente, draft.tag);
  localStorage.setItem(storageKey, JSON.stringify([...load(), {cliente, draft: {...draft, filterValue: ""}, replacing}]));
}

/** @param {string} cliente @param {string} tag */
export function forgetBatch(cliente, tag) {
  localStorage.setItem(storageKey, JSON.stringify(load().filter(entry => entry.cliente !== cliente || entry.draft.tag !== tag)));
}

export const forgetAllBatches = () => localStorage.removeItem(storageKey);
