// Shows what a batch will send, and queues it.
import {messageOf} from "../lib/api.js";
import {formatCount} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useLayoutEffect, useMemo, useRef, useState} from "../lib/preact.js";
import {href} from "../lib/route.js";
import {Button, Card, Notice} from "../lib/ui.js";
import {compare} from "./compare.js";
import {Outlook} from "./outlook.js";
import {queue} from "./queue.js";
import {rememberQueued} from "./remembered.js";
import {downloadRows, Rows} from "./rows.js";
import {describe} from "./statuses.js";

/** @import {Choice, Line} from "./compare.js" */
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

  const [choices, setChoices] = useState(/** @type {Record<string, Choice>} */ ({}));
  const lines = useMemo(() => compare(plan, choices), [plan, choices]);
  const selected = useMemo(() => lines.filter(line => line.selected), [lines]);

  /** @param {Line[]} chosen @param {Choice} choice */
  function choose(chosen, choice) {
    setChoices(old => ({...old, ...Object.fromEntries(chosen.map(({key}) => [key, {...old[key], ...choice}]))}));
  }

  async function start() {
    setState("queuing");
    try {
      rememberQueued(cliente, plan.draft, plan.columns);
      await queue(cliente, plan, lines, controller.signal, () => setDone(n => n + 1));
      setState("done");
    } catch (e) {
      setError(messageOf(e));
      setState("interrupted");
    }
  }

  const total = selected.length;
  const countOf = (/** @type {string} */ status) => lines.filter(line => line.status === status).length;
  const progress = t("{done} of {total} finished", {done: formatCount(done), total: formatCount(total)});
  const back = html`<${Button} id="batch-back" onClick=${onBack}>${t("Back to the form")}<//>`;

  function actions() {
    switch (state) {
    case "preview":
      return html`
        ${plan.items.length > 0 && html`<${Changes} selected=${selected} />`}
        <div class="row">${back}<${Button} id="batch-queue" kind="primary" disabled=${total === 0} onClick=${start}>
          ${plan.items.length > 0 ? t("Update the batch") : t("Queue messages ({count})", {count: formatCount(total)})}
        <//></div>`;
    case "queuing":
      return html`<label>${t("Keep this page open.")} ${progress}<progress max=${total} value=${done} /></label>`;
    case "interrupted":
      return html`<${Notice} tone="bad" role="alert" title=${t("The batch was interrupted.")}
        action=${html`<${Button} id="batch-continue" small onClick=${start}>${t("Queue the rest")}<//>`}>${progress}. ${error}<//>`;
    case "done":
      return html`
        <${Notice} id="batch-done" role="status" tone=${selected.every(line => describe(line).tone !== "warn") ? "good" : "warn"}
          title=${t("Messages queued: {count}.", {count: formatCount(countOf("queued") + countOf("replaced"))})}>
          ${countOf("replaced") > 0 && `${t("Earlier messages replaced: {count}.", {count: formatCount(countOf("replaced"))})} `}
          ${countOf("canceled") > 0 && `${t("Messages canceled: {count}.", {count: formatCount(countOf("canceled"))})} `}
          ${t("You can close this page.")}
        <//>
        <div class="row">${back}<${Button} kind="primary" href=${href("accounts", cliente, "batches")}>${t("Follow the batch")}<//></div>`;
    }
  }

  return html`
    <div id="batch-summary" tabindex="-1" ref=${top}><${Card} title=${state === "preview" ? t("Preview|batch") : t("Progress|batch")}>
      ${state === "preview" && html`<${Outlook} cliente=${cliente} plan=${plan} lines=${lines} ownNumber=${ownNumber} />`}
      ${state !== "queuing" && html`<${Exceptions} plan=${plan} lines=${lines} />`}
      ${actions()}
    <//></div>
    ${state !== "queuing" && html`<${Rows} plan=${plan} lines=${lines} choose=${state === "preview" ? choose : undefined} />`}`;
}

/** Changes says what a confirmation will do to an existing batch. @param {{selected: Line[]}} props */
function Changes({selected}) {
  const canceled = selected.filter(line => !line.message).length;
  const replaced = selected.filter(line => line.message && line.replaces).length;
  const added = selected.length - replaced - canceled;

  return html`<${Notice} title=${t("This batch exists. To add: {added}. To replace: {replaced}. To cancel: {canceled}.",
    {added: formatCount(added), replaced: formatCount(replaced), canceled: formatCount(canceled)})}>
    ${t("If this sheet is another list, go back and give it its own batch name.")}
    ${replaced > 0 && ` ${t("Check the earlier texts below. If one is about another appointment, keep it too.")}`}
  <//>`;
}

/** Exceptions warns about the people whose phone won't match the sheet. @param {{plan: Plan, lines: Line[]}} props */
function Exceptions({plan, lines}) {
  const leftOut = lines.filter(line => describe(line).group === "out");

  /** @param {string} status @param {(count: string) => string} text */
  function warn(status, text) {
    const count = lines.filter(line => line.status === status && !line.selected).length;
    return count > 0 && html`<${Notice} tone="warn">${text(formatCount(count))}<//>`;
  }

  return html`
    ${leftOut.length > 0 && html`
      <${Notice} tone="warn" title=${t("Rows that get no message: {count}.", {count: formatCount(leftOut.length)})}
        action=${html`<${Button} small icon="download" onClick=${() => downloadRows(plan, leftOut)}>${t("Download these rows")}<//>`}>
        ${t("The list below says why.")}
      <//>`}
    ${warn("changed", count => t("Changed rows that aren't selected, and keep their earlier message: {count}.", {count}))}
    ${warn("removed", count => t("Queued messages that match no row, and will still be sent: {count}.", {count}))}
    ${warn("outdated", count => t("Rows that changed after their message was sent: {count}.", {count}))}
    ${warn("overtaken", count => t("Messages that left before they could be changed: {count}. Preview again to correct them.", {count}))}`;
}
