// New batch: turns the rows of a spreadsheet into messages. The rows exist only in this view's memory.
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {PageHeader} from "../lib/ui.js";
import {BatchForm} from "./form.js";
import {Preview} from "./preview.js";
import {unfinishedBatches} from "./unfinished.js";

/** @param {TabProps} props */
export default function NewBatch({cliente, account, query}) {
  const [resumed] = useState(() => unfinishedBatches(cliente).find(draft => draft.tag === query.get("complete")));
  const [plan, setPlan] = useState(/** @type {import("./plan.js").Plan | null} */ (null));

  return html`<div class="stack newbatch" id="newbatch">
    <${PageHeader} level=${2} title=${t("New batch")}
      description=${t("Write only to people who know you and expect the message. WhatsApp bans numbers that people report.")} />
    <div hidden=${Boolean(plan)}><${BatchForm} cliente=${cliente} resumed=${resumed} onPlan=${setPlan} /></div>
    ${plan && html`<${Preview} cliente=${cliente} ownNumber=${account?.phone ?? ""} plan=${plan} onBack=${() => setPlan(null)} />`}
  </div>`;
}
