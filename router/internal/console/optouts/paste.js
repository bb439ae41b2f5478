// The dialog that adds pasted numbers to the opt-out list.
import {request} from "../lib/api.js";
import {CountryField, defaultCountry} from "../lib/country.js";
import {formatCount} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Dialog, Field, Form, toast} from "../lib/ui.js";

const numbersPerRequest = 10_000;

/** @param {{cliente: string, onAdded: () => unknown, onClose: () => void}} props */
export function PasteDialog({cliente, onAdded, onClose}) {
  const [text, setText] = useState("");

  async function submit() {
    const numbers = text.split(/[\n,;\t]/).map(part => part.trim().replace(/^['"]+|"$/g, "")).filter(Boolean);
    /** @type {import("#api").OptOutImportResult[]} */
    let results = [];
    for (let i = 0; i < numbers.length; i += numbersPerRequest) {
      const body = {numbers: numbers.slice(i, i + numbersPerRequest), default_country: defaultCountry()};
      results = results.concat((await request("POST", "opt-outs", {cliente, body}).finally(onAdded)).results);
    }

    const inputs = (/** @type {string} */ result) => results.filter(r => r.result === result).map(r => r.input);
    const summary = t("Added: {added}. Already listed: {listed}.",
      {added: formatCount(inputs("added").length), listed: formatCount(inputs("already_listed").length)});
    if (inputs("invalid").length > 0) {
      setText(inputs("invalid").join("\n"));
      throw new Error(`${summary} ${t("The lines that remain aren't valid numbers. Check their country code, or start them with +.")}`);
    }
    onClose();
    toast(summary);
  }

  return html`<${Dialog} title=${t("Add numbers")} description=${t("People on this list get no messages from this account.")}
    onClose=${onClose}>
    <${Form} submit=${t("Add to the list")} onSubmit=${submit} onCancel=${onClose}>
      <${Field} label=${t("Phone numbers")} hint=${t("One per line. You can paste a column from a spreadsheet.")}>
        <textarea name="numbers" required rows="8" value=${text}
          onInput=${(/** @type {{currentTarget: HTMLTextAreaElement}} */ e) => setText(e.currentTarget.value)}></textarea>
      <//>
      <${CountryField} />
    <//>
  <//>`;
}
