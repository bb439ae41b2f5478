// Reads the cells of an xlsx file as a spreadsheet shows them.
/** @import {Tag} from "./archive.js" */
import {format, getFormatFromId, getLocale, isDateFormat, isValidFormat} from "../thirdparty/numfmt.js";
import {Archive} from "./archive.js";
import {dateOrder} from "./dateorder.js";
import {Rejection, Table, failureOf, limits} from "./table.js";

/** @typedef {{pattern: string, struck?: boolean}} Style */
/** @typedef {{value: string, type: string, style: number, formula: boolean}} Cell */
/** @typedef {{locale: string, strings: string[], styles: Style[], date1904: boolean}} Workbook */

// A date is a number of days since 1900, or since 1904 in workbooks from old Macs.
const daysTo1904 = 1462;
const daysTo1970 = 25569;

/** @param {string} [value] */
const isTrue = value => value === "1" || value === "true";

/** isText reports whether an element holds part of a string, other than its pronunciation. @param {Tag} tag */
const isText = tag => tag.name === "t" && tag.parent?.name !== "rPh";

/** unescapeText resolves escapes such as _x000D_. @param {string} text */
const unescapeText = text => text.replace(/_x([\da-f]{4})_/gi, (_, hex) => String.fromCharCode(parseInt(hex, 16))).replace(/\r\n?/g, "\n");

/** columnOf returns 28 for "AB7". @param {string} reference */
const columnOf = reference => [...reference.replace(/\d+$/, "")].reduce((n, letter) => n * 26 + parseInt(letter, 36) - 9, 0);

/** rowOf returns 7 for "AB7". @param {string} reference */
const rowOf = reference => Number(reference.replace(/^\D+/, ""));

/** readWorkbook returns the visible sheets, each with its cells or its failure. @param {Uint8Array} bytes @param {string} locale */
export function readWorkbook(bytes, locale) {
  const archive = new Archive(bytes);
  const main = archive.relationships("").find(part => part.type === "officeDocument")?.path ?? "";
  if (main.endsWith(".bin")) throw new Rejection("format", {format: ".xlsb"});
  if (!main.includes("workbook")) throw new Rejection("damaged");

  /** @type {Workbook} */
  const book = {locale, strings: [], styles: [], date1904: false};
  const parts = archive.relationships(main);
  for (const {type, path} of parts) {
    if (type === "sharedStrings") book.strings = readStrings(archive, path);
    if (type === "styles") book.styles = readStyles(archive, path, locale);
  }

  /** @type {Tag["attributes"][]} */
  const tabs = [];
  /** @type {number | undefined} */
  let active;
  archive.walk(main, ({name, attributes}) => {
    if (name === "workbookPr") book.date1904 ||= isTrue(attributes.date1904);
    if (name === "workbookView") active ??= Number(attributes.activeTab ?? 0);
    if (name === "sheet") tabs.push(attributes);
  });

  let size = 0;
  return tabs.filter(({state = "visible"}) => state === "visible").map(tab => {
    /** @type {import("./table.js").ParsedSheet} */
    const sheet = {name: tab.name, rows: [], exact: [], isActive: tab === tabs[active ?? 0]};
    try {
      Object.assign(sheet, readSheet(archive, parts.find(part => part.id === tab.id)?.path ?? "", tab.name, book));
    } catch (error) {
      sheet.failure = failureOf(error);
    }

    // Empty cells and repeated strings take little space in the file, but the page gets a copy of each, and a pointer to it.
    for (const row of sheet.rows) size += row.reduce((sum, cell) => sum + cell.length + 8, 0);
    if (size > limits.unpackedBytes) throw new Rejection("unpacked");
    return sheet;
  });
}

/** @param {Archive} archive @param {string} path */
function readStrings(archive, path) {
  /** @type {string[]} */
  const strings = [];
  let text = "";
  archive.walk(path, tag => {
    if (isText(tag)) text += tag.text;
    if (tag.name !== "si") return;
    strings.push(unescapeText(text));
    text = "";
  });
  return strings;
}

/** readStyles returns the styles of cells. @param {Archive} archive @param {string} path @param {string} locale */
function readStyles(archive, path, locale) {
  // numfmt puts the month first in the locales that it doesn't know.
  const known = getLocale(locale);
  const conventions = {...known, format: {...known?.format, dateOrder: {mdy: 0, dmy: 1}[dateOrder(locale)] ?? 2}};

  /** @type {Style[]} */
  const styles = [];
  const custom = new Map();
  const struckFonts = new Set();
  let font = 0;
  archive.walk(path, ({name, parent, attributes: {numFmtId = "0", fontId = "0", val = "1", formatCode}}) => {
    if (name === "strike" && parent?.parent?.name === "fonts" && isTrue(val)) struckFonts.add(font);
    if (parent?.name === "fonts") font++;

    // The locale of a currency, as in [$$-409], doesn't change the decimal mark in a spreadsheet, but it does in numfmt.
    if (parent?.name === "numFmts") custom.set(numFmtId, formatCode.replace(/(\[\$[^\]-]+)-[^\]]*/g, "$1"));
    if (parent?.name !== "cellXfs") return;

    const pattern = custom.get(numFmtId) ?? getFormatFromId(Number(numFmtId), conventions);
    styles.push({pattern: pattern && isValidFormat(pattern) ? pattern : "General", struck: struckFonts.has(Number(fontId))});
  });
  return styles;
}

/**
 * readSheet leaves hidden and filtered rows empty, so that nobody gets a message whom the user can't see in the sheet.
 * @param {Archive} archive @param {string} path @param {string} name @param {Workbook} book
 * @returns {Sheet}
 */
