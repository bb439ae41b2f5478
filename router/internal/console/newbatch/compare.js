// Compares a sheet with the items that its batch already has. It makes no requests, and runs again after each choice of the user.
//
//   In the batch          In the sheet    Status     If selected
//                         Leo at 8:00     ok         is queued
//   Ana at 9:00           Ana at 9:00     present
//   Ben at 9:30           Ben at 11:00    changed    replaces the item, or is added beside it
//   Eva at 10:00                          removed    the item is canceled
//   Ian at 12:00, sent    Ian at 12:30    outdated   is queued as well
//
// Only the first and the third kind start as selected, and so does the item of a row that has been struck through ("withdrawn").

/** @import {Item, Message, Plan} from "./plan.js" */

/** @typedef {{selected?: boolean, keepsOld?: boolean, number?: string, oldID?: string}} Choice What the user has chosen for a line. */

/**
 * @typedef {object} Line A row of the sheet, or a queued item that no row matches.
 * @property {string} key
 * @property {string} status A key of statuses in statuses.js.
 * @property {Message} [message]
 * @property {import("#api").RecipientCheck} [check] The row's number, or the one that the user picked.
 * @property {Item} [old] The item that corresponds to the row.
 * @property {Item[]} [rivals] Other queued items that a changed row may be about. The row then waits for the user's choice.
 * @property {string} [latestID] The person's latest item in the batch.
 * @property {Item[]} [elsewhere] The person's queued items outside the batch.
 * @property {boolean} [selected] It is undefined if nothing can be done with the line.
 * @property {boolean} [replaces] Whether old is to be canceled.
 * @property {string} [cause] Why the outbox rejected the message.
 */

/** @type {Record<string, boolean | undefined>} */
const selectedAtFirst = {
  ok: true, changed: true, withdrawn: true, removed: false, sent: false, outdated: false, dropped: false, struck: false,
};

/** @param {Item} item */
export const hasLeft = item => item.state === "sent" || item.state === "sending";

/** @param {Item} item */
const isQueued = item => item.state === "queued";

/** @param {Item} item */
const isLive = item => isQueued(item) || hasLeft(item);

/** @template T @param {T[]} list @param {(entry: T) => string | undefined} keyOf */
function groupBy(list, keyOf) {
  /** @type {Map<string | undefined, T[]>} */
  const groups = new Map();
  for (const entry of list) {
    const key = keyOf(entry);
    if (!key) continue;
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)?.push(entry);
  }
  return groups;
}

/** @param {Plan} plan @param {Record<string, Choice | undefined>} choices by the lines' keys @returns {Line[]} */
export function compare(plan, choices) {
  const items = groupBy(plan.items, item => item.person);
  const otherItems = groupBy(plan.otherItems, item => item.person);
  const lines = readRows(plan, choices, items);

  for (const [person, theirLines] of groupBy(lines.filter(line => line.status === "ok"), line => line.check?.person)) {
    match(theirLines, items.get(person) ?? [], plan, choices);
    for (const line of theirLines) {
      line.latestID = items.get(person)?.at(-1)?.id;
      line.elsewhere = otherItems.get(person);
    }
  }

  matchRetyped(lines, plan.items);

  const struck = groupBy(lines.filter(line => line.status === "struck"), line => line.check?.person);
  const matched = new Set(lines.map(line => line.old));
  for (const old of plan.items) {
    const isStruck = struck.get(old.person)?.some(line => line.message?.text === old.text);
    if (isQueued(old) && !matched.has(old)) lines.push({key: old.id, status: isStruck ? "withdrawn" : "removed", old});
  }

  for (const line of lines) {
    const atFirst = selectedAtFirst[line.status];
    if (atFirst !== undefined) line.selected = choices[line.key]?.selected ?? (atFirst && !line.rivals?.length);
    line.replaces = line.old && !hasLeft(line.old) && !choices[line.key]?.keepsOld;
  }
  return lines;
}

/**
 * readRows gives each row its number, and the status "ok" or the reason to leave it out. It finds repeats itself, because the node sees
 * only one request's numbers, and doesn't know which rows lack a value.
 * @param {Plan} plan @param {Record<string, Choice | undefined>} choices @param {Map<string | undefined, Item[]>} items @returns {Line[]}
 */
