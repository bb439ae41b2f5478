// Finds the columns with dates, and the day of each of their cells. Days are written as 2027-01-04.
/** @import {Row, Table} from "./table.js" */
import {dateOrder} from "../sheets/dateorder.js";

/**
 * @typedef {object} DateColumn
 * @property {string} name
 * @property {Map<number, string>} days The day of each row that has a usable one, by row number.
 * @property {Map<string, string>} labels How the sheet first spells each day, without the time.
 */

const dateName = /\b(date|day|fecha|data|d[ií]a|datum|tanggal|tarih)\b/i;
const time = /T?\d\d?:\d\d(:[\d.]+)?(\s*([ap]\.?\s?m\b\.?|h(r?s)?\b\.?|Z|[+-]\d\d:?\d\d))?/gi;
const numeric = /^\D*(\d{1,4})[-/.年] ?(\d\d?)[-/.月] ?(\d{4}|\d\d?)(?!\d|[-/.]\d)/;
const withoutYear = /^\D*(\d\d?)\/(\d\d?)(?![\d/])/;
const dayFirst = /^\D*(?<day>\d\d?) (?<month>[\p{L}\p{M}]+)(?: (?<year>\d{4}|\d\d)\b)?/u;
const monthFirst = /(?:^| )(?<month>[\p{L}\p{M}]+) (?<day>\d\d?)\b(?: (?<year>\d{4}|\d\d)\b)?/u;

/** A date that has lost its format is a number of days, such as 46392. */
const serial = /^[3-6]\d{4}([.,]\d+)?$/;

/** A formula that refers to an empty cell shows this day, or one next to it. */
const dayZero = "1900-01-00";

/** @param {string} cell */
const withoutTime = cell => cell.slice(0, 80).replace(time, "").replace(/^[\s,-]+|[\s,-]+$/g, "");

/** wordsOf turns "4 de Enero, 2027" into "4 enero 2027". @param {string} text */
const wordsOf = text => text.toLowerCase().replace(/(?<=\d)(st|nd|rd|th|er|º)|\s(del?|of)\s/g, " ")
  .match(/\d+|[\p{L}\p{M}]+/gu)?.join(" ") ?? "";

/** monthNumbers maps the names of months to their numbers. A sheet may not be in its country's language. @param {string} locale */
function monthNumbers(locale) {
  const numbers = new Map([["sept", 9], ["setiembre", 9]]);
  for (const language of ["de", "fr", "it", "pt", "es", "en", locale]) {
    for (const month of /** @type {const} */ (["long", "short"])) {
      const format = new Intl.DateTimeFormat(language, {month, day: "numeric", calendar: "gregory"});
      for (let i = 0; i < 12; i++) {
        numbers.set(wordsOf(format.formatToParts(new Date(2000, i, 15)).find(part => part.type === "month")?.value ?? ""), i + 1);
      }
    }
  }
  return numbers;
}

/**
 * dayFrom returns "" if there is no such day. Without a year, it takes the nearest.
 * @param {string | undefined} year @param {number} month @param {number} day
 */
function dayFrom(year, month, day) {
  const now = new Date();
  let fullYear = year ? Number(year) : now.getFullYear() + Math.round((now.getMonth() + 1 - month) / 12);
  if (fullYear < 100) fullYear += 2000 + fullYear > now.getFullYear() + 5 ? 1900 : 2000;
  if (year && day + month === 1) return dayZero;

  const date = new Date(Date.UTC(fullYear, month - 1, day));
  return fullYear >= 1899 && fullYear < 2200 && date.getUTCMonth() === month - 1 ? date.toISOString().slice(0, 10) : "";
}

/** parseDay returns a text's day, or "". @param {string} text @param {string} order @param {Map<string, number>} months */
function parseDay(text, order, months) {
  const [, a, b, c] = numeric.exec(text) ?? withoutYear.exec(text) ?? [];
  if (a) {
    if (a.length > 2 || (order === "ymd" && c?.length <= 2)) return dayFrom(a, Number(b), Number(c));
    return order.includes("md") ? dayFrom(c, Number(a), Number(b)) : dayFrom(c, Number(b), Number(a));
  }

  const words = wordsOf(text);
  for (const pattern of [dayFirst, monthFirst]) {
    const {day, month, year} = pattern.exec(words)?.groups ?? {};
    const number = months.get(month);
    if (number) return dayFrom(year, number, Number(day));
  }
  return "";
}

/** dateColumns returns the visible columns that hold dates. @param {Table} table @param {string} locale @returns {DateColumn[]} */
export function dateColumns({columns, rows, hidden = []}, locale) {
  const months = monthNumbers(locale);
  const orders = [...new Set([dateOrder(locale), "dmy", "mdy"])];

  return columns.flatMap((name, i) => {
    /** @param {Row} row @param {string} order */
    const dayOf = (row, order) => row.details?.[i]?.day ?? parseDay(withoutTime(row.cells[i]), order, months);
    const filled = hidden.includes(name) ? [] : rows.filter(row => row.cells[i]);
    const sample = filled.filter((_, n) => n % Math.ceil(filled.length / 200) === 0);

    // The locale's order applies, unless cells such as 1/13/2027 show that the column has another.
    const counts = orders.map(order => sample.filter(row => dayOf(row, order)).length);
    const count = Math.max(...counts);
    const order = orders[counts.indexOf(count)];

    const serials = sample.filter(row => serial.test(row.cells[i])).length;
    const hasDates = dateName.test(name) ? count + serials > 0 : count > 0 && count + serials >= sample.length / 2;
    if (!hasDates) return [];

    const column = {name, days: new Map(), labels: new Map()};
    for (const row of filled) {
      const day = dayOf(row, order);
      if (day < "1901") continue;
      column.days.set(row.row, day);
      if (!column.labels.has(day)) column.labels.set(day, withoutTime(row.cells[i]));
    }
    return [column];
  });
}

/** showsDays reports whether a reader can tell a column's days apart, which "Monday" or "9:30" may not do. @param {DateColumn} column */
export const showsDays = ({labels}) => new Set([...labels.values()].filter(Boolean)).size === labels.size;

/** dayNames returns one name for all rows of the same day, by row number. @param {DateColumn} [column] */
export function dayNames(column) {
  const labels = column && showsDays(column) ? column.labels : undefined;
  return new Map([...column?.days ?? []].map(([row, day]) => [row, labels?.get(day) ?? day]));
}
