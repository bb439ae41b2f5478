// Names the statuses of a preview's lines, and sorts them into groups.
import {t} from "../lib/i18n.js";

export const groups = {
  new: t("New|rows"), changed: t("Changed|rows"), unchanged: t("Unchanged|rows"), removed: t("Removed|rows"), sent: t("Already sent|rows"),
  out: t("Left out"),
};

/** A status without a tone is a problem. @type {Record<string, {label: string, group?: keyof groups, tone?: string, hint?: string}>} */
const statuses = {
  ok: {label: t("Ready|row"), group: "new", tone: "good"},
  queued: {label: t("Queued|row"), group: "new", tone: "good"},
  changed: {label: t("Changed|row"), group: "changed", tone: "info", hint: t("Select the row to replace the earlier message.")},
  replaced: {label: t("Replaced|row"), group: "changed", tone: "good"},
  present: {label: t("Unchanged|row"), group: "unchanged", tone: "neutral"},
  removed: {label: t("Removed|row"), group: "removed", hint: t("It will be sent unless you cancel it.")},
  withdrawn: {label: t("Struck through"), group: "removed", hint: t("It will be sent unless you cancel it.")},
  canceled: {label: t("Canceled|row"), group: "removed", tone: "neutral"},
  sent: {label: t("Already sent|row"), group: "sent", tone: "neutral"},
  outdated: {label: t("Sent with another text"), group: "sent", hint: t("Select the row to send the new text too.")},
  overtaken: {label: t("Sent in the meantime"), group: "sent", hint: t("The earlier message has left, so nothing was changed.")},

  unselected: {label: t("Not selected")},
  struck: {label: t("Struck through")},
  dropped: {label: t("Canceled or failed earlier"), hint: t("Select the row to queue it again.")},
  conflict: {label: t("Changed by someone else"), hint: t("Preview the sheet again to see what is queued.")},
  no_number: {label: t("No number|row")},
  several: {label: t("Several numbers")},
  unlisted: {label: t("Unusual number"), hint: t("Its first digits are unknown in that country. Check that it has its area code.")},
  invalid: {label: t("Invalid number|row"), hint: t("The cell needs a number with its area code. Check the country too.")},
  incomplete: {label: t("Incomplete number"), hint: t("The area code or some digits are missing.")},
  rounded: {label: t("Rounded number"), hint: t("The spreadsheet dropped digits. Type the number again as text, or choose an xlsx file.")},
  ambiguous: {label: t("Unclear country"), hint: t("Write the number with + and its country code.")},
  repeated: {label: t("Repeated number"), hint: t("An earlier row has this number. To send both, allow several messages in the form.")},
  opted_out: {label: t("Opted out|row")},
  missing: {label: t("Missing value")},
  rejected: {label: t("Rejected|row")},
};

/** @param {import("./compare.js").Line} line */
export function describe({status, selected, cause, message}) {
  if (status === "ok" && !selected) status = "unselected";
  if (status === "dropped" && selected) status = "ok";

  const {label, group = "out", tone = "warn", hint = cause} = statuses[status] ?? statuses.invalid;
  if (status === "missing") return {label, group, tone, hint: message?.missing.join(", ")};
  return {label, group, tone, hint: selected ? "" : hint};
}
