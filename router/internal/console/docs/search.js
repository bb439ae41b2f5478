// Ranks the manual's pages for a query.
import MiniSearch from "../thirdparty/minisearch.js";

/** @typedef {{url: string, sections: {anchor: string, heading: string, text: string, tables: string}[]}} Page From search.json. */
/** @typedef {{url: string, title: string, excerpt: string}} Result */

const maxResults = 20;
const excerptWords = 32;

const stopWords = new Set(`a after an and are be but can cannot do does doesn don for from how i in is isn it my no not of on or possible
  s t that the there this to unable using via way what when why with work working
  ao as como con da de el em en la las los mi meu na nao o os para por que se um uma un una y`.split(/\s+/));

/** Words that people use for the same thing, each with the one that is indexed. */
const synonyms = new Map(Object.entries({
  photo: "image", picture: "image", avatar: "image", pdf: "document", media: "file", attachment: "file", lost: "lose", sent: "send",
  instance: "account", participant: "member", ram: "memory", story: "status", qrcode: "qr", postgresql: "postgres", minio: "s3",
}));

/** tokenize splits a text into words. An error code or a field name is one word. @param {string} text */
const tokenize = text => text.match(/[\p{L}\p{N}_]+/gu) ?? [];

/** normalize returns the form in which a word is indexed, or null for a word that says nothing. @param {string} word */
function normalize(word) {
  const lower = word.toLowerCase().normalize("NFD").replace(/\p{M}/gu, "");
  if (stopWords.has(lower)) return null;

  const singular = lower.replace(/agens$/, "agem").replace(/(..)oes$/, "$1ao") // Portuguese
    .replace(/ies$/, "y").replace(/(..[^su])s$/, "$1");
  const stem = (synonyms.get(singular) ?? singular).replace(/(...)(ing|ed|e)$/, "$1");
  return stem.replace(/(\p{L})\1$/u, "$1"); // "banned" becomes "ban"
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
  const index = new MiniSearch({fields: ["title", "heading", "text", "tables"], tokenize, processTerm: normalize});
  index.addAll(sections.map((section, id) => ({...section, id})));

  /** @type {import("../thirdparty/minisearch.js").SearchOptions} */
  const options = {
    boost: {title: 2, heading: 2.5, tables: 0.25},
    prefix: (_, i, terms) => i === terms.length - 1, // the last word may be incomplete
  };

  return query => {
    // A section needn't have every word, because a question often has one that its answer lacks.
    const matches = [...index.search(query, options), ...index.search(query, {...options, fuzzy: 0.2})];

    /** @type {Map<string, Result>} */
    const best = new Map();
    for (const {id, terms} of matches) {
      const {url, anchor, title, heading, text, tables} = sections[id];
      if (best.has(url) || best.size === maxResults) continue;

      const name = heading === title ? title : `${title}: ${heading}`;
      best.set(url, {url: `${url}#${anchor}`, title: name, excerpt: excerpt(text + tables, terms)});
    }
    return [...best.values()];
  };
}
