// Remembers the form of each batch that isn't completely queued, so that it can be completed after a reload. It stores no rows.

/** @typedef {import("./form.js").Draft} Draft */

const storageKey = "session-manager.unfinished-batches";

/** @returns {{cliente: string, draft: Draft}[]} */
const load = () => JSON.parse(localStorage.getItem(storageKey) ?? "[]");

/** unfinishedBatches returns the forms of an account's unfinished batches. @param {string} cliente */
export const unfinishedBatches = cliente => load().filter(entry => entry.cliente === cliente).map(entry => entry.draft);

/** rememberBatch stores a form without the filter's value, which is a cell. @param {string} cliente @param {Draft} draft */
export function rememberBatch(cliente, draft) {
  forgetBatch(cliente, draft.tag);
  localStorage.setItem(storageKey, JSON.stringify([...load(), {cliente, draft: {...draft, filterValue: ""}}]));
}

/** @param {string} cliente @param {string} tag */
export function forgetBatch(cliente, tag) {
  localStorage.setItem(storageKey, JSON.stringify(load().filter(entry => entry.cliente !== cliente || entry.draft.tag !== tag)));
}

export const forgetAllBatches = () => localStorage.removeItem(storageKey);
