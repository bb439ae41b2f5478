// New batch: turns the rows of a spreadsheet into messages. The rows exist only in this view's memory.
import {formatDateTime} from "../lib/format.js";
import {useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Button, Card, ErrorState, Loading, PageHeader} from "../lib/ui.js";
import {BatchForm} from "./form.js";
import {daysOf} from "./plan.js";
import {Preview} from "./preview.js";
import {unfinishedBatches} from "./unfinished.js";

/** @param {TabProps} props */
export default function NewBatch({me, cliente, account, query}) {
  const [resumed] = useState(() => unfinishedBatches(cliente).find(draft => draft.tag === query.get("complete")));
  const [plan, setPlan] = useState(/** @type {import("./plan.js").Plan | null} */ (null));

  const name = query.get("correct");
  const [chosen, choose] = useState(/** @type {Partial<import("./form.js").Draft> | undefined} */ (undefined));
  const {data: days = [], error, loading, reload} = useLoad(async () => name ? daysOf(cliente, name) : [], [name]);
  if (error) return html`<${ErrorState} error=${error} retry=${reload} />`;
  if (loading) return html`<${Loading} />`;

  if (days.length > 1 && !chosen) {
    return html`<${Card} id="batch-days" title=${t("Correct the batch {name}", {name})}
      description=${t("It is sent on several days. Choose the one to correct.")}>
      <div class="row">${days.map(day => html`<${Button} onClick=${() => choose(day)}>${formatDateTime(day.sendAt ?? "")}<//>`)}</div>
    <//>`;
  }

  return html`<div class="stack newbatch" id="newbatch">
    <${PageHeader} level=${2} title=${name ? t("Correct the batch {name}", {name}) : t("New batch")}
      description=${t("Write only to people who know you and expect the message. WhatsApp bans numbers that people report.")} />
    <div hidden=${Boolean(plan)}>
      <${BatchForm} me=${me} cliente=${cliente} resumed=${resumed} corrected=${chosen ?? days[0]} onPlan=${setPlan} />
    </div>
    ${plan && html`<${Preview} cliente=${cliente} ownNumber=${account?.phone ?? ""} plan=${plan} onBack=${() => setPlan(null)} />`}
  </div>`;
}
