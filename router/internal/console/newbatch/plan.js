// Decides what each row gets, without queuing anything.
import {request} from "../lib/api.js";
import {isSameDay} from "../lib/format.js";
import {fill} from "./table.js";

/** @typedef {import("./form.js").Draft} Draft */

/**
 * @typedef {object} Message
 * @property {number} row The row's number in the spreadsheet.
 * @property {string} text
 * @property {string[]} missing The columns of the text's fields that have no value.
 * @property {import("#api").RecipientCheck} check
 * @property {string} status A key of statuses in rows.js. Only "ok" is queued.
 * @property {string} [cause] Why the outbox rejected the message.
 */

/** @typedef {Awaited<ReturnType<typeof makePlan>> & {otherValues: string, sheetName: string, warnings: string[]}} Plan */

const numbersPerCheck = 500;

/** makePlan returns the rows' messages. @param {string} cliente @param {import("./table.js").Table} table @param {Draft} draft */
export async function makePlan(cliente, {columns, rows}, draft) {
  /** @param {import("#api").CheckRecipientsRequest} body @returns {Promise<import("#api").RecipientChecks>} */
  const check = body => request("POST", "outbox/check", {cliente, body});

  /** @type {Message[]} */
  const messages = [];
  for (let start = 0; start < rows.length; start += numbersPerCheck) {
    const part = rows.slice(start, start + numbersPerCheck);
    const to = part.map(row => row.exact[columns.indexOf(draft.phone)]?.trim().replace(/^'/, "") ?? "");
    const {results} = await check({to, default_country: draft.country, national: true});
    messages.push(...part.map((row, i) => ({row: row.row, ...fill(draft.text, row, columns), check: results[i], status: "ok"})));
  }
  const earlier = await earlierItems(cliente, draft);
  markExclusions(messages, earlier, draft.allowSeveral);

  const ready = messages.filter(message => message.status === "ok");
  const writtenBefore = ready.filter(message => earlier.has(message.check.number)).length;
  const newChats = new Set(ready.filter(message => message.check.new_chat).map(message => message.check.person)).size;
  const forecast = ready.length ? {items: ready.length, new_chats: newChats, send_at: new Date(draft.sendAt).toISOString()} : undefined;
  const outlook = await check({to: [], forecast});

  return {draft, messages, ready, writtenBefore, newChats, endsAt: outlook.ends_at, keywords: outlook.opt_out_keywords};
}

/** @typedef {Map<string | null, import("#api").OutboxItem[]>} ItemsByNumber */

/** earlierItems returns the batch's items for the same day. @param {string} cliente @param {Draft} draft */
async function earlierItems(cliente, {tag, sendAt}) {
  /** @type {ItemsByNumber} */
  const items = new Map();
  let cursor = "";
  do {
    /** @type {import("#api").OutboxItemList} */
    const page = await request("GET", "outbox", {cliente, query: {tag, cursor, limit: 200}});
    for (const item of page.items) {
      if (isSameDay(item.send_at, sendAt)) items.set(item.to, [...items.get(item.to) ?? [], item]);
    }
    cursor = page.next_cursor ?? "";
  } while (cursor);
  return items;
}

/**
 * markExclusions sets the status of the messages that must be left out. It finds repeats itself, because the node sees only one
 * request's numbers, and doesn't know which rows lack a value.
 * @param {Message[]} messages @param {ItemsByNumber} earlier @param {boolean} allowSeveral
 */
function markExclusions(messages, earlier, allowSeveral) {
  const seen = new Set();

  /** @param {Message} message */
  function statusOf({check, text, missing}) {
    if (!check.to) return "no_number";
    if (check.verdict !== "ok" && check.verdict !== "repeated") return check.verdict;
    if (missing.length > 0) return "missing";

    const identity = allowSeveral ? `${check.person} ${text}` : check.person;
    if (seen.has(identity)) return "repeated";
    seen.add(identity);

    const items = earlier.get(check.number) ?? [];
    const live = items.filter(item => !["canceled", "failed", "expired"].includes(item.state));
    if (live.some(item => item.content?.text === text)) return "present";

    // A sent item has no text to compare, so with several messages per number, only the idempotency key can tell them apart.
    if (items.length === 0 || allowSeveral) return "ok";
    if (live.length === 0) return "dropped";
    return live.every(item => item.content?.text) ? "changed" : "sent";
  }

  for (const message of messages) message.status = statusOf(message);
}
