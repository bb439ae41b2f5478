// The menu that chooses the console's language.
import {language, languages, setLanguage, t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";

export function LanguageMenu() {
  const choose = (/** @type {{currentTarget: HTMLSelectElement}} */ e) => setLanguage(e.currentTarget.value);
  return html`<div class="field language-menu">
    <select id="console-language" aria-label=${t("Language")} value=${language} onChange=${choose}>
      ${[...languages].map(([code, name]) => html`<option value=${code} lang=${code}>${name}</option>`)}
    </select>
    ${language !== "en" && html`<small>${t("Translated by an AI model.")}</small>`}
  </div>`;
}
