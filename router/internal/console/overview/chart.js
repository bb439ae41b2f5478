// The chart of messages over time. The bars are a stretched SVG, and the labels are HTML, so that text keeps its size at any width.
import {formatClock, formatCount} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Card} from "../lib/ui.js";

/**
 * @typedef {{name: string, label: string, tone: string}} Series
 * @typedef {{label: string, tick: string, counts: number[]}} Period It has a count for each series. Its tick on the axis may be empty.
 * @typedef {object} ChartProps
 * @property {Series[]} series There are three. The second is stacked on the first, and the third stands beside them.
 * @property {Period[]} periods
 * @property {{range: string, unit: string, table: string, empty: string, summary: (totals: number[]) => string}} texts
 */

const hourlySeries = [
  {name: "sent", label: t("Sent|messages"), tone: "info"},
  {name: "failed", label: t("Failed|messages"), tone: "bad"},
  {name: "received", label: t("Received|messages"), tone: "good"},
];

/** @type {ChartProps["texts"]} */
const hourlyTexts = {
  range: t("Last 24 hours"), unit: t("Hour"), table: t("Messages per hour"), empty: t("No messages in the last 24 hours"),
  summary: ([sent, failed, received]) =>
    t("Messages per hour. In the last 24 hours, {sent} were sent, {failed} failed and {received} were received.", {sent, failed, received}),
};

// In the SVG's units, a period is 10 wide and the chart is 100 high.
const periodWidth = 10, barWidth = 3.4, height = 100, minBarHeight = 1.2;

/** axisMax returns a round, even number of at least n, so that the middle line has a whole number too. @param {number} n */
function axisMax(n) {
  const unit = 10 ** Math.floor(Math.log10(Math.max(1, n)));
  const steps = unit === 1 ? [2, 4, 6, 8, 10] : [1, 1.2, 1.6, 2, 3, 4, 5, 6, 8, 10];
  return Math.round(unit * (steps.find(step => step * unit >= n) ?? 10));
}

/** @param {{hours: import("#api").HourlyMessages[]}} props */
export function Messages({hours}) {
  const periods = hours.map((h, i) => ({
    label: `${formatClock(h.hour)}–${formatClock(Date.parse(h.hour) + 3600000)}`,
    tick: i % 4 === 2 ? formatClock(h.hour) : "",
    counts: [h.sent, h.failed, h.received],
  }));
  return html`<${ChartCard} series=${hourlySeries} periods=${periods} texts=${hourlyTexts} />`;
}

/** ChartCard shows totals, bars and a table. @param {ChartProps} props */
export function ChartCard({series, periods, texts}) {
  const [pointed, setPointed] = useState(-1);
  const totals = series.map((_, i) => periods.reduce((sum, p) => sum + p.counts[i], 0));
  const figures = periods[pointed]?.counts ?? totals;
  return html`<${Card} id="messages" title=${t("Messages")} description=${periods[pointed]?.label ?? texts.range}>
    <dl class="overview-legend">
      ${series.map((s, i) => html`<div class=${s.tone}>
        <dt class="overview-label">${s.label}</dt><dd id="total-${s.name}" class="overview-figure">${formatCount(figures[i])}</dd>
      </div>`)}
    </dl>
    <${Chart} ...${{series, periods, texts, pointed}} summary=${texts.summary(totals)} onPoint=${setPointed} />
    <details class="overview-table">
      <summary>${t("Show as a table")}</summary>
      <table aria-label=${texts.table}>
        <thead><tr><th scope="col">${texts.unit}</th>${series.map(s => html`<th scope="col">${s.label}</th>`)}</tr></thead>
        <tbody>${[...periods].reverse().map(p => html`<tr>
          <th scope="row">${p.label}</th>${p.counts.map(n => html`<td>${formatCount(n)}</td>`)}
        </tr>`)}</tbody>
      </table>
    </details>
  <//>`;
}

/** @param {ChartProps & {summary: string, pointed: number, onPoint: (i: number) => void}} props */
function Chart({series, periods, texts, summary, pointed, onPoint}) {
  const highest = Math.max(...periods.map(({counts: [lower, upper, beside]}) => Math.max(lower + upper, beside)));
  const max = axisMax(highest), width = periods.length * periodWidth;
  /** sizeOf keeps even a single failure visible. @param {number} n */
  const sizeOf = n => n && Math.max(minBarHeight, n / max * height);
  /** @param {string} tone @param {number} x @param {number} n @param {number} [below] */
  const bar = (tone, x, n, below = 0) => n > 0 &&
    html`<rect class="overview-bar ${tone}" x=${x} y=${height - sizeOf(below) - sizeOf(n)} width=${barWidth} height=${sizeOf(n)} />`;
  return html`<div class="overview-chart">
    <div class="overview-y" aria-hidden="true">${[max, max / 2, 0].map(n => html`<span>${formatCount(n)}</span>`)}</div>
    <svg viewBox="0 0 ${width} ${height}" preserveAspectRatio="none" role="img" aria-label=${summary} onPointerLeave=${() => onPoint(-1)}>
      <path class="overview-grid" d=${[0, height / 2, height].map(y => `M0 ${y}H${width}`).join("")} />
      ${periods.map(({counts: [lower, upper, beside]}, i) => {
        const middle = (i + 0.5) * periodWidth;
        return html`<g onPointerEnter=${() => onPoint(i)}>
          <rect class="overview-hour ${i === pointed ? "pointed" : ""}" x=${i * periodWidth} width=${periodWidth} height=${height} />
          ${bar(series[0].tone, middle - barWidth - 0.2, lower)}
          ${bar(series[1].tone, middle - barWidth - 0.2, upper, lower)}
          ${bar(series[2].tone, middle + 0.2, beside)}
        </g>`;
      })}
    </svg>
    ${highest === 0 && html`<p class="overview-none muted">${texts.empty}</p>`}
    <div class="overview-x" aria-hidden="true">
      ${periods.map(p => html`<span>${p.tick}</span>`)}
    </div>
  </div>`;
}
