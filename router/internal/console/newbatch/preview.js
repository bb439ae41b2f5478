// Shows what a batch will send, and queues it.
import {messageOf} from "../lib/api.js";
import {rememberCountry} from "../lib/country.js";
import {formatCount, formatDateTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useLayoutEffect, useRef, useState} from "../lib/preact.js";
import {href} from "../lib/route.js";
import {Button, Card, Facts, Notice} from "../lib/ui.js";
import {queue} from "./queue.js";
import {zone} from "./regions.js";
import {isLeftOut, Rows} from "./rows.js";

/** @typedef {import("./plan.js").Plan} Plan */

/** @param {{cliente: string, ownNumber: string, plan: Plan, onBack: () => void}} props */
export function Preview({cliente, ownNumber, plan, onBack}) {
  const [state, setState] = useState(/** @type {"preview" | "queuing" | "interrupted" | "done"} */ ("preview"));
  const [error, setError] = useState("");
  const [done, setDone] = useState(0);
  const [controller] = useState(() => new AbortController());
  const top = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => () => controller.abort(), []);
  useLayoutEffect(() => top.current?.focus(), [state]); // the button that had the focus is gone

  async function start() {
    setState("queuing");
    try {
      rememberCountry(cliente, plan.draft.country);
      await queue(cliente, plan, controller.signal, () => setDone(n => n + 1));
      setState("done");
    } catch (e) {
      setError(messageOf(e));
      setState("interrupted");
    }
  }

  const total = plan.ready.length;
  const countOf = (/** @type {string} */ status) => plan.messages.filter(message => message.status === status).length;
  const present = countOf("present") + countOf("sent");
  const leftOut = plan.messages.filter(isLeftOut).length;
  const progress = t("{done} of {total} finished", {done: formatCount(done), total: formatCount(total)});
  const back = html`<${Button} id="batch-back" onClick=${onBack}>${t("Back to the form")}<//>`;

  function actions() {
    switch (state) {
    case "preview":
      return html`<div class="row">${back}<${Button} id="batch-queue" kind="primary" disabled=${total === 0} onClick=${start}>
        ${t("Queue messages ({count})", {count: formatCount(total)})}
      <//></div>`;
    case "queuing":
      return html`<label>${t("Keep this page open.")} ${progress}<progress max=${total} value=${done} /></label>`;
    case "interrupted":
      return html`<${Notice} tone="bad" role="alert" title=${t("The batch was interrupted.")}
        action=${html`<${Button} id="batch-continue" small onClick=${start}>${t("Queue the rest")}<//>`}>${progress}. ${error}<//>`;
    case "done":
      return html`
        <${Notice} id="batch-done" role="status" tone=${countOf("queued") ? "good" : "warn"}
          title=${t("Messages queued: {count}.", {count: formatCount(countOf("queued"))})}>${t("You can close this page.")}<//>
        <div class="row">${back}<${Button} kind="primary" href=${href("accounts", cliente, "batches")}>${t("Follow the batch")}<//></div>`;
    }
  }

  return html`
    <div id="batch-summary" tabindex="-1" ref=${top}><${Card} title=${state === "preview" ? t("Preview|batch") : t("Progress|batch")}>
      <${Outlook} plan=${plan} ownNumber=${ownNumber} />
      ${leftOut > 0 && html`<${Notice} tone="warn" title=${t("Rows that get no message: {count}.", {count: formatCount(leftOut)})}>
        ${t("The list below says why.")}
      <//>`}
      ${present > 0 && html`<${Notice} title=${t("Already in this batch: {count}.", {count: formatCount(present)})}>
        ${t("Those messages aren't changed or repeated. To write to these people again, give the batch another name.")}
      <//>`}
      ${actions()}
    <//></div>
    ${state !== "queuing" && html`<${Rows} messages=${plan.messages} />`}`;
}

/** @param {{plan: Plan, ownNumber: string}} props */
function Outlook({plan: {draft, ready, writtenBefore, newChats, warnings, sheetName, endsAt, keywords, otherValues}, ownNumber}) {
  // A wrong country can give valid numbers of strangers. Two digits tell most countries apart, and the codes 1 and 7 have only one.
  const ownPrefix = `+${ownNumber.match(/[17]|\d\d/)?.[0] ?? ""}`;
  const foreign = ready.filter(({check}) => !check.number?.startsWith(ownPrefix)).length;

  return html`
    <${Facts} items=${[
      [t("Batch name"), draft.tag],
      [t("Sheet"), sheetName],
      [t("Send to"), draft.filterColumn ? `${draft.filterColumn}: ${draft.filterValue}` : t("All rows")],
      [t("Rows not selected"), otherValues],
      [t("Send at"), `${formatDateTime(draft.sendAt)} (${zone})`],
      [t("Estimated finish"), endsAt && formatDateTime(endsAt)],
      [t("Send until"), formatDateTime(draft.expiresAt)],
      [t("New chats|batch"), formatCount(newChats)],
      [t("Replies that opt out"), keywords.join(", ") || html`
        <span class="text-warn">${t("None: replying STOP does nothing. Add opt-out keywords in the account's settings.")}</span>`],
    ]} />
    ${endsAt && new Date(endsAt) > new Date(draft.expiresAt) && html`
      <${Notice} tone="warn">${t("The account's limits will probably let some of these messages expire.")}<//>`}
    ${warnings.map(warning => html`<${Notice} tone="warn">${warning}<//>`)}
    ${writtenBefore > 0 && html`<${Notice} tone="warn">
      ${t("Numbers that already have a message in this batch: {count}. They get this one too, unless its text is the same.",
        {count: formatCount(writtenBefore)})}
    <//>`}
    ${foreign > 0 && html`<${Notice} tone="warn">
      ${t("Numbers outside this account's country: {count}. Check that you chose the right country.", {count: formatCount(foreign)})}
    <//>`}`;
}
