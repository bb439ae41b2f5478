// The column of recent traffic in the list of accounts.
import {formatCount} from "../lib/format.js";
import {useDebounced} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Badge} from "../lib/ui.js";
import {useDays} from "./days.js";

/** An account stands out after this many whole days without a message, which is longer than a weekend. */
const silentDays = 3;

/** @param {number[]} numbers */
const sum = numbers => numbers.reduce((a, b) => a + b, 0);

/**
 * useTrafficColumn returns a table column for the rows that are shown, or false if the key can't read usage.
 * @param {ViewProps["me"]} me @param {{account: import("#api").Account}[]} rows
 */
export function useTrafficColumn(me, rows) {
  const linked = rows.filter(({account}) => !me.isChatLimited && (account.phone ?? account.last_phone));
  const ids = useDebounced(linked.map(row => row.account.cliente_id).join()).split(",").filter(Boolean);
  const {loaded, daysOf} = useDays(ids, 7);

  /** @param {typeof rows[0]} row */
  const cell = ({account: {cliente_id: id}}) =>
    loaded.data && ids.includes(String(id)) ? html`<${Traffic} days=${daysOf(id).map(day => sum(day.counts))} />` : null;
  return !me.isChatLimited && {title: t("Last 7 days"), class: "nowrap", cell};
}

/** @param {{days: number[]}} props */
function Traffic({days}) {
  const highest = Math.max(...days);
  if (!highest) return html`<${Badge} tone="warn">${t("No messages")}<//>`;

  const silence = [...days].reverse().findIndex(n => n > 0) - 1; // today isn't over
  return html`<span class="usage-recent">
    <svg viewBox="0 0 42 18" aria-hidden="true">${days.map((n, i) => {
      const height = n ? 3 + 15 * n / highest : 1;
      return html`<rect class=${n ? "info" : "neutral"} x=${i * 6} y=${18 - height} width="4" height=${height} />`;
    })}</svg>
    ${silence >= silentDays ? html`<${Badge} tone="warn">${t("Silent for {n} days", {n: silence})}<//>` : formatCount(sum(days))}
  </span>`;
}
