// The state of an account's inbox. An event only marks data as stale, and the inbox then reads that data again. The rules for
// edits, reactions and unread counts thus stay on the node, and a burst of events costs a few requests.
import {sleep} from "../lib/api.js";
import {chatAddresses, jidOf, messageKey, typedNumber} from "./addresses.js";
import {Conversation} from "./conversation.js";
import {Draft} from "./draft.js";
import {PagedList} from "./pagedlist.js";
import {Store} from "./store.js";

/** @import {Client} from "./client.js" */
/** @import {Chat, ChatMessage as Message} from "#api" */

const burstInterval = 500; // milliseconds between refreshes while events keep arriving
const retryInterval = 3000; // after an error, and while the node is indexing
const pollInterval = 5000; // without an event stream
const idleInterval = 20_000; // reading a chat on the phone changes its unread count without an event

export class Inbox extends Store {
  /** Whether refreshes are skipped, because nobody is looking. */
  paused = false;
  /** Whether an event stream reports changes. */
  live = false;
  query = "";
  unreadOnly = false;
  /** The number of unread messages in all chats. It is kept current while refreshes are paused, because the tab's title shows it. */
  unread = 0;
  /** @type {PagedList<Message> | null} The messages that match the query, if there is one. */
  hits = null;
  /** @type {Conversation | null} */
  conversation = null;

  /** @type {Map<string, Chat | null>} Chats by each of their JIDs. null marks a lookup that has started or found nothing. */
  #known = new Map();
  #drafts;
  #stale = false;
  #wake = () => {};

  /**
   * @param {Client} client
   * @param {Map<string, Draft>} drafts by account and JID. The caller keeps them, so that they outlast the inbox.
   */
  constructor(client, drafts) {
    super();
    this.client = client;
    this.#drafts = drafts;
    this.chats = this.#chatList();
  }

  /**
   * run keeps the inbox up to date until signal aborts.
   * @param {AbortSignal} signal
   */
  async run(signal) {
    signal.addEventListener("abort", () => this.#wake());
    while (!signal.aborted) {
      this.#stale = false;
      if (!this.paused) await Promise.all([this.chats.refresh(), this.conversation?.stale && this.conversation.refresh()]);
      await this.#countUnread();
      await sleep(burstInterval, signal);
      if (!this.#stale && !signal.aborted) await this.#idle();
    }
  }

  async #countUnread() {
    this.unread = await this.client.unread().catch(() => this.unread);
    this.changed();
  }

  /** #idle waits until there is a reason to refresh. */
  #idle() {
    const unsettled = [this.chats, this.conversation?.messages].some(list => list?.error || list?.indexing);
    return new Promise(resolve => {
      const timer = setTimeout(() => this.invalidate(), unsettled ? retryInterval : this.live ? idleInterval : pollInterval);
      this.#wake = () => {
        clearTimeout(timer);
        resolve(undefined);
      };
    });
  }

  /** notice handles an event of the account. @param {Parameters<Conversation["notice"]>[0]} payload */
  notice(payload) {
    this.conversation?.notice(payload);
    this.#stale = true;
    this.#wake();
  }

  /** invalidate makes the inbox read the chats and the open conversation again. */
  invalidate() {
    if (this.conversation) this.conversation.stale = true;
    this.#stale = true;
    this.#wake();
  }

  /**
   * @param {string} query
   * @param {boolean} unreadOnly
   */
  filter(query, unreadOnly) {
    if (query === this.query && unreadOnly === this.unreadOnly) return;
    this.query = query;
    this.unreadOnly = unreadOnly;
    this.chats = this.#chatList();
    this.hits = query ? this.#hitList() : null;
    this.chats.refresh();
    this.hits?.refresh();
    this.changed();
  }

  /** @param {string} address a JID or a phone number, or "" to close the conversation */
  open(address) {
    if (address === (this.conversation?.address ?? "")) return;
    this.conversation = address ? new Conversation(this.client, address, this.chatAt(address)) : null;
    this.conversation?.refresh();
    this.changed();
  }

  /** @param {string} address */
  chatAt(address) { return this.#known.get(jidOf(address)) ?? null; }

  /** @param {string} address */
  draftFor(address) {
    const draft = this.#drafts.get(this.#draftKey(address)) ?? new Draft();
    this.#drafts.set(this.#draftKey(address), draft);
    return draft;
  }

  /** draftText returns the text or the file's name of a chat's draft, or "". @param {string} address */
  draftText(address) {
    const content = this.#drafts.get(this.#draftKey(address))?.content;
    return content?.text.trim() || content?.file?.name || "";
  }

  /** @param {string} address */
  #draftKey(address) { return `${this.client.cliente} ${jidOf(address)}`; }

  /** @param {Conversation} conversation */
  async send(conversation) {
    const sent = await this.draftFor(conversation.address).send(conversation.address, (body, key) => this.client.send(body, key));
    await this.#refreshAfterWrite(conversation); // a failed message is part of the chat too
    return sent;
  }

  /** cancel cancels an outbox item. @param {Conversation} conversation @param {string} id */
  cancel(conversation, id) { return this.client.cancel(id).finally(() => conversation.refresh()); }

  /** @param {Conversation} conversation */
  async markRead(conversation) {
    await this.client.markRead(conversation.address);
    await this.#refreshAfterWrite(conversation);
  }

  /** @param {Conversation} conversation */
  async resumeBot(conversation) {
    await this.client.resumeBot(conversation.address);
    await this.#refreshAfterWrite(conversation);
  }

  /** @param {Conversation} conversation */
  async #refreshAfterWrite(conversation) {
    await Promise.all([conversation.refresh(), this.chats.refresh(), this.#countUnread()]);
    // The chat may be on an older page of the list, which a refresh doesn't cover.
    const current = conversation.chat, listed = this.chats.items.find(chat => conversation.is(chat));
    if (current && listed && listed.unread !== current.unread) {
      await this.chats.reload(listed, () => this.client.chat(current.chat).then(chat => this.unreadOnly && !chat?.unread ? null : chat));
    }
  }

  #chatList() {
    const query = typedNumber(this.query) ?? this.query, unreadOnly = this.unreadOnly && !query;
    const list = new PagedList(async cursor => {
      const page = await this.client.chats(query, unreadOnly, cursor);
      page.items.forEach(chat => this.#remember(chat));
      return page;
    }, chat => chat.lid ?? chat.chat, chat => messageKey(chat.last_message));
    list.subscribe(() => this.changed());
    return list;
  }

  #hitList() {
    const {query, client} = this;
    const list = new PagedList(async cursor => {
      const mayBeID = !cursor && /^(?=.*\d)[A-Za-z0-9-]{16,128}$/.test(query);
      const [page, byID] = await Promise.all([client.search(query, cursor), mayBeID ? client.message(query) : null]);
      if (byID) page.items.unshift(byID);
      this.#lookUp(page.items);
      return page;
    }, messageKey);
    list.subscribe(() => this.changed());
    return list;
  }

  /**
   * #lookUp fetches the chats of messages, because a message has neither its recipient's name nor its group's subject.
   * @param {Message[]} messages
   */
  async #lookUp(messages) {
    const query = this.query;
    for (const {chat: address} of messages) {
      if (this.query !== query) return;
      if (this.#known.has(address)) continue;
      this.#known.set(address, null);
      const chat = await this.client.chat(address).catch(() => null); // the row shows the number instead
      if (chat) this.#remember(chat);
      this.changed();
    }
  }

  /** @param {Chat} chat */
  #remember(chat) { chatAddresses(chat).forEach(address => this.#known.set(address, chat)); }
}
