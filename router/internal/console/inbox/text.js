// Splits a message's text into links, mentions and WhatsApp's styles. The result is data, and never markup.

/** @typedef {{kind: "text" | "link" | "mention" | "code", text: string} | {kind: "strong" | "em" | "s", parts: Part[]}} Part */

// A style's marks must be at word boundaries. Its length is bounded, so that a text full of marks takes linear time.
const pattern = new RegExp([
  /(?<link>https?:\/\/[^\s<>"\p{C}]+)/u,
  /(?<![\p{L}\p{N}])@(?<mention>\d{5,20})/u,
  /```(?<block>[^`]{1,4000})```/u,
  /`(?<code>[^`\n]{1,500})`/u,
  /(?<![\p{L}\p{N}])(?<mark>[*_~])(?!\s|\k<mark>)(?<styled>[^\n]{1,500}?)(?<!\s)\k<mark>(?![\p{L}\p{N}])/u,
].map(r => r.source).join("|"), "giu");

/**
 * @param {string} text
 * @param {number} depth how many styles enclose the text
 * @returns {Part[]}
 */
export function parseText(text, depth = 0) {
  /** @type {Part[]} */
  const parts = [];
  let end = 0;
  for (const match of text.matchAll(pattern)) {
    const {link, mention, block, code, mark, styled} = match.groups ?? {};
    if (styled && depth === 3) continue;
    parts.push({kind: "text", text: text.slice(end, match.index)});
    end = match.index + match[0].length;
    if (link) {
      const address = trimLink(link);
      parts.push({kind: "link", text: address});
      end = match.index + address.length;
    } else if (mention) {
      parts.push({kind: "mention", text: mention});
    } else if (styled) {
      parts.push({kind: mark === "*" ? "strong" : mark === "_" ? "em" : "s", parts: parseText(styled, depth + 1)});
    } else {
      parts.push({kind: "code", text: block ?? code ?? ""});
    }
  }
  parts.push({kind: "text", text: text.slice(end)});
  return parts;
}

/**
 * trimLink removes the punctuation that follows a link in a sentence.
 * @param {string} link
 */
function trimLink(link) {
  const punctuation = link.includes("(") ? ".,;:!?'" : ".,;:!?')";
  let end = link.length;
  while (punctuation.includes(link.charAt(end - 1))) end--;
  return link.slice(0, end);
}

/**
 * plainText returns a text without the marks of its styles.
 * @param {string} text
 */
export function plainText(text) {
  /** @type {(part: Part) => string} */
  const flatten = part => "parts" in part ? part.parts.map(flatten).join("") : (part.kind === "mention" ? "@" : "") + part.text;
  return parseText(text).map(flatten).join("");
}

/**
 * webAddress returns an http or https URL in normal form, and null for anything else. A URL with a user name is rejected too,
 * because "https://bank.example@other.example" disguises its host.
 * @param {string | undefined} text
 */
export function webAddress(text) {
  if (!text || !URL.canParse(text)) return null;
  const url = new URL(text);
  return /^https?:$/.test(url.protocol) && !url.username && !url.password ? url.href : null;
}

/**
 * isLong reports whether a text should start collapsed.
 * @param {string} text
 */
export const isLong = text => text.length > 1000 || text.split("\n", 16).length === 16;

/**
 * isEmoji reports whether a text is only a few emoji, which phones show enlarged.
 * @param {string} text
 */
export const isEmoji = text => text.length <= 12 && /^(?:\p{Extended_Pictographic}|\p{Emoji_Modifier}|\u200d|\ufe0f)+$/u.test(text);

/**
 * fold removes case and accents. It keeps the length, so that a position in the result is valid in the original.
 * @param {string} text
 */
const fold = text => text.replace(/./gsu, c => {
  const folded = c.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
  return folded.length === c.length ? folded : c;
});

/**
 * excerpt returns the part of a text around the first word of the query that it contains. The strings at odd indexes are matches.
 * @param {string} text
 * @param {string} query
 */
export function excerpt(text, query) {
  const words = fold(query).match(/[\p{L}\p{N}\p{M}]+/gu);
  if (!words) return [text];
  const anyWord = new RegExp(`(${words.sort((a, b) => b.length - a.length).join("|")})`, "u");
  const folded = fold(text), first = folded.search(anyWord);
  const space = folded.indexOf(" ", first - 25);
  const start = first < 40 ? 0 : space >= 0 && space < first ? space + 1 : first;
  let end = start;
  const pieces = folded.slice(start, start + 300).split(anyWord).map(piece => text.slice(end, end += piece.length));
  if (start > 0) pieces[0] = `…${pieces[0]}`;
  return pieces;
}
