// Reads the cells of an xlsx file as a spreadsheet shows them.
/** @import {Tag} from "./archive.js" */
import {format, getFormatFromId, isDateFormat, isValidFormat} from "../thirdparty/numfmt.js";
import {Archive} from "./archive.js";
import {Rejection, Table, limits} from "./table.js";

/** @typedef {{locale: string, strings: string[], formats: string[], date1904: boolean}} Workbook */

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

/** readWorkbook returns the visible sheets. @param {Uint8Array} bytes @param {string} locale */
export function readWorkbook(bytes, locale) {
  const archive = new Archive(bytes);
  const main = archive.relationships("").find(part => part.type === "officeDocument")?.path ?? "";
  if (main.endsWith(".bin")) throw new Rejection("format", {format: ".xlsb"});
  if (!main.includes("workbook")) throw new Rejection("damaged");

  /** @type {Workbook} */
  const book = {locale, strings: [], formats: [], date1904: false};
  const parts = archive.relationships(main);
  for (const {type, path} of parts) {
    if (type === "sharedStrings") book.strings = readStrings(archive, path);
    if (type === "styles") book.formats = readFormats(archive, path, locale);
  }

  /** @type {Sheet[]} */
  const sheets = [];
  let size = 0;
  archive.walk(main, ({name, attributes}) => {
    if (name === "workbookPr") book.date1904 ||= isTrue(attributes.date1904);
    if (name !== "sheet" || (attributes.state ?? "visible") !== "visible") return;

    const sheet = readSheet(archive, parts.find(part => part.id === attributes.id)?.path ?? "", attributes.name, book);
    sheets.push(sheet);

    // Empty cells and repeated strings take little space in the file, but the page gets a copy of each, and a pointer to it.
    for (const row of sheet.rows) size += row.reduce((sum, cell) => sum + cell.length + 8, 0);
    if (size > limits.unpackedBytes) throw new Rejection("unpacked");
  });
  return sheets;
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

/** readFormats returns the number format of each cell style. @param {Archive} archive @param {string} path @param {string} locale */
function readFormats(archive, path, locale) {
  /** @type {string[]} */
  const formats = [];
  const custom = new Map();
  archive.walk(path, ({parent, attributes: {numFmtId = "0", formatCode}}) => {
    // The locale of a currency, as in [$$-409], doesn't change the decimal mark in a spreadsheet, but it does in numfmt.
    if (parent?.name === "numFmts") custom.set(numFmtId, formatCode.replace(/(\[\$[^\]-]+)-[^\]]*/g, "$1"));
    if (parent?.name === "cellXfs") formats.push(custom.get(numFmtId) ?? getFormatFromId(Number(numFmtId), locale));
  });
  return formats.map(pattern => pattern && isValidFormat(pattern) ? pattern : "General");
}

/**
 * readSheet leaves hidden and filtered rows empty, so that nobody gets a message whom the user can't see in the sheet.
 * @param {Archive} archive @param {string} path @param {string} name @param {Workbook} book
 * @returns {Sheet}
 */
function readSheet(archive, path, name, book) {
  const table = new Table(name);
  const hidden = new Set();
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
    if (tag.name !== "c") return;

    const {r: reference, t: type = "n", s: style = "0"} = tag.attributes;
    const row = Number(tag.parent?.attributes.r ?? lastRow + 1);
    column = reference ? columnOf(reference) : column + 1;

    if (isTrue(tag.parent?.attributes.hidden)) {
      if (cell.value) hidden.add(row);
    } else if (cell.value) {
      table.set(row, column, ...formatCell(cell.value, type, book.formats[Number(style)] ?? "General", book));
    } else if (cell.formula && type === "n") {
      throw new Rejection("formula", {sheet: name, row});
    }
    cell = {value: "", formula: false};
  });
  return {...table.toSheet(), hiddenRows: hidden.size};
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
