// The dialog that adds pasted numbers to the opt-out list.
import {request} from "../lib/api.js";
import {accountCountry, numbersIn, Readings} from "../lib/country.js";
import {formatCount, formatPhone} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {translateReason} from "../lib/reasons.js";
import {Dialog, Field, Form, Notice, toast} from "../lib/ui.js";
import {phrases} from "./reasons.js";

/** @typedef {import("#api").OptOutImportResult} Result */

const numbersPerRequest = 10_000;

/** @param {Result} result */
const readingsIn = result => numbersIn(result.error?.message ?? "");

/** @param {{cliente: string, onAdded: () => unknown, onClose: () => void}} props */
export function PasteDialog({cliente, onAdded, onClose}) {
  const [text, setText] = useState("");
  const [doubtful, setDoubtful] = useState(/** @type {Result[]} */ ([]));
  const [ambiguous, setAmbiguous] = useState(/** @type {Result[]} */ ([]));
  const [listWarning, setListWarning] = useState("");
  const hasWarnings = doubtful.length > 0 || listWarning !== "";

  async function submit() {
    const numbers = text.split(/[\n,;\t]/).map(part => part.trim().replace(/^['"]+|"$/g, "")).filter(Boolean);
    /** @type {Result[]} */
    let results = [];
    let warning = "";
    const country = await accountCountry(cliente);
    for (let i = 0; i < numbers.length; i += numbersPerRequest) {
      const body = {numbers: numbers.slice(i, i + numbersPerRequest), default_country: country};
      const response = await request("POST", "opt-outs", {cliente, body}).finally(onAdded);
      results = results.concat(response.results);
      warning ||= response.warning ?? "";
    }

    const warned = results.filter(r => r.warning);
    const unclear = results.filter(r => readingsIn(r).length === 2);
    setAmbiguous(unclear);
    setDoubtful(warned);
    setListWarning(warning);

    const inputs = (/** @type {string} */ result) => results.filter(r => r.result === result).map(r => r.input);
    const summary = t("Added: {added}. Already listed: {listed}.",
      {added: formatCount(inputs("added").length), listed: formatCount(inputs("already_listed").length)});
    setText(results.filter(r => r.result === "invalid" || r.warning).map(r => r.input).join("\n"));
    if (inputs("invalid").length > unclear.length) {
      throw new Error(`${summary} ${t("The lines that remain aren't valid numbers. Check their country code, or start them with +.")}`);
    }
    if (!warning && warned.length + unclear.length === 0) onClose();
    toast(`${summary} ${results.length <= 3 ? results.map(r => formatPhone(r.phone)).join(" ") : ""}`);
  }

  /** @param {Result} result @param {string} number */
  function choose(result, number) {
    setText(text.split("\n").map(line => line === result.input ? number : line).join("\n"));
    setAmbiguous(ambiguous.filter(other => other !== result));
  }

  return html`<${Dialog} title=${t("Add numbers")} description=${t("People on this list get no messages from this account.")}
    onClose=${onClose}>
    <${Form} submit=${t("Add to the list")} onSubmit=${submit} onCancel=${onClose} dismiss=${hasWarnings ? t("Close") : undefined}>
      ${doubtful.length > 0 && html`<${DoubtfulNumbers} results=${doubtful} />`}
      ${listWarning && html`<${Notice} id="opt-out-list-warning" tone="warn" role="alert" title=${t("Some people may still get messages.")}>
        <p>${translateReason(listWarning, phrases)}</p>
      <//>`}
      <${Field} label=${t("Phone numbers")} hint=${t("One per line. You can paste a column from a spreadsheet.")}>
        <textarea name="numbers" required rows=${hasWarnings ? 3 : 8} value=${text}
          onInput=${(/** @type {{currentTarget: HTMLTextAreaElement}} */ e) => setText(e.currentTarget.value)}></textarea>
      <//>
      ${ambiguous.slice(0, 3).map(r => html`<${Notice} tone="warn" role="alert" title=${`${r.input}: ${t("Which number do you mean?")}`}>
        <${Readings} numbers=${readingsIn(r)} onChoose=${(/** @type {string} */ number) => choose(r, number)} />
      <//>`)}
    <//>
  <//>`;
}

/** DoubtfulNumbers shows the numbers that were stored with a warning. @param {{results: Result[]}} props */
function DoubtfulNumbers({results}) {
  const title = t("Numbers that may protect nobody: {n}", {n: formatCount(results.length)});
  return html`<${Notice} id="opt-out-warnings" tone="warn" role="alert" title=${title}>
    <p>${t("They are on the list. If one is wrong, correct it, and add it again.")}</p>
    <ul class="plain optouts-warnings" tabindex="0" aria-label=${title}>${results.map((r, i) => html`<li key=${i}>
      <strong>${t("{input} is stored as {phone}.", {input: r.input, phone: formatPhone(r.phone) || t("Hidden number")})}</strong>
      <p>${translateReason(r.warning, phrases)}</p>
    </li>`)}</ul>
  <//>`;
}
