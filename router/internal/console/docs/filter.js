// A plugin for Swagger UI whose filter finds operations. The built-in filter matches only tags. Swagger UI ships no types, and passes
// Immutable.js collections.

/**
 * relevance returns -1 unless an operation mentions all words. Otherwise, it returns how many of them are in the operation's names.
 * @param {any} entry @param {string[]} words
 */
function relevance(entry, words) {
  const {summary, operationId, tags, description, requestBody} = entry.get("operation").toObject();
  const names = [entry.get("method"), entry.get("path"), summary, operationId, ...tags].join(" ").toLowerCase();
  const details = JSON.stringify([description, requestBody]).toLowerCase();

  const rest = words.filter(word => !names.includes(word));
  return rest.every(word => details.includes(word)) ? words.length - rest.length : -1;
}

/**
 * opsFilter keeps only the most relevant operations, so that "send" doesn't find every one whose description names that scope.
 * @param {any} tags @param {string} phrase
 */
function opsFilter(tags, phrase) {
  const words = phrase.toLowerCase().split(/\s+/);
  const entries = [...tags.values()].flatMap(tag => [...tag.get("operations")]);
  const best = Math.max(0, ...entries.map(entry => relevance(entry, words)));
  const isBest = (/** @type {any} */ entry) => relevance(entry, words) === best;

  return tags
    .map((/** @type {any} */ tag) => tag.set("operations", tag.get("operations").filter(isBest)))
    .filter((/** @type {any} */ tag) => tag.get("operations").size > 0);
}

/** explainNoMatch wraps the list of operations, which would claim that the API has none. @param {any} List @param {any} system */
const explainNoMatch = (List, {React, specSelectors}) => (/** @type {object} */ props) => specSelectors.taggedOperations().size
  ? React.createElement(List, props)
  : React.createElement("p", {id: "no-match", role: "status"},
    "No operation matches. Try fewer words, or ", React.createElement("a", {href: "manual"}, "search the manual"), ".");

export const operationFilter = {fn: {opsFilter}, wrapComponents: {operations: explainNoMatch}};
