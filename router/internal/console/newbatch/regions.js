// The countries and regional formats that the form offers. Their names come from the browser.
import {request} from "../lib/api.js";
import {defaultCountry} from "../lib/country.js";
import {language} from "../lib/i18n.js";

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

export const locales = optionsOf(localeCodes, localeNames);

/**
 * guessCountry returns the code of the likeliest country of an account's recipients, or "". The time zone goes before the language, which
 * is often en-US anywhere.
 * @param {string} cliente
 */
export async function guessCountry(cliente) {
  /** @type {import("#api").RecipientChecks} */
  const {account_country: own} = await request("POST", "outbox/check", {cliente, body: {to: []}});
  const local = codes.find(code => /** @type {any} */ (new Intl.Locale(`und-${code}`)).getTimeZones?.()?.includes(zone));
  return [defaultCountry(cliente), own, local, new Intl.Locale(browserLocale).region].find(code => code && codes.includes(code)) ?? "";
}

/** guessLocale returns a format that a country's people read correctly. To most, the US's 1/6 is in June. @param {string} country */
export function guessLocale(country) {
  if (!country) return browserLocale;

  const spoken = new Intl.Locale(`und-${country}`).maximize().language;
  const ofLanguage = localeCodes.find(code => code.startsWith(`${spoken}-`) && code !== "en-US");
  return localeCodes.find(code => code.endsWith(`-${country}`)) ?? ofLanguage ?? browserLocale;
}
