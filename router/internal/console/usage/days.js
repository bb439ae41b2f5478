// Loads the usage of recent days. Days are in UTC, like those of the API.
import {useGet} from "../lib/hooks.js";

/** dateOf returns a date such as "2026-01-31". @param {number} ms */
export const dateOf = ms => new Date(ms).toISOString().slice(0, 10);

/**
 * useDays loads the last days of some accounts, including today. daysOf returns an account's days, oldest first. Each has the numbers of
 * messages that were sent, sent from the phone, and received, and the seconds that were transcribed.
 * @param {(string | number)[]} clientes @param {number} length
 */
export function useDays(clientes, length) {
  const days = Array.from({length}, (_, i) => dateOf(Date.now() - (length - 1 - i) * 86_400_000));
  /** @type {import("../lib/hooks.js").Loaded<import("#api").UsageReport>} */
  const loaded = useGet(clientes.length ? "usage" : null, {query: {since: days[0], by: "day", clientes: clientes.join()}, every: 15_000});

  /** @param {string | number} cliente */
  function daysOf(cliente) {
    const rows = loaded.data?.usage.filter(row => row.cliente_id === Number(cliente) && !row.deleted_at);
    return days.map(day => {
      const row = rows?.find(r => r.day === day);
      return {day, counts: row ? [row.sent, row.sent_from_phone, row.received] : [0, 0, 0], transcribed: row?.transcribed_seconds ?? 0};
    });
  }
  return {loaded, daysOf};
}
