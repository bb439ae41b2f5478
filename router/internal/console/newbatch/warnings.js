// Warns about cells that may give a person a wrong reminder, or none.
/** @import {DateColumn} from "./dates.js" */
/** @import {Draft} from "./form.js" */
/** @import {Row, Table} from "./table.js" */
import {t} from "../lib/i18n.js";
import {showsDays} from "./dates.js";
import {cellOf, usesColumn} from "./table.js";

const birthName = /birth|\bborn\b|\bdob\b|\bnac(\b|im)|\bnasc|cumple|anivers|naissance|geburt|lahir|doğum|urodz/i;

/** about returns a warning if there are rows for it. @param {Row[]} rows @param {(list: string) => string} sentence */
function about(rows, sentence) {
  if (!rows.length) return [];

  const numbers = rows.slice(0, 10).map(({row}) => row).join(", ") + (rows.length > 10 ? ", …" : "");
  return [sentence(rows.length === 1 ? t("row {numbers}", {numbers}) : t("rows {numbers}", {numbers}))];
}

/**
 * appointmentColumns tells appointments from births and earlier visits. It returns the columns with a day that is yet to come, or else
 * those whose days are mostly recent, as in an outdated sheet.
 * @param {DateColumn[]} dates @param {string} sendDay
 */
function appointmentColumns(dates, sendDay) {
  const upcoming = dates.filter(({labels}) => [...labels.keys()].some(day => day >= sendDay));
  if (upcoming.length) return upcoming;

  const recent = String(parseInt(sendDay) - 2);
  return dates.filter(({days}) => [...days.values()].filter(day => day >= recent).length >= days.size / 2);
}

/** warningsOf returns the sentences. @param {Table} table @param {Row[]} selected @param {DateColumn[]} dates @param {Draft} draft */
export function warningsOf({columns, rows}, selected, dates, draft) {
  const sendDay = draft.sendAt.slice(0, 10);
  const candidates = dates.filter(({name}) => !birthName.test(name));
  const appointments = appointmentColumns(candidates, sendDay);
  const warnings = [];

  // A text without a date may say "tomorrow" to next week's rows.
  const namesDay = appointments.some(column => draft.text.includes(`{${column.name}}`) && showsDays(column));
  const mixed = appointments.find(({days}) => new Set(selected.flatMap(({row}) => days.get(row) ?? [])).size > 1);
  if (mixed && !namesDay) {
    const {name} = mixed;
    warnings.push(t("The column {name} has several dates, but the text names none. Check that it is right for every row.", {name}));
  }

  // A flaw in the filter's column keeps its row from being selected, so all rows count there.
  const rowsFor = (/** @type {string} */ name) => name === draft.filterColumn ? rows : selected;

  for (const {name, days} of candidates.filter(column => appointments.includes(column) || usesColumn(draft, column.name))) {
    const past = selected.filter(({row}) => (days.get(row) ?? sendDay) < sendDay);
    const undated = rowsFor(name).filter(row => !days.has(row.row) && cellOf(row, columns, draft.phone));
    const empty = undated.filter(row => !cellOf(row, columns, name));
    const invalid = undated.filter(row => cellOf(row, columns, name));
    warnings.push(
      ...about(past, list => t("{name} is before the day of sending: {list}.", {name, list})),
      ...about(invalid, list => t("{name} isn't a valid date: {list}.", {name, list})),
      ...about(empty, list => t("{name} is empty: {list}. If the cells are merged, choose an xlsx file.", {name, list})));
  }

  for (const name of columns.filter(column => usesColumn(draft, column))) {
    const uncalculated = rowsFor(name).filter(row => row.details?.[columns.indexOf(name)]?.uncalculated);
    warnings.push(...about(uncalculated, list =>
      t("{name} is a formula without a result: {list}. Save the file again in a spreadsheet program.", {name, list})));
  }
  return warnings;
}