function readRows({messages, draft}, choices, items) {
  const seen = new Set();

  /** @param {Message} message @param {import("#api").RecipientCheck} check */
  function statusOf({row, text, missing, struck, options}, check) {
    if (!check.to) return "no_number";
    if (!check.number && options.length > 0) return options.length > 1 ? "several" : "unlisted";
    if (check.verdict !== "ok" && check.verdict !== "repeated") return check.verdict;
    if (missing.length > 0) return "missing";
    if (struck && !choices[row]?.selected) return "struck";

    const hasSeveral = (items.get(check.person) ?? []).filter(isLive).length > 1;
    const identity = draft.allowSeveral || hasSeveral ? `${check.person} ${text}` : check.person;
    if (seen.has(identity)) return "repeated";
    if (choices[row]?.selected !== false) seen.add(identity);
    return "ok";
  }

  // An option that has an item, but no row of its own, was picked when the sheet was loaded before.
  const withRow = new Set(messages.map(({check}) => check.person));
  const lines = messages.map(message => {
    const picked = choices[message.row]?.number;
    const option = message.options.find(({number, person}) => picked ? number === picked : items.has(person) && !withRow.has(person));
    const check = option ?? message.check;
    return {key: String(message.row), message, check, status: ""};
  });

  // Of several rows with one number, the one that has an item is no repeat, wherever it stands.
  const ranked = lines.map(line => {
    const theirs = (items.get(line.check.person) ?? []).filter(isLive);
    return {line, score: Math.max(0, ...theirs.map(item => similarity(line.message, item)))};
  });
  for (const {line} of ranked.sort((a, b) => b.score - a.score)) line.status = statusOf(line.message, line.check);
  return lines;
}

/**
 * matchRetyped pairs a row with the item that was queued for its mistyped number. Their text must be unique on both sides.
 * @param {Line[]} lines @param {Item[]} items
 */
function matchRetyped(lines, items) {
  const itemsByText = groupBy(items.filter(isLive), item => item.text ?? undefined);
  const matched = new Set(lines.map(line => line.old));

  for (const [text, [line, ...otherLines]] of groupBy(lines, ({message}) => message?.text)) {
    const [item, ...otherItems] = itemsByText.get(text) ?? [];
    const isNew = !line.old && (line.status === "ok" || line.status === "dropped");
    if (!isNew || !item || otherLines.length + otherItems.length > 0 || !isQueued(item) || matched.has(item)) continue;

    if (isWithin(2, item.person ?? "", line.check?.person ?? "")) {
      line.old = item;
      line.status = "changed";
    }
  }
}

/** isWithin reports whether so many edits turn a into b. @param {number} edits @param {string} a @param {string} b @returns {boolean} */
function isWithin(edits, a, b) {
  if (!a || !b) return a.length + b.length <= edits;
  if (a[0] === b[0]) return isWithin(edits, a.slice(1), b.slice(1));
  return edits > 0 && [[1, 1], [1, 0], [0, 1]].some(([i, j]) => isWithin(edits - 1, a.slice(i), b.slice(j)));
}

/**
 * match pairs one person's lines with their items, and sets the statuses.
 * @param {Line[]} lines @param {Item[]} items @param {Plan} plan @param {Record<string, Choice | undefined>} choices
 */
function match(lines, items, plan, choices) {
  const halfReplaced = items.filter(item => item.state === "canceled" && plan.halfReplaced.includes(item.id));
  const candidates = [...halfReplaced, ...items.filter(isQueued), ...items.filter(hasLeft)];
  const hasDropped = candidates.length < items.length;

  // The most similar texts are paired first, so that a change to one of two appointments leaves the other alone.
  const pairs = lines.flatMap(line => candidates.map(item => ({
    line, item, score: choices[line.key]?.oldID === item.id ? 4 : similarity(line.message, item),
  })));
  const free = new Set(candidates);
  for (const {line, item} of pairs.sort((a, b) => b.score - a.score)) {
    if (!line.old && free.delete(item)) line.old = item;
  }

  for (const line of lines) {
    const {old, message} = line;
    if (!old) line.status = hasDropped ? "dropped" : "ok";
    else if (hasLeft(old)) line.status = old.text && old.text !== message?.text ? "outdated" : "sent";
    else if (isQueued(old)) line.status = old.text === message?.text && hasSameTimes(old, plan) ? "present" : "changed";

    if (line.status === "changed" && old?.text !== message?.text) line.rivals = [...free].filter(isQueued);
  }
}

/**
 * similarity is 3 for the same text. Otherwise it is the share of common words, and 1 more for the same name.
 * @param {Message | undefined} message @param {Item} item
 */
function similarity(message, item) {
  const {text = "", name = ""} = message ?? {};
  if (text === item.text) return 3;
  if (item.state === "canceled") return 2; // its text is gone, and its replacement was interrupted

  const words = new Set(text.split(/\s+/));
  const others = (item.text ?? "").split(/\s+/);
  return others.filter(word => words.has(word)).length / others.length + (name && item.callback_data?.endsWith(`: ${name}`) ? 1 : 0);
}

/** hasSameTimes treats all starts that have passed as equal. @param {Item} item @param {Plan} plan */
export function hasSameTimes(item, {draft, madeAt}) {
  const start = (/** @type {string} */ time) => Math.max(Date.parse(time), madeAt);
  return start(item.send_at) === start(draft.sendAt) && Date.parse(item.expires_at) === Date.parse(draft.expiresAt);
}
