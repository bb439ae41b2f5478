// The country of phone numbers that are typed without a country code. The browser remembers it.
import {Field} from "./forms.js";
import {t} from "./i18n.js";
import {html} from "./preact.js";

const storageKey = "session-manager.country";

/** defaultCountry returns the value for the API's default_country. @returns {string | undefined} */
export const defaultCountry = () => localStorage.getItem(storageKey) || undefined;

/** @param {string} code */
export const rememberCountry = code => localStorage.setItem(storageKey, code);

/** CountryField edits the remembered country. */
export function CountryField() {
  /** @param {{currentTarget: HTMLInputElement}} event */
  const remember = event => rememberCountry(event.currentTarget.value.toUpperCase());

  return html`<${Field} label=${t("Country")} optional hint=${t("Two letters, such as AR. Numbers from there need no country code.")}>
    <input name="country" pattern="[A-Za-z]{2}" maxlength="2" autocomplete="off" defaultValue=${defaultCountry()} onInput=${remember} />
  <//>`;
}
