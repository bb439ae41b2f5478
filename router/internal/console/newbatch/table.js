// Finds the table in a sheet, and fills a text's {Column} fields from its rows.

/**
 * A Row isn't empty, and has its number in the spreadsheet.
 * @typedef {{row: number, cells: string[], exact: string[], details?: (CellDetails | undefined)[], struck?: boolean}} Row
 */
/** @typedef {{columns: string[], rows: Row[], hidden?: string[]}} Table hidden names the columns that the spreadsheet doesn't show. */

/** The column names must be in one of this many rows at the top. */
export const maxHeaderRow = 20;

const phoneName = /phone|\btel|fone|\bcel|m[oó][bv]il|whats/i;
const mobileName = /\bcel|m[oó][bv]il|whats/i;
const personName = /pa[ct]ient|client|customer|alumn|student|pasien|pacjent/i;
const anyName = /\b(name|nombres?|nome?|nama|apellidos?|isim|soyad|nazwisko)\b/i;
const staffName = /doctor|\bdra?\b|m[eé]dic|profes|provider/i;
const date = /^(\d{4}-\d\d-\d\d|\d\d?[-.]\d\d?[-.]\d{4}|\d\d?\/\d\d?(\/\d{2,4})?)(?= |$)/;
const field = /\{([^{}]*)\}/g;

/** A formula's error, such as #N/A, #¡VALOR! or Err:502, or the ### of a column that is too narrow. */
const cellError = /^(#{3,}|#N\/[AD]|#[¡¿]?[\p{Lu}/0]+[!?]|Err:\d+)$/u;

/** @param {string} cell */
export const isPhone = (cell = "") => /^'?[+(]*(\d[\s().-]*){8,15}$/.test(cell.trim()) && !date.test(cell.trim());

/** filled returns the cells that aren't blank. @param {string[]} cells */
export const filled = cells => cells.filter(cell => cell.trim());

/** letterOf returns a column's letter, such as "C" or "AB". @param {number} index @returns {string} */
const letterOf = index => (index < 26 ? "" : letterOf(Math.floor(index / 26) - 1)) + String.fromCharCode(65 + index % 26);

/** guessHeader returns the number of the row with the column names, or 0. A title fills few cells. @param {Sheet} sheet */
export function guessHeader(sheet) {
  const top = sheet.exact.slice(0, maxHeaderRow).map(filled);
  const width = Math.max(...top.map(cells => cells.length));
  const index = top.findIndex(cells => cells.length > width / 2);
  return top[index]?.some(isPhone) ? 0 : index + 1;
}

/** tableOf returns the rows below the header, and a unique name for each column. @param {Sheet} sheet @param {number} header */
export function tableOf(sheet, header) {
  const width = sheet.rows.reduce((most, cells) => Math.max(most, cells.length), 0);
  const names = Array.from({length: width}, (_, i) => sheet.rows[header - 1]?.[i]?.replace(/[\s{}]+/g, " ").trim() || letterOf(i));
  const columns = names.map((name, i) => names.indexOf(name) === names.lastIndexOf(name) ? name : `${name} (${letterOf(i)})`);

  const rows = sheet.rows.map((cells, i) => ({row: i + 1, cells, exact: sheet.exact[i], details: sheet.details?.[i]}));
  const hidden = columns.filter((_, i) => sheet.hiddenColumns?.includes(i));
  return {columns, hidden, rows: rows.slice(header).filter(({cells}) => filled(cells).length > 0)};
}

/** guessPhone returns the phone column's name, or "". Names count most, as ID numbers look like phone numbers. @param {Table} table */
export function guessPhone({columns, rows, hidden = []}) {
  const sample = rows.slice(0, 100);
  const visible = columns.filter(name => !hidden.includes(name));
  const numeric = visible.filter(name => sample.some(row => isPhone(row.exact[columns.indexOf(name)])));
  const named = numeric.find(name => mobileName.test(name)) ?? [...numeric, ...visible].find(name => phoneName.test(name));
  return named ?? (numeric.length === 1 ? numeric[0] : "");
}

/** guessName returns the column with the recipient's name, or "". @param {Table} table */
export function guessName({columns, rows, hidden = []}) {
  const sample = rows.slice(0, 100);
  const possible = columns.filter((name, i) =>
    !hidden.includes(name) && !staffName.test(name) && !phoneName.test(name) && sample.some(row => /^\p{L}[^\d@]+$/u.test(row.cells[i])));
  const named = possible.filter(name => anyName.test(name));
  return named.find(name => personName.test(name)) ?? named.at(0) ?? possible.find(name => personName.test(name)) ?? "";
}

/** cellOf returns a row's cell in the named column. @param {Row} row @param {string[]} columns @param {string} name */
export const cellOf = (row, columns, name) => row.cells[columns.indexOf(name)]?.trim() ?? "";

/** @param {import("./form.js").Draft} draft @param {string} name */
export const usesColumn = (draft, name) => [draft.phone, draft.name, draft.filterColumn].includes(name) || draft.text.includes(`{${name}}`);

/**
 * markStruck marks the rows in which a cell that the batch uses is struck through. A struck note cancels no appointment.
 * @param {Table} table @param {import("./form.js").Draft} draft
 */
export const markStruck = ({columns, rows}, draft) =>
  rows.map(row => ({...row, struck: columns.some((name, i) => row.details?.[i]?.struck && usesColumn(draft, name))}));

/** badField returns the first field that names no column, or a stray brace. @param {string} text @param {string[]} columns */
export function badField(text, columns) {
  const unknown = [...text.matchAll(field)].find(([, name]) => !columns.includes(name));
  return unknown?.[0] ?? text.replace(field, "…").match(/\S*[{}]\S*/)?.[0];
}

/**
 * fill returns a row's text, and the columns that have no usable value. Braces inside a cell stay as they are.
 * @param {string} template @param {Row} row @param {string[]} columns
 */
export function fill(template, row, columns) {
  /** @type {Set<string>} */
  const missing = new Set();
  const text = template.trim().replace(field, (whole, name) => {
    const cell = cellOf(row, columns, name);
    if (!cell || cellError.test(cell)) missing.add(name);
    return cell || whole;
  });
  return {text, missing: [...missing]};
}
