// The countries and regional formats that the form offers. Their names come from the browser.
import {accountCountry} from "../lib/country.js";
import {language, t} from "../lib/i18n.js";
import {rememberedCountry} from "./remembered.js";

export const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone;

/** The browser's language and region, such as "es-AR". */
export const browserLocale = navigator.language.replace(/@.*/, "");

const regionNames = new Intl.DisplayNames(language, {type: "region", fallback: "none"});
const localeNames = new Intl.DisplayNames(language, {type: "language", languageDisplay: "standard"});

/** @param {string[]} codes @param {Intl.DisplayNames} names */
const optionsOf = (codes, names) => codes.map(code => [code, names.of(code) ?? code]).sort((a, b) => a[1].localeCompare(b[1], language));

// Browsers can't list their regions, and also name former countries, unions and places without phone numbers of their own.
const letters = [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ"];
const withoutNumbers = /AQ|BV|CP|CQ|DG|EA|EU|EZ|GS|HM|IC|PN|QO|TF|UM|UN|XA|XB|ZZ/;
const codes = letters.flatMap(first => letters.map(second => first + second))
  .filter(code => regionNames.of(code) && !withoutNumbers.test(code) && new Intl.Locale(`und-${code}`).region === code);

export const countries = optionsOf(codes, regionNames);

const localeCodes = [...new Set([
  browserLocale, "de-DE", "en-GB", "en-IN", "en-US", "es-AR", "es-CL", "es-CO", "es-ES", "es-MX", "fr-FR", "it-IT", "pt-BR", "pt-PT",
])];

/** localesWith returns the common formats and the given ones. @param {string[]} others */
export const localesWith = (...others) => optionsOf([...new Set([...localeCodes, ...others])], localeNames);

/**
 * guessCountry returns the code of the likeliest country of an account's recipients, or "". The time zone goes before the language, which
 * is often en-US anywhere.
 * @param {string} cliente
 */
export async function guessCountry(cliente) {
  const own = await accountCountry(cliente);
  const local = codes.find(code => /** @type {any} */ (new Intl.Locale(`und-${code}`)).getTimeZones?.()?.includes(zone));
  return [rememberedCountry(cliente), own, local, new Intl.Locale(browserLocale).region].find(code => code && codes.includes(code)) ?? "";
}

/** guessLocale returns a format that a country's people read correctly. To most, the US's 1/6 is in June. @param {string} country */
export function guessLocale(country) {
  if (!country) return browserLocale;

  const spoken = new Intl.Locale(`und-${country}`).maximize().language;
  const listed = localeCodes.find(code => code !== browserLocale && code.endsWith(`-${country}`));
  const [own] = Intl.DateTimeFormat.supportedLocalesOf(listed ?? `${spoken}-${country}`);

  // For a language or a kind of English that it lacks, Intl falls back to the US's order.
  return own && new Intl.DateTimeFormat(own).resolvedOptions().locale !== "en" ? own : "en-GB";
}

/** The encodings of Excel's plain CSV, each with the scripts or languages that use it. The first match counts. */
const codePages = [
  {code: "windows-1251", label: t("Cyrillic"), users: /Cyrl/},
  {code: "windows-1256", label: t("Arabic"), users: /Arab/},
  {code: "windows-1257", label: t("Baltic"), users: /^(et|lt|lv)-/},
  {code: "windows-1250", label: t("Central European"), users: /^(bs|cs|hr|hu|pl|ro|sk|sl|sq|sr|tk)-/},
  {code: "windows-1253", label: t("Greek"), users: /Grek/},
  {code: "windows-1255", label: t("Hebrew"), users: /Hebr/},
  {code: "shift_jis", label: t("Japanese"), users: /Jpan/},
  {code: "euc-kr", label: t("Korean"), users: /Kore/},
  {code: "gbk", label: t("Simplified Chinese"), users: /Hans/},
  {code: "windows-874", label: t("Thai"), users: /Thai/},
  {code: "big5", label: t("Traditional Chinese"), users: /Hant/},
  {code: "windows-1254", label: t("Turkish"), users: /^(az|tr|uz)-/},
  {code: "windows-1258", label: t("Vietnamese"), users: /^vi-/},
  {code: "windows-1252", label: t("Western European"), users: /./},
  {code: "macintosh", label: t("Western European")},
];

export const encodings = codePages.map(({code, label}) => [code, `${label} (${code})`]).sort((a, b) => a[1].localeCompare(b[1], language));

/** guessEncoding returns the encoding that Windows uses in a country. @param {string} country */
export function guessEncoding(country) {
  const {baseName} = new Intl.Locale(country ? `und-${country}` : browserLocale).maximize();
  return codePages.find(({users}) => users?.test(baseName))?.code;
}
