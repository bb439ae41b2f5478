// Localization. English texts are inline in the code, and each directory's es.js and pt.js have a language model's translations.
export const languages = new Map([["en", "English"], ["es", "Español"], ["pt", "Português (Brasil)"]]);

const storageKey = "session-manager.language";
const preferred = [localStorage.getItem(storageKey) ?? "", navigator.language.toLowerCase().split("-")[0]];
export const language = preferred.find(code => languages.has(code)) ?? "en";

/** setLanguage remembers a choice. It reloads the page, because modules translate their tables when they load. @param {string} code */
export function setLanguage(code) {
  localStorage.setItem(storageKey, code);
  location.reload();
}

const directories = [
  "lib", "shell", "overview", "cluster", "accounts", "account", "inbox", "outbox", "batches", "optouts", "webhooks", "settings", "keys",
  "newbatch", "audit", "emulator", "plan", "usage", "sheets", "api", "search", "connection",
];

/** @type {Map<string, string>} */
const translations = new Map();
if (language !== "en") {
  // If a file fails to load, its texts stay in English.
  for (const file of await Promise.allSettled(directories.map(name => import(`../${name}/${language}.js`)))) {
    if (file.status === "rejected") continue;
    for (const [english, translated] of Object.entries(file.value.default)) translations.set(english, translated);
  }
}

/**
 * t translates a text and fills in its {placeholders}. The text must be a string literal, so that a test can find it. A suffix such as
 * "|scope" is never shown. It distinguishes texts that are the same in English but not in another language.
 * @param {string} text
 * @param {Record<string, string | number | null | undefined>} [values]
 */
export function t(text, values = {}) {
  return (translations.get(text) ?? text.replace(/\|\w+$/, "")).replace(/\{(\w+)\}/g, (whole, name) => String(values[name] ?? whole));
}
