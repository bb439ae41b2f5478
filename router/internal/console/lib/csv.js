// Writes CSV files whose cells a spreadsheet reads as text. The rules are those of the server's exports, in router/api/outbox/csv.go.
import {saveBlob} from "./api.js";

/** saveCSV downloads rows as a file. Excel needs its byte order mark to read UTF-8. @param {string} filename @param {unknown[][]} rows */
export function saveCSV(filename, rows) {
  const separator = (0.5).toLocaleString().includes(",") ? ";" : ","; // Excel expects semicolons where decimals have a comma
  const lines = rows.map(row => `${row.map(cell => quote(asText(String(cell ?? "")))).join(separator)}\r\n`);
  saveBlob(filename, new Blob(["\uFEFF", ...lines], {type: "text/csv;charset=utf-8"}));
}

/** asText puts an apostrophe before a number or a formula, also before a formula that follows a separator. @param {string} text */
function asText(text) {
  const visible = text.replace(/[\s\p{Cf}]/gu, "");
  const isNumeric = /\p{Nd}/u.test(visible) && !/(?![eE])\p{L}/u.test(visible);
  const marked = text.replace(/([,;\t\r\n])([\p{Z}\p{Cf}"]*[-=+@＝＋－＠])/gu, "$1'$2");
  return isNumeric || /^(?:'|"*[-=+@＝＋－＠])/.test(visible) ? `'${marked}` : marked;
}

/** @param {string} cell */
const quote = cell => /[,;\t"\r\n]|^\s|\s$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
