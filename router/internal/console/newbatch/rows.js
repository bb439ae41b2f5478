// Lists each row's number, text and status.
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Badge, LoadMore, Segmented, Table} from "../lib/ui.js";

/** @typedef {import("./plan.js").Message} Message */

/** A status without a tone is a problem. @type {Record<string, {label: string, tone?: string, hint?: string}>} */
const statuses = {
  ok: {label: t("Ready|row"), tone: "good"},
  queued: {label: t("Queued|row"), tone: "good"},
  present: {label: t("Already in this batch"), tone: "neutral"},
  sent: {
    label: t("Already got a message"), tone: "neutral", hint: t("Its text may differ. To send this one too, give the batch another name."),
  },
  changed: {label: t("Queued with another text"), hint: t("To send this one too, give the batch another name.")},
  dropped: {label: t("Canceled or failed earlier"), hint: t("To send it again, give the batch another name.")},
  no_number: {label: t("No number|row")},
  invalid: {label: t("Invalid number|row"), hint: t("The cell needs one number with its area code, and no words. Check the country too.")},
  incomplete: {label: t("Incomplete number"), hint: t("The area code or some digits are missing.")},
  rounded: {label: t("Rounded number"), hint: t("The spreadsheet dropped digits. Type the number again as text, or choose an xlsx file.")},
  ambiguous: {label: t("Unclear country"), hint: t("Write the number with + and its country code.")},
  repeated: {label: t("Repeated number"), hint: t("An earlier row has this number.")},
  opted_out: {label: t("Opted out|row")},
  missing: {label: t("Missing value")},
  rejected: {label: t("Rejected|row")},
};

/** isLeftOut reports whether a row gets no message. @param {Message} message */
export const isLeftOut = message => !statuses[message.status]?.tone;

/** @type {import("../lib/table.js").Column<Message>[]} */
const columns = [
  {title: t("Row"), class: "nowrap", cell: ({row}) => html`<span class="narrow-only">${t("Row")} </span>${row}`},
  {title: t("Recipient"), class: "newbatch-number", cell: ({check}) => html`
    <strong>${check.number ?? check.to}</strong>
    ${check.number && check.number !== check.to && html`
      <small>${check.corrected ? t("Corrected from {cell}", {cell: check.to}) : check.to}</small>`}`},
  {title: t("Message"), cell: ({text}) => html`<p class="newbatch-text" dir="auto">${text}</p>`},
  {title: t("Status"), class: "newbatch-status", cell({status, missing, cause}) {
    const {label, tone = "warn", hint = cause} = statuses[status] ?? statuses.invalid;
    return html`<${Badge} tone=${tone}>${label}<//><small>${status === "missing" ? missing.join(", ") : hint}</small>`;
  }},
];

const pageSize = 100;

/** @param {{messages: Message[]}} props */
export function Rows({messages}) {
  const [{filter, limit}, setView] = useState({filter: "", limit: pageSize});
  const leftOut = messages.filter(isLeftOut);
  const shown = filter ? leftOut : messages;

  const options = [{value: "", label: t("All rows"), count: messages.length}, {value: "out", label: t("Left out"), count: leftOut.length}];
  return html`
    <div><${Segmented} label=${t("Status")} value=${filter} options=${options}
      onChange=${(/** @type {string} */ value) => setView({filter: value, limit: pageSize})} /></div>
    <${Table} id="batch-rows" label=${t("Preview|batch")} columns=${columns} rows=${shown.slice(0, limit)}
      rowKey=${(/** @type {Message} */ message) => message.row} />
    <${LoadMore} of=${{hasMore: shown.length > limit, loadMore: () => setView({filter, limit: limit + pageSize})}} />`;
}
