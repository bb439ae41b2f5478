// The worker that read.js starts. It tells the format from the content, because exported files often have the wrong extension.
import {Rejection, limits} from "./table.js";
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

/** @param {File | string} source @param {string} locale */
async function read(source, locale) {
  if (new Blob([source]).size > limits.bytes) throw new Rejection("bytes");
  if (typeof source === "string") return [readClipboard(source)];

  const bytes = new Uint8Array(await source.arrayBuffer());
  const content = new TextDecoder("latin1").decode(bytes);
  if (content.includes(encryptedStream)) throw new Rejection("password");
  for (const [format, signature] of Object.entries(unsupported)) {
    if (signature.test(content.slice(0, 200))) throw new Rejection("format", {format});
  }

  return content.startsWith("PK\x03\x04") ? readWorkbook(bytes, locale) : [readCSV(bytes)];
}

onmessage = async ({data: {source, locale}}) => {
  try {
    const sheets = (await read(source, locale)).filter(sheet => sheet.rows.length);
    postMessage(sheets.length ? {sheets} : {reason: "empty"});
  } catch (error) {
    postMessage(error instanceof Rejection ? {reason: error.message, details: error.details} : {reason: "damaged"});
  }
};
