// Says when a batch will leave, and what the user should check first.
import {formatCount, formatDateTime} from "../lib/format.js";
import {useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Facts, Notice} from "../lib/ui.js";
import {hasSameTimes} from "./compare.js";
import {forecast} from "./plan.js";
import {zone} from "./regions.js";

/** @import {Line} from "./compare.js" */

/** @param {Line[]} lines */
const countNewChats = lines => new Set(lines.filter(({check}) => check?.new_chat).map(({check}) => check?.person)).size;

/** @param {{cliente: string, plan: import("./plan.js").Plan, lines: Line[], ownNumber: string}} props */
export function Outlook({cliente, plan, lines, ownNumber}) {
  const {draft, startsAt, keywords} = plan;
  const ready = lines.filter(line => line.selected && line.message);

  // The node's forecast already includes the items that are replaced at the same time of day.
  const added = ready.filter(({replaces, old}) => !(replaces && old && hasSameTimes(old, plan)));
  const newChats = countNewChats(added);
  const endsAt = useLoad(() => forecast(cliente, draft, Math.max(added.length, 1), newChats), [added.length, newChats]).data?.ends_at;

  const isLate = (time = "") => ready.length > 0 && Date.parse(time) > Date.parse(draft.expiresAt);
  const allExpire = isLate(startsAt);

  // A wrong country can give valid numbers of strangers. Two digits tell most countries apart, and the codes 1 and 7 have only one.
  const ownPrefix = `+${ownNumber.match(/[17]|\d\d/)?.[0] ?? ""}`;
  const foreign = ready.filter(({check}) => !check?.number?.startsWith(ownPrefix)).length;
  const elsewhere = new Set(ready.filter(line => line.elsewhere).map(({check}) => check?.person)).size;

  const warnings = [
    !allExpire && isLate(endsAt) && t("The account's limits will probably let some of these messages expire."),
    ...plan.warnings,
    elsewhere && t("People who also have a message queued outside this batch: {count}. To correct a batch, start from its menu.",
      {count: formatCount(elsewhere)}),
    foreign && t("Numbers outside this account's country: {count}. Check that you chose the right country.", {count: formatCount(foreign)}),
  ];

  return html`
    <${Facts} items=${[
      [t("Batch name"), draft.tag],
      [t("Sheet"), plan.sheetName],
      [t("Send to"), draft.filterColumn ? `${draft.filterColumn}: ${draft.filterValue}` : t("All rows")],
      [t("Rows not selected"), plan.otherValues],
      [t("Send at"), `${formatDateTime(draft.sendAt)} (${zone})`],
      [t("Estimated finish"), endsAt && ready.length > 0 && !allExpire ? formatDateTime(endsAt) : "–"],
      [t("Send until"), formatDateTime(draft.expiresAt)],
      [t("New chats|batch"), formatCount(countNewChats(ready))],
      [t("Replies that opt out"), keywords.join(", ") || html`
        <span class="text-warn">${t("None: replying STOP does nothing. Add opt-out keywords in the account's settings.")}</span>`],
    ]} />
    ${allExpire && html`<${Notice} tone="bad" title=${t("All of these messages would expire unsent.")}>
      ${t("With the account's sending hours and its queue, the first could leave at {time}. Change the batch's times or those hours.",
        {time: formatDateTime(startsAt)})}
    <//>`}
    ${warnings.filter(Boolean).map(warning => html`<${Notice} tone="warn">${warning}<//>`)}`;
}
