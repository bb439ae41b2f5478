// The state of the open chat.
import {chatAddresses, isGroup, jidOf, messageKey} from "./addresses.js";
import {PagedList} from "./pagedlist.js";
import {Store} from "./store.js";

/** @import {Client} from "./client.js" */
/** @import {Chat, ChatMessage as Message} from "#api" */
/** @import {Addressed} from "./addresses.js" */

// The API can't start a chat's history at a given message, so reaching one means loading everything after it.
const maxPagesToReach = 20;

export class Conversation extends Store {
  /** @type {Chat | null} The chat's entry in the list. It is null until it is known, and for a chat without messages. */
  chat;
  /** Whether an event has made the loaded messages outdated. */
  stale = false;
  /** @type {import("#api").OutboxItem[]} The chat's items that are waiting or have failed. */
  unsent = [];
  /** @type {import("#api").RejectedSend[]} */
  rejected = [];
  /** @type {import("#api").OptOut | null} */
  optOut = null;
  isBlocked = false;
  /** @type {Set<string>} The IDs of messages that events have changed. */
  #changedIDs = new Set();
  /** The message that each change refers to, which must be read again if WhatsApp rejects the change. @type {Map<string, string>} */
  #targetIDs = new Map();
  /** @type {Set<string>} The IDs on the newest page, which a refresh brings up to date without further requests. */
  #newestIDs = new Set();
  #client;

  /**
   * @param {Client} client
   * @param {string} address a JID or a phone number
   * @param {Chat | null} chat
   */
  constructor(client, address, chat) {
    super();
    this.#client = client;
    this.address = address;
    this.chat = chat;
    this.canOptOut = client.hasOptOuts && !isGroup(address);
    this.messages = new PagedList(async cursor => {
      const page = await client.messages(address, cursor);
      if (!cursor) this.#newestIDs = new Set(page.items.map(m => m.id));
      return page;
    }, messageKey);
    this.messages.subscribe(() => this.changed());
  }

  /**
   * is reports whether a chat, a message or an event belongs to this conversation.
   * @param {Addressed} item
   */
  is(item) {
    const known = this.chat ?? this.messages.items[0];
    const own = [jidOf(this.address), ...known ? chatAddresses(known) : []];
    return chatAddresses(item).some(address => own.includes(address));
  }

  /**
   * notice records an event for the next refresh.
   * @param {Addressed & {id?: string, ack?: number, refers_to?: {id: string}}} payload
   */
  notice(payload) {
    // Until a chat has a message, its other addresses are unknown, so any event may concern it.
    if (this.messages.items.length > 0 && !this.is(payload)) return;
    this.stale = true;
    if (payload.id && payload.refers_to) this.#targetIDs.set(payload.id, payload.refers_to.id);
    const id = payload.ack === undefined ? payload.refers_to?.id : payload.id;
    if (id) this.#changedIDs.add(this.#targetIDs.get(id) ?? id);
  }

  async refresh() {
    const changedIDs = this.#changedIDs;
    this.#changedIDs = new Set();
    this.stale = false;
    // The items are read first, so that one which leaves in between is in both lists instead of neither.
    const unsent = await this.#client.unsent(this.address).catch(() => this.unsent);
    const [rejected] = await Promise.all([this.#client.rejected(jidOf(this.address)).catch(() => this.rejected), this.messages.refresh()]);
    this.rejected = rejected;
    this.unsent = unsent;
    this.changed();
    for (const m of this.messages.items) {
      if (this.messages.error || !changedIDs.has(m.id) || this.#newestIDs.has(m.id)) continue;
      await this.messages.reload(m, () => this.#client.message(m.id, m.chat));
    }
    if (this.messages.error) {
      changedIDs.forEach(id => this.#changedIDs.add(id));
      return;
    }
    const [newest] = this.messages.items;
    // The name and the unread count are secondary, so a failure keeps the previous ones.
    this.chat = newest ? await this.#client.chat(newest.chat).catch(() => this.chat) : null;
    if (this.canOptOut) this.optOut = await this.#client.optOut(jidOf(this.address)).catch(() => this.optOut);
    this.changed();
  }

  /**
   * reach loads older pages until one has the message, and returns it. It returns undefined if the message is too far back.
   * @param {string} id
   * @param {AbortSignal} signal
   */
  async reach(id, signal) {
    const list = this.messages, find = () => list.items.findLast(m => m.id === id);
    for (let pages = 0; pages < maxPagesToReach && !find() && list.cursor && !signal.aborted; pages++) {
      await list.loadOlder();
      if (list.olderError) break;
    }
    return find();
  }
}
