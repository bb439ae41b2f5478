// Reads CSV files and pasted cells.
/** @import {Encodings} from "./table.js" */
import Papa from "../thirdparty/papaparse.js";
import {Rejection, Table} from "./table.js";

/** readCSV reads a text file with any common separator. @param {Uint8Array} bytes @param {Encodings} encodings */
export function readCSV(bytes, encodings) {
  const {content, encoding} = decode(bytes, encodings);
  const text = content.replace(/\r*\n|\r/g, "\n");
  if (text.includes("\0")) throw new Rejection("encoding");

  const hint = /^"?sep=(.)"?\n/i.exec(text); // Excel obeys this line and doesn't show it
  const sheet = hint ? parse(text.slice(hint[0].length), hint[1]) : parse(text, findSeparator(text));
  return {...sheet, encoding};
}

/** readClipboard reads tab-separated cells. @param {string} text */
export function readClipboard(text) {
  // Spreadsheets quote a copied cell if it has several lines, but leave one such as `"Tito" Pérez` as it is, which isn't valid CSV.
  const startsWithQuote = /(?<![^\t\n])(?:("(?:[^"\t]|"")*")(?![^\t\n])|"[^\t\n]*)/g;
  const quoted = text.replace(/\r\n?/g, "\n").replace(startsWithQuote, (cell, valid) => valid ?? `"${cell.replaceAll('"', '""')}"`);
  return parse(quoted, "\t");
}

/** @param {string} text @param {string} delimiter */
function parse(text, delimiter) {
  const table = new Table("");
  let row = 0;
  Papa.parse(text, {delimiter, newline: "\n", step({data, errors}) {
    row++;
    if (errors.length) throw new Rejection("quotes", {row});
    data.forEach((cell, i) => table.set(row, i + 1, cell));
  }});
  return table.toSheet();
}

/**
 * findSeparator returns the separator that splits the most rows into the same number of cells. The comma loses a tie, because it is also
 * a decimal mark. Papa Parse's own guess looks at ten rows only, and expects no title above them.
 * @param {string} text
 */
function findSeparator(text) {
  const sample = text.slice(0, 50_000).replace(/,\d+E\+\d/g, ""); // 5,49116E+12 is one cell
  const separators = ["\t", ";", "|", ","];
  const scores = separators.map(delimiter => {
    const rowsByWidth = new Map();
    Papa.parse(sample, {delimiter, newline: "\n", step({data}) {
      if (data.length > 1) rowsByWidth.set(data.length, (rowsByWidth.get(data.length) ?? 0) + 1);
    }});
    return Math.max(0, ...rowsByWidth.values());
  });
  return separators[scores.indexOf(Math.max(...scores))];
}

// Any bytes are valid Windows-1252, so another encoding only shows in unlikely text.
const signsOfOtherEncoding = [
  /[\x80-\x9f]|[A-Za-z][‚ƒ„†‡ˆ‰‹›ŽŸ¡¢£¤¥Æ][a-z]/, // accents from a Mac or DOS: PŽrez, P‚rez
  /[ÂÃ][\xa0-\xbf]/, // partly UTF-8: PÃ©rez
  /[\xc0-\xff]{4}/, // another alphabet
];

// The other encodings have letters where those signs are, so fewer signs remain.
const signOfDamage = /[\x80-\x9f\ufffd]|[A-Za-z][‚ƒ†‡ˆ‰‹›¢¤][a-z]/;

/**
 * decode reads UTF-8, UTF-16 with a byte order mark, or a Windows encoding, which Excel's plain CSV uses.
 * @param {Uint8Array} bytes @param {Encodings} encodings
 */
function decode(bytes, {usual = "windows-1252", chosen}) {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return {content: new TextDecoder("utf-16le").decode(bytes)};
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return {content: new TextDecoder("utf-16be").decode(bytes)};

  try {
    return {content: new TextDecoder("utf-8", {fatal: true}).decode(bytes)};
  } catch {
    const encoding = chosen || usual;
    const content = new TextDecoder(encoding).decode(bytes);
    const signs = encoding === "windows-1252" ? signsOfOtherEncoding : [signOfDamage];
    if (!chosen && signs.some(sign => sign.test(content))) throw new Rejection("encoding");
    return {content, encoding};
  }
}
