// Reads spreadsheets. A worker does the parsing, so the page stays responsive and the libraries load only when they are needed.
/** @import {Encodings, Failure, ParsedSheet, Reason, Rejection} from "./table.js" */
import {t} from "../lib/i18n.js";
import {limits} from "./table.js";

export {limits};

/**
 * readFile returns the sheets of an xlsx or CSV file that are neither hidden nor empty. If there is none, or the file can't be read, it
 * throws an error with a translated message, whose cause is a Reason.
 * @param {File} file
 * @param {string} locale decides what an xlsx file leaves to the reader's system, such as short dates, weekdays and decimal marks
 * @param {Encodings} [encodings]
 */
export const readFile = (file, locale, encodings) => read(file, locale, encodings);

/** readPasted is like readFile, for cells that were copied from a spreadsheet. @param {string} text */
export const readPasted = text => read(text, "");

/** @param {File | string} source @param {string} locale @param {Encodings} encodings @returns {Promise<Sheet[]>} */
async function read(source, locale, encodings = {}) {
  const worker = new Worker(new URL("worker.js", import.meta.url), {type: "module"});
  /** @type {{sheets: ParsedSheet[], failure?: Failure}} */
  const {sheets, failure} = await new Promise((resolve, reject) => {
    worker.onmessage = event => resolve(event.data);
    worker.onerror = () => reject(new Error(t("Part of the console couldn't be downloaded.")));
    worker.postMessage({source, locale, encodings});
  }).finally(() => worker.terminate());
  if (failure) throw new Error(describe(failure), {cause: failure.reason});

  return sheets.map(sheet => ({...sheet, problem: sheet.failure && describe(sheet.failure)}));
}

/** @param {Failure} failure */
function describe({reason, details}) {
  const problem = explain(reason, details);
  return details.sheet ? t("Sheet “{sheet}”: {problem}", {sheet: details.sheet, problem}) : problem;
}

/** @param {Reason} reason @param {Rejection["details"]} details */
function explain(reason, {row, format}) {
  return {
    bytes: t("The data is larger than {size} MB. Copy only the rows that you need.", {size: limits.bytes / 1e6}),
    unpacked: t("Unpacked, the file is larger than {size} MB. Paste only the rows that you need.", {size: limits.unpackedBytes / 1e6}),
    rows: t("Row {row} is beyond the limit of {limit} rows. Paste only the rows that you need.", {row, limit: limits.rows}),
    columns: t("Row {row} has more than {limit} columns. Paste only the columns that you need.", {row, limit: limits.columns}),
    empty: t("All cells are empty or hidden."),
    password: t("The file has a password. Save a copy without it, or paste the cells."),
    format: t("The file's format is {format}. Save it as .xlsx or CSV, or paste the cells.", {format}),
    encoding: t("The file isn't text in a known encoding. Save it as .xlsx or CSV UTF-8, or paste the cells."),
    quotes: t("Row {row} has a misplaced or unclosed quotation mark. Correct it, or paste the cells.", {row}),
    formula: t("Row {row} has a formula without a result. Open the file in a spreadsheet program, and save it again.", {row}),
    damaged: t("The file is damaged or isn't a spreadsheet. Save it again as .xlsx or CSV, or paste the cells."),
  }[reason];
}
