/** dateOrder returns the order of a short date's parts in a locale, such as "dmy". @param {string} locale */
export const dateOrder = locale => new Intl.DateTimeFormat(locale, {calendar: "gregory"}).formatToParts()
  .filter(({type}) => ["day", "month", "year"].includes(type)).map(({type}) => type[0]).join("");