function readSheet(archive, path, name, book) {
  const table = new Table(name);
  const hidden = new Set();
  const hiddenColumns = new Set();
  /** @type {Map<string, Cell>} */
  const cells = new Map(); // also those of hidden rows, where a merged cell may start
  let lastRow = 0; // rows and cells may omit their positions
  let column = 0;
  let cell = {value: "", formula: false};

  archive.walk(path, tag => {
    if (tag.name === "v" || isText(tag)) cell.value += tag.text;
    if (tag.name === "f") cell.formula = true;
    if (tag.name === "row") {
      lastRow = Number(tag.attributes.r ?? lastRow + 1);
      column = 0;
    }
    if (tag.name === "col" && (isTrue(tag.attributes.hidden) || Number(tag.attributes.width) === 0)) {
      for (let i = 0; i < limits.columns; i++) {
        if (i + 1 >= Number(tag.attributes.min) && i < Number(tag.attributes.max)) hiddenColumns.add(i);
      }
    }
    if (tag.name === "mergeCell") fillMerged(table, tag.attributes.ref, cells, book);
    if (tag.name !== "c") return;

    const {r: reference, t: type = "n", s: style = "0"} = tag.attributes;
    const row = Number(tag.parent?.attributes.r ?? lastRow + 1);
    column = reference ? columnOf(reference) : column + 1;

    const complete = {...cell, type, style: Number(style)};
    if (cell.value) cells.set(`${row},${column}`, complete);
    if (!isTrue(tag.parent?.attributes.hidden)) store(table, row, column, complete, book);
    else if (cell.value) hidden.add(row);
    cell = {value: "", formula: false};
  });

  const sheet = table.toSheet();
  const uncalculated = sheet.details?.findIndex(row => row?.some(details => details?.uncalculated)) ?? -1;
  if (!sheet.rows.length && uncalculated >= 0) throw new Rejection("formula", {sheet: name, row: uncalculated + 1});
  return {...sheet, hiddenRows: hidden.size, hiddenColumns: [...hiddenColumns]};
}

/**
 * fillMerged repeats a merged cell in each of its rows that has other cells. It fills only one column, or a title would look like a header.
 * @param {Table} table @param {string} range @param {Map<string, Cell>} cells @param {Workbook} book
 */
function fillMerged(table, range, cells, book) {
  const [first, last = first] = range.split(":");
  const cell = cells.get(`${rowOf(first)},${columnOf(first)}`);
  if (!cell) return;

  const end = Math.min(rowOf(last), limits.rows);
  for (let row = rowOf(first) + 1; row <= end; row++) {
    if (table.hasRow(row)) store(table, row, columnOf(first), cell, book);
  }
}

/** @param {Table} table @param {number} row @param {number} column @param {Cell} cell @param {Workbook} book */
function store(table, row, column, {value, type, style, formula}, book) {
  if (!value) {
    table.describe(row, column, {uncalculated: formula && type === "n"});
    return;
  }

  const {pattern, struck} = book.styles[style] ?? {pattern: "General"};
  table.set(row, column, ...formatCell(value, type, pattern, book));
  table.describe(row, column, {struck, day: dayOf(value, type, pattern, book)});
}

/**
 * dayOf returns the day of a date. Times of day and durations have none.
 * @param {string} value @param {string} type @param {string} pattern @param {Workbook} book
 */
function dayOf(value, type, pattern, {date1904}) {
  if (type !== "d" && !(type === "n" && isDateFormat(pattern))) return undefined;

  const days = type === "d" ? daysOf(value) : Number(value);
  if (days < 366 && !/[dy]/i.test(pattern.replace(/"[^"]*"|\[[^\]]*]|\\./g, ""))) return undefined;
  return format("yyyy-mm-dd", date1904 && type === "n" ? days + daysTo1904 : days, {locale: "en"});
}

/**
 * @param {string} value @param {string} type @param {string} pattern @param {Workbook} book
 * @returns {[shown: string, exact?: string]}
 */
function formatCell(value, type, pattern, {locale, strings, date1904}) {
  if (type === "b") return [format("General", isTrue(value), {locale})];
  if (type === "d") return [format(pattern, daysOf(value), {locale})];
  if (type !== "n") {
    const text = type === "s" ? strings[Number(value)] : unescapeText(value);
    return [pattern.includes("@") ? format(pattern, text, {locale}) : text];
  }

  const number = Number(value);
  if (isDateFormat(pattern)) {
    const isDuration = /\[(h+|m+|s+)]/i.test(pattern);
    return [format(pattern, date1904 && !isDuration ? number + daysTo1904 : number, {locale})];
  }

  const shown = format(pattern, number, {locale});
  if (!Number.isSafeInteger(number)) return [shown];

  // Without a format, Excel shortens a phone number to 5.49116E+12. LibreOffice shows all digits, which suits a message better.
  const digits = String(number);
  if (/^(General|@)$/i.test(pattern)) return [digits];

  // A format such as "+54 "0 or 000-0000 adds to the phone number, so its result is kept.
  const hidesOrGroups = /[0#][.,][0#]/.test(pattern) || !shown.replace(/\D/g, "").endsWith(digits);
  return [shown, hidesOrGroups ? digits : shown];
}

/** daysOf converts an ISO 8601 date, time or both, which strict xlsx files have instead of a number. @param {string} iso */
function daysOf(iso) {
  const date = /\d{4}-\d\d-\d\d/.exec(iso)?.[0] ?? "1899-12-30";
  const time = /\d\d:[\d:.]+/.exec(iso)?.[0] ?? "00:00";
  return Date.parse(`${date}T${time}Z`) / 86_400_000 + daysTo1970;
}
