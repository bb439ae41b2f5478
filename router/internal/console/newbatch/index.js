// New batch: turns the rows of a spreadsheet into messages. The rows exist only in this view's memory.
import {useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {ErrorState, Loading, PageHeader} from "../lib/ui.js";
import {BatchForm} from "./form.js";
import {scheduleOf} from "./plan.js";
import {Preview} from "./preview.js";
import {unfinishedBatches} from "./unfinished.js";

/** @param {TabProps} props */
export default function NewBatch({cliente, account, query}) {
  const [resumed] = useState(() => unfinishedBatches(cliente).find(draft => draft.tag === query.get("complete")));
  const [plan, setPlan] = useState(/** @type {import("./plan.js").Plan | null} */ (null));

  const name = query.get("correct");
  const corrected = useLoad(async () => name ? scheduleOf(cliente, name) : undefined, [name]);
  if (corrected.error) return html`<${ErrorState} error=${corrected.error} retry=${corrected.reload} />`;
  if (corrected.loading) return html`<${Loading} />`;

  return html`<div class="stack newbatch" id="newbatch">
    <${PageHeader} level=${2} title=${name ? t("Correct the batch {name}", {name}) : t("New batch")}
      description=${t("Write only to people who know you and expect the message. WhatsApp bans numbers that people report.")} />
    <div hidden=${Boolean(plan)}><${BatchForm} cliente=${cliente} resumed=${resumed} corrected=${corrected.data} onPlan=${setPlan} /></div>
    ${plan && html`<${Preview} cliente=${cliente} ownNumber=${account?.phone ?? ""} plan=${plan} onBack=${() => setPlan(null)} />`}
  </div>`;
}
