// The form's larger controls.
import {formatBytes, formatCount} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useRef} from "../lib/preact.js";
import {Button, Field} from "../lib/ui.js";
import {limits} from "../sheets/read.js";
import {fill} from "./table.js";

/** @typedef {{currentTarget: HTMLInputElement}} Edit */

/**
 * Select offers [value, label] pairs. Unless one of them has the current value, the user must choose.
 * @param {{label: string, hint?: string, value: string | number, options: (string | number)[][], onChange: (value: string) => void}} props
 */
export function Select({label, hint, value, options, onChange, ...rest}) {
  const isChosen = options.some(([other]) => other === value);
  return html`<${Field} label=${label} hint=${hint}>
    <select required=${!isChosen} value=${isChosen ? value : ""} onChange=${(/** @type {Edit} */ e) => onChange(e.currentTarget.value)}
      ...${rest}>
      ${!isChosen && html`<option value="" disabled>${t("Choose…")}</option>`}
      ${options.map(([key, text]) => html`<option key=${key} value=${key}>${text}</option>`)}
    </select>
  <//>`;
}

/** Source takes a file or pasted cells. @param {{onChange: (source: File | string) => void}} props */
export function Source({onChange}) {
  /** paste keeps the cells out of the box, which would be slow with thousands of lines. @param {ClipboardEvent} event */
  function paste(event) {
    event.preventDefault();
    onChange(event.clipboardData?.getData("text/plain") ?? "");
  }

  /** @param {Edit} event */
  function choose({currentTarget: input}) {
    onChange(input.files?.[0] ?? "");
    input.value = ""; // so that the same file can be chosen again once it is corrected
  }

  const hint = t("xlsx or CSV, up to {size} and {rows} rows.", {size: formatBytes(limits.bytes), rows: formatCount(limits.rows)});
  return html`<div class="columns">
    <${Field} label=${t("Paste cells")} hint=${t("Copy them in your spreadsheet, with the column names.")}>
      <textarea id="batch-paste" rows="2" onPaste=${paste} onChange=${(/** @type {Edit} */ e) => onChange(e.currentTarget.value)} />
    <//>
    <${Field} label=${t("Or choose a file")} hint=${hint}>
      <input id="batch-file" type="file" accept=".xlsx,.csv,.tsv,.txt" onChange=${choose} />
    <//>
  </div>`;
}

/**
 * Template edits the text, and shows it for one row.
 * @param {{text: string, columns: string[], example?: import("./table.js").Row, onChange: (text: string) => void}} props
 */
export function Template({text, columns, example, onChange}) {
  const box = useRef(/** @type {HTMLTextAreaElement | null} */ (null));

  /** @param {string} name */
  function insert(name) {
    if (!box.current) return;
    box.current.setRangeText(`{${name}}`, box.current.selectionStart, box.current.selectionEnd, "end");
    box.current.focus();
    onChange(box.current.value);
  }

  return html`
    <${Field} label=${t("Text|batch")}>
      <textarea id="batch-text" ref=${box} required rows="4" dir="auto" value=${text}
        onInput=${(/** @type {Edit} */ e) => onChange(e.currentTarget.value)} />
    <//>
    <div class="row newbatch-fields">
      <span class="muted">${t("Insert a column:")}</span>
      ${columns.map(name => html`<${Button} small onClick=${() => insert(name)}><span class="truncate">${name}</span><//>`)}
    </div>
    ${text && example && html`<div class="newbatch-example">
      <small>${t("Row {row}", {row: example.row})}</small>
      <p class="newbatch-text" dir="auto">${fill(text, example, columns).text}</p>
    </div>`}`;
}
