// Downloads a month's usage of all the key's accounts.
import {save} from "../lib/api.js";
import {locale, sentence} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Button, Checkbox, Dialog, Field, Form} from "../lib/ui.js";
import {dateOf} from "./days.js";

const monthFormat = new Intl.DateTimeFormat(locale, {month: "long", year: "numeric", timeZone: "UTC"});

/** The 400 days of counts always cover this many months. */
const months = 13;

/** @param {{me: ViewProps["me"]}} props */
export function DownloadUsage({me}) {
  const [isOpen, setOpen] = useState(false);
  return !me.isChatLimited && html`
    <${Button} id="download-usage" icon="download" onClick=${() => setOpen(true)}>${t("Download usage")}<//>
    ${isOpen && html`<${MonthDialog} onClose=${() => setOpen(false)} />`}`;
}

/** @param {{onClose: () => void}} props */
function MonthDialog({onClose}) {
  const [now] = useState(new Date());
  /** @param {number} monthsAgo */
  const startOf = monthsAgo => Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - monthsAgo);

  /** @param {FormData} data */
  async function submit(data) {
    const {month, ...options} = Object.fromEntries(data);
    const since = dateOf(startOf(Number(month)));
    const until = dateOf(startOf(Number(month) - 1));
    await save(`usage-${since.slice(0, 7)}.csv`, "usage", {query: {since, until, format: "csv", ...options}});
    onClose();
  }

  return html`<${Dialog} title=${t("Download usage")} description=${t("The message counts of all your accounts.")} onClose=${onClose}>
    <${Form} submit=${t("Download CSV")} onSubmit=${submit} onCancel=${onClose}>
      <${Field} label=${t("Month (UTC)")}>
        <select name="month">
          ${Array.from({length: months}, (_, i) => html`<option value=${i}>${sentence(monthFormat.format(startOf(i)))}</option>`)}
        </select>
      <//>
      <${Checkbox} name="by" value="day" label=${t("One row for each day")} />
      <${Checkbox} name="separator" value="semicolon" label=${t("Separate with semicolons")} />
    <//>
  <//>`;
}
