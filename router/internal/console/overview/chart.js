// The chart of messages per hour. The bars are a stretched SVG, and the labels are HTML, so that text keeps its size at any width.
import {formatClock, formatCount} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Card} from "../lib/ui.js";

/** @typedef {import("#api").HourlyMessages} Hour */

/** @type {{name: "sent" | "failed" | "received", label: string, tone: string}[]} */
const series = [
  {name: "sent", label: t("Sent|messages"), tone: "info"},
  {name: "failed", label: t("Failed|messages"), tone: "bad"},
  {name: "received", label: t("Received|messages"), tone: "good"},
];

// In the SVG's units, an hour is 10 wide and the chart is 100 high.
const hourWidth = 10, barWidth = 3.4, height = 100, minBarHeight = 1.2;

/** axisMax returns a round, even number of at least n, so that the middle line has a whole number too. @param {number} n */
function axisMax(n) {
  const unit = 10 ** Math.floor(Math.log10(Math.max(1, n)));
  const steps = unit === 1 ? [2, 4, 6, 8, 10] : [1, 1.2, 1.6, 2, 3, 4, 5, 6, 8, 10];
  return Math.round(unit * (steps.find(step => step * unit >= n) ?? 10));
}

/** @param {Hour} h */
const rangeOf = h => `${formatClock(h.hour)}–${formatClock(Date.parse(h.hour) + 3600000)}`;

/** @param {{hours: Hour[]}} props */
export function Messages({hours}) {
  const [pointed, setPointed] = useState(-1);
  const totals = {sent: 0, failed: 0, received: 0};
  for (const h of hours) for (const {name} of series) totals[name] += h[name];
  const figures = hours[pointed] ?? totals;
  const summary = t("Messages per hour. In the last 24 hours, {sent} were sent, {failed} failed and {received} were received.", totals);
  return html`<${Card} id="messages" title=${t("Messages")} description=${hours[pointed] ? rangeOf(hours[pointed]) : t("Last 24 hours")}>
    <dl class="overview-legend">
      ${series.map(s => html`<div class=${s.tone}>
        <dt class="overview-label">${s.label}</dt><dd id="total-${s.name}" class="overview-figure">${formatCount(figures[s.name])}</dd>
      </div>`)}
    </dl>
    <${Chart} hours=${hours} summary=${summary} pointed=${pointed} onPoint=${setPointed} />
    <details class="overview-table">
      <summary>${t("Show as a table")}</summary>
      <table aria-label=${t("Messages per hour")}>
        <thead><tr><th scope="col">${t("Hour")}</th>${series.map(s => html`<th scope="col">${s.label}</th>`)}</tr></thead>
        <tbody>${[...hours].reverse().map(h => html`<tr key=${h.hour}>
          <th scope="row">${rangeOf(h)}</th>${series.map(s => html`<td>${formatCount(h[s.name])}</td>`)}
        </tr>`)}</tbody>
      </table>
    </details>
  <//>`;
}

/** @param {{hours: Hour[], summary: string, pointed: number, onPoint: (i: number) => void}} props */
function Chart({hours, summary, pointed, onPoint}) {
  const highest = Math.max(...hours.map(h => Math.max(h.sent + h.failed, h.received)));
  const max = axisMax(highest), width = hours.length * hourWidth;
  /** sizeOf keeps even a single failure visible. @param {number} n */
  const sizeOf = n => n && Math.max(minBarHeight, n / max * height);
  /** @param {string} tone @param {number} x @param {number} n @param {number} [below] */
  const bar = (tone, x, n, below = 0) => n > 0 &&
    html`<rect class="overview-bar ${tone}" x=${x} y=${height - sizeOf(below) - sizeOf(n)} width=${barWidth} height=${sizeOf(n)} />`;
  return html`<div class="overview-chart">
    <div class="overview-y" aria-hidden="true">${[max, max / 2, 0].map(n => html`<span>${formatCount(n)}</span>`)}</div>
    <svg viewBox="0 0 ${width} ${height}" preserveAspectRatio="none" role="img" aria-label=${summary} onPointerLeave=${() => onPoint(-1)}>
      <path class="overview-grid" d=${[0, height / 2, height].map(y => `M0 ${y}H${width}`).join("")} />
      ${hours.map((h, i) => {
        const middle = (i + 0.5) * hourWidth;
        return html`<g key=${h.hour} onPointerEnter=${() => onPoint(i)}>
          <rect class="overview-hour ${i === pointed ? "pointed" : ""}" x=${i * hourWidth} width=${hourWidth} height=${height} />
          ${bar("info", middle - barWidth - 0.2, h.sent)}
          ${bar("bad", middle - barWidth - 0.2, h.failed, h.sent)}
          ${bar("good", middle + 0.2, h.received)}
        </g>`;
      })}
    </svg>
    ${highest === 0 && html`<p class="overview-none muted">${t("No messages in the last 24 hours")}</p>`}
    <div class="overview-x" aria-hidden="true">
      ${hours.map((h, i) => html`<span>${i % 4 === 2 && formatClock(h.hour)}</span>`)}
    </div>
  </div>`;
}
