// An account's messages of the last 30 days.
import {formatCount, formatTime, locale} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Async} from "../lib/ui.js";
import {ChartCard} from "../overview/chart.js";
import {useDays} from "./days.js";
import {DownloadUsage} from "./download.js";

const dayFormat = new Intl.DateTimeFormat(locale, {month: "short", day: "numeric", timeZone: "UTC"});

const series = [
  {name: "sent", label: t("Sent|messages"), tone: "info"},
  {name: "phone", label: t("From the phone"), tone: "neutral"},
  {name: "received", label: t("Received|messages"), tone: "good"},
];

/** @type {import("../overview/chart.js").ChartProps["texts"]} */
const texts = {
  range: t("Last 30 days (UTC)"), unit: t("Day"), table: t("Messages per day"), empty: t("No messages in the last 30 days"),
  summary: ([sent, phone, received]) =>
    t("Messages per day. In total: {sent} sent, {phone} from the phone and {received} received.", {sent, phone, received}),
};

/** @param {TabProps} props */
export default function Usage({me, cliente}) {
  const {loaded, daysOf} = useDays([cliente], 30);
  const countedUntil = loaded.data?.counted_until;
  const minutes = Math.ceil(daysOf(cliente).reduce((sum, day) => sum + day.transcribed, 0) / 60);
  const periods = daysOf(cliente).map(({day, counts}, i) => {
    const label = dayFormat.format(new Date(day));
    return {label, tick: i % 10 === 5 ? label : "", counts};
  });

  return html`
    <div class="toolbar">
      <span class="grow muted">${countedUntil && t("Counted until {time}", {time: formatTime(countedUntil)})}</span>
      <${DownloadUsage} me=${me} />
    </div>
    <${Async} of=${loaded}>${() => html`<${ChartCard} series=${series} periods=${periods} texts=${texts} />`}<//>
    ${minutes > 0 && html`<p id="transcribed" class="muted">${t("Minutes transcribed in 30 days: {n}", {n: formatCount(minutes)})}</p>`}`;
}
