// The country of phone numbers that are typed without a country code. The browser remembers it for each account, because another
// account's country would turn them into the numbers of strangers.
import {ApiError} from "./api.js";
import {Field} from "./forms.js";
import {t} from "./i18n.js";
import {html} from "./preact.js";

export const exampleNumber = t("+54 9 11 0000 0001");

/** missingCountryCode returns an error that counts as a node's rejection, because nothing was sent. */
export const missingCountryCode = () =>
  new ApiError(t("Enter a phone number with its country code, such as {example}.", {example: exampleNumber}), 400);

/** startsWithAreaCode recognizes a number such as (11) 98765-4321, which the API would read as +1. @param {string} number */
export const startsWithAreaCode = number => /^\(\d/.test(number);

/**
 * checkedNumber returns a typed number without the spaces around it. Without a country, it throws if the number starts with an area code.
 * @param {FormDataEntryValue | null} typed @param {string} [country]
 */
export function checkedNumber(typed, country) {
  const number = String(typed ?? "").trim();
  if (!country && startsWithAreaCode(number)) throw missingCountryCode();
  return number;
}

/** @param {string} cliente */
const storageKey = cliente => `session-manager.country.${cliente}`;

/** defaultCountry returns the value for the API's default_country. @param {string} cliente @returns {string | undefined} */
export const defaultCountry = cliente => localStorage.getItem(storageKey(cliente)) || undefined;

/** @param {string} cliente @param {string} code */
export const rememberCountry = (cliente, code) => localStorage.setItem(storageKey(cliente), code);

/** CountryField edits the remembered country. @param {{cliente: string}} props */
export function CountryField({cliente}) {
  /** @param {{currentTarget: HTMLInputElement}} event */
  const remember = event => rememberCountry(cliente, event.currentTarget.value.toUpperCase());

  return html`<${Field} label=${t("Country")} optional hint=${t("Two letters, such as AR. Numbers from there need no country code.")}>
    <input name="country" pattern="[A-Za-z]{2}" maxlength="2" autocomplete="off" defaultValue=${defaultCountry(cliente)}
      onInput=${remember} />
  <//>`;
}
