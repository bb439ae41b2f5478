// Gathers what the preview needs, without changing anything: each row's text and number, and what the outbox has for these people.
import {nullOn, request} from "../lib/api.js";
import {formatInput, isSameDay} from "../lib/format.js";
import {hasLeft} from "./compare.js";
import {patiently} from "./queue.js";
import {rememberedText} from "./remembered.js";
import {cellOf, fill} from "./table.js";
import {replacedItems} from "./unfinished.js";

/** @import {RecipientCheck as Check} from "#api" */
/** @typedef {import("./form.js").Draft} Draft */

/**
 * @typedef {object} Message A row of the sheet.
 * @property {number} row The row's number in the spreadsheet.
 * @property {string[]} cells
 * @property {boolean} [struck]
 * @property {string} name
 * @property {string} text
 * @property {string[]} missing The columns of the text's fields that have no value.
 * @property {Check} check
 * @property {Check[]} options The numbers that the user may pick if the cell has no single valid one.
 */

/** @typedef {import("#api").OutboxItem & {person?: string, text?: string | null}} Item */
/** @typedef {Awaited<ReturnType<typeof makePlan>> & {otherValues: string, sheetName: string, warnings: string[]}} Plan */

const numbersPerCheck = 500;
const concurrentReads = 4;

/** The emulator's phones are in a range that no numbering plan has. */
const emulatedNumber = /^\+549?110000\d{4}$/;

/** @param {string} cliente @param {import("./table.js").Table} table @param {Draft} draft @param {boolean} isEmulated */
export async function makePlan(cliente, {columns, rows}, draft, isEmulated) {
  const phoneColumn = columns.indexOf(draft.phone);
  const cells = rows.map(row => row.exact[phoneColumn]?.trim().replace(/^'/, "") ?? "");
  const checks = await checkAll(cliente, cells, {default_country: draft.country, national: true});

  // A name may be used again on another day.
  const isInBatch = (/** @type {Item} */ item) => item.tag === draft.tag && isSameDay(item.send_at, draft.sendAt);
  const items = (await listItems(cliente, {tag: draft.tag})).filter(isInBatch);
  const otherItems = (await listItems(cliente, {state: "queued"})).filter(item => !isInBatch(item));

  const allItems = [...items, ...otherItems];
  const numbers = [...new Set([...checks.flatMap(optionsOf), ...allItems.map(numberOf)])];
  const byNumber = new Map((await checkAll(cliente, numbers, {allow_unlisted: true})).map(check => [check.to, check]));
  for (const item of allItems) item.person = byNumber.get(numberOf(item))?.person;
  for (const [i, {to, unlisted_number: number = ""}] of checks.entries()) {
    const allowed = isEmulated && emulatedNumber.test(number) && byNumber.get(number);
    if (allowed) checks[i] = {...allowed, to};
  }

  /** @type {Message[]} */
  const messages = rows.map((row, i) => ({
    row: row.row, struck: row.struck, cells: columns.map((_, j) => j === phoneColumn ? cells[i] : row.cells[j] ?? ""),
    name: cellOf(row, columns, draft.name), ...fill(draft.text, row, columns),
    check: checks[i], options: optionsOf(checks[i]).flatMap(number => byNumber.get(number) ?? []),
  }));

  const people = new Set(messages.flatMap(({check, options}) => [check, ...options].flatMap(({person}) => person ?? [])));
  await readSentTexts(cliente, items.filter(item => hasLeft(item) && !item.text && people.has(item.person ?? "")));

  const {ends_at: startsAt = "", opt_out_keywords: keywords} = await forecast(cliente, draft, 1, 0);
  const halfReplaced = replacedItems(cliente, draft.tag);
  return {draft, columns, messages, items, otherItems, halfReplaced, startsAt, keywords, madeAt: Date.now()};
}

/** @param {string} cliente @param {Draft} draft @param {number} items @param {number} newChats */
export function forecast(cliente, {sendAt}, items, newChats) {
  return checkRecipients(cliente, {to: [], forecast: {items, new_chats: newChats, send_at: new Date(sendAt).toISOString()}});
}

/**
 * daysOf returns the form's fields for each day on which a batch has queued messages, or else for its last day.
 * @param {string} cliente @param {string} tag @returns {Promise<Partial<Draft>[]>}
 */
export async function daysOf(cliente, tag) {
  const items = await listItems(cliente, {tag});
  if (items.length === 0) return [{tag, text: ""}];

  const queued = items.filter(item => item.state === "queued");
  const lastByDay = new Map((queued.length ? queued : items.slice(-1)).map(item => [new Date(item.send_at).toDateString(), item]));
  return [...lastByDay.values()].sort((a, b) => a.send_at.localeCompare(b.send_at)).map(last => {
    const batch = {tag, sendAt: formatInput(Date.parse(last.send_at)), expiresAt: formatInput(Date.parse(last.expires_at))};
    const messages = queued.filter(item => isSameDay(item.send_at, last.send_at)).map(item => item.text ?? "");
    return {...batch, text: rememberedText(cliente, batch, messages)};
  });
}

/** @param {Check} check */
const optionsOf = check => check.candidates ?? (check.unlisted_number ? [check.unlisted_number] : []);

/** @param {Item} item */
const numberOf = item => item.phone ? `+${item.phone}` : item.to;

/** @param {string} cliente @param {import("#api").CheckRecipientsRequest} body @returns {Promise<import("#api").RecipientChecks>} */
const checkRecipients = (cliente, body) => patiently(() => request("POST", "outbox/check", {cliente, body}));

/** @param {string} cliente @param {string[]} numbers @param {Partial<import("#api").CheckRecipientsRequest>} rules */
async function checkAll(cliente, numbers, rules) {
  const checks = [];
  for (let start = 0; start < numbers.length; start += numbersPerCheck) {
    const {results} = await checkRecipients(cliente, {...rules, to: numbers.slice(start, start + numbersPerCheck)});
    checks.push(...results);
  }
  return checks;
}

/** listItems returns the matching items, oldest first. @param {string} cliente @param {object} filter @returns {Promise<Item[]>} */
async function listItems(cliente, filter) {
  const items = [];
  let cursor = "";
  do {
    /** @type {import("#api").OutboxItemList} */
    const page = await patiently(() => request("GET", "outbox", {cliente, query: {...filter, cursor, limit: 200}}));
    items.push(...page.items.map(item => ({...item, text: item.content?.text})));
    cursor = page.next_cursor ?? "";
  } while (cursor);
  return items;
}

/** readSentTexts sets the texts of sent items from their chats. @param {string} cliente @param {Item[]} items */
async function readSentTexts(cliente, items) {
  const remaining = items.values();
  await Promise.all(Array.from({length: concurrentReads}, async () => {
    for (const item of remaining) {
      /** @type {import("#api").ChatMessage | null} */
      const message = await patiently(() => request("GET", `messages/${item.message_id}`, {cliente})).catch(nullOn(404));
      item.text = message?.text;
    }
  }));
}
