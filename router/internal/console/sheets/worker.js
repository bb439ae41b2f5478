// The worker that read.js starts. It tells the format from the content, because exported files often have the wrong extension.
/** @import {Encodings, ParsedSheet} from "./table.js" */
import {Rejection, failureOf, limits} from "./table.js";
import {readCSV, readClipboard} from "./text.js";
import {readWorkbook} from "./xlsx.js";

const unsupported = {
  ".xls": /^ÐÏ.à¡±/,
  ".ods": /^PK.{28}mimetype.*opendocument\.spreadsheet/s,
  ".numbers": /^PK.{28}(Index|Data)\//s,
  "PDF": /^%PDF-/,
  "HTML/XML": /^(ï»¿)?\s*<(\?xml|!doctype|html|meta|table)/i,
};

// An xlsx file with a password has the same container as an .xls file. It holds a stream with this name, in UTF-16.
const encryptedStream = [..."EncryptedPackage"].join("\0");

/** @param {File | string} source @param {string} locale @param {Encodings} encodings @returns {Promise<ParsedSheet[]>} */
async function read(source, locale, encodings) {
  if (new Blob([source]).size > limits.bytes) throw new Rejection("bytes");
  if (typeof source === "string") return [readClipboard(source)];

  const bytes = new Uint8Array(await source.arrayBuffer());
  const content = new TextDecoder("latin1").decode(bytes);
  if (content.includes(encryptedStream)) throw new Rejection("password");
  for (const [format, signature] of Object.entries(unsupported)) {
    if (signature.test(content.slice(0, 200))) throw new Rejection("format", {format});
  }

  return content.startsWith("PK\x03\x04") ? readWorkbook(bytes, locale) : [readCSV(bytes, encodings)];
}

onmessage = async ({data: {source, locale, encodings}}) => {
  try {
    const sheets = (await read(source, locale, encodings)).filter(sheet => sheet.rows.length || sheet.failure);
    if (!sheets.length) throw new Rejection("empty");
    postMessage(sheets.every(sheet => sheet.failure) ? {failure: sheets[0].failure} : {sheets});
  } catch (error) {
    postMessage({failure: failureOf(error)});
  }
};
