// Ranks the manual's pages for a query.
import MiniSearch from "../thirdparty/minisearch.js";

/** @typedef {{url: string, sections: {anchor: string, heading: string, text: string}[]}} Page An entry of manual/search.json. */
/** @typedef {{url: string, title: string, excerpt: string}} Result */

const maxResults = 20;
const excerptWords = 32;

const stopWords = new Set("a an and are can do does for how i in is it my of on or the to what when why with".split(" "));

/** Words that people use for the same thing, each with the one that is indexed. */
const synonyms = new Map(Object.entries({
  photo: "image", picture: "image", pdf: "document", banned: "ban", sending: "send", linking: "link", lost: "lose",
}));

/** tokenize splits a text into words. An error code or a field name is one word. @param {string} text */
const tokenize = text => text.match(/[\p{L}\p{N}_]+/gu) ?? [];

/** normalize returns the form in which a word is indexed, or null for a word that says nothing. @param {string} word */
function normalize(word) {
  const lower = word.toLowerCase();
  if (stopWords.has(lower)) return null;

  const singular = lower.replace(/ies$/, "y").replace(/(..[^su])s$/, "$1");
  return synonyms.get(singular) ?? singular;
}

/** excerpt returns the part of a text around its first matching word. @param {string} text @param {string[]} terms */
function excerpt(text, terms) {
  const words = text.trim().split(/\s+/);
  const match = words.findIndex(word => tokenize(word).some(token => terms.includes(normalize(token) ?? "")));
  const start = match < excerptWords / 2 ? 0 : match - excerptWords / 4;
  const end = start + excerptWords;

  return `${start ? "… " : ""}${words.slice(start, end).join(" ")}${end < words.length ? " …" : ""}`;
}

/**
 * createSearch indexes the pages, and returns a function that finds the best section of each matching page.
 * @param {Page[]} pages @returns {(query: string) => Result[]}
 */
export function createSearch(pages) {
  const sections = pages.flatMap(page => page.sections.map(section => ({...section, url: page.url, title: page.sections[0].heading})));
  const index = new MiniSearch({fields: ["title", "heading", "text"], tokenize, processTerm: normalize});
  index.addAll(sections.map((section, id) => ({...section, id})));

  /** @type {import("../thirdparty/minisearch.js").SearchOptions} */
  const options = {boost: {title: 2, heading: 2}, prefix: (_, i, terms) => i === terms.length - 1}; // the last word may be incomplete

  return query => {
    // Sections with all the words come first. The others follow, because a question often has a word that its answer lacks.
    const matches = [...index.search(query, {...options, combineWith: "AND"}), ...index.search(query, {...options, fuzzy: 0.2})];

    /** @type {Map<string, Result>} */
    const best = new Map();
    for (const {id, terms} of matches) {
      const {url, anchor, title, heading, text} = sections[id];
      if (best.has(url) || best.size === maxResults) continue;
      best.set(url, {url: `${url}#${anchor}`, title: heading === title ? title : `${title}: ${heading}`, excerpt: excerpt(text, terms)});
    }
    return [...best.values()];
  };
}
