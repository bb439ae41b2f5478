// Localization. English texts are inline in the code, and es.js has the Spanish translations.
export const language = (navigator.language ?? "").toLowerCase().startsWith("es") ? "es" : "en";
const words = language === "es" ? (await import("./es.js")).default : {};

// t translates a text and fills in its {placeholders}.
export function t(text, values = {}) {
  return (words[text] ?? text).replace(/\{(\w+)\}/g, (whole, name) => values[name] ?? whole);
}

const clock = new Intl.DateTimeFormat(language, {timeStyle: "medium", hourCycle: "h23"});
const day = new Intl.DateTimeFormat(language, {dateStyle: "medium", timeStyle: "short", hourCycle: "h23"});
const number = new Intl.NumberFormat(language);

export const formatCount = n => number.format(n);

// formatTime formats a time, with the date unless it is today.
export function formatTime(text) {
  const then = new Date(text);
  return then.toDateString() === new Date().toDateString() ? clock.format(then) : day.format(then);
}
