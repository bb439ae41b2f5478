// The state of an account's inbox. An event only marks data as stale, and the inbox then reads that data again. The rules for
// edits, reactions and unread counts thus stay on the node, and a burst of events costs a few requests.
import {sleep} from "../lib/api.js";
import {chatAddresses, jidOf, messageKey, typedNumber} from "./addresses.js";
import {Conversation} from "./conversation.js";
import {Draft} from "./draft.js";
import {PagedList} from "./pagedlist.js";
import {Store} from "./store.js";

/** @import {Client, Filter} from "./client.js" */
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
  /** @type {Filter} */
  shown = "all";
  /** The number of unread messages in all chats. It is kept current while refreshes are paused, because the tab's title shows it. */
  unread = 0;
  /** @type {Chat[]} Up to 100 chats that need a person. They are kept current too. */
  needingPerson = [];
  /** @type {import("./notifier.js").Notifier | null} It is set while this tab shows the account's notifications. */
  notifier = null;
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
      await this.#count();
      await this.notifier?.check().catch(() => {}); // the next check catches up
      await sleep(burstInterval, signal);
      if (!this.#stale && !signal.aborted) await this.#idle();
    }
  }

  async #count() {
    this.unread = await this.client.unread().catch(() => this.unread);
    this.needingPerson = await this.client.chats("", "needs_person", null, 100).then(page => page.items, () => this.needingPerson);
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
   * @param {Filter} shown
   */
  filter(query, shown) {
    if (query === this.query && shown === this.shown) return;
    this.query = query;
    this.shown = shown;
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

  /**
   * send sends a chat's draft, and marks the chat as read unless the draft is scheduled. It rejects only if the marking fails, because the
   * draft keeps its own error.
   * @param {Conversation} conversation
   */
  async send(conversation) {
    const draft = this.draftFor(conversation.address);
    const isAnswer = !draft.content.sendAt && conversation.messages.items.some(m => !m.from_me);
    const sent = await draft.send(conversation.address, (body, key) => this.client.send(body, key));

    if (sent && isAnswer) await this.markRead(conversation);
    else await this.#refreshAfterWrite(conversation); // a failed message is part of the chat too
  }

  /** @param {Conversation} conversation @param {Message} message */
  async revoke(conversation, message) {
    await this.client.revoke(message);
    conversation.notice({chat: message.chat, refers_to: message}); // the message may be on an older page
    await this.#refreshAfterWrite(conversation);
  }

  /** @param {Conversation} conversation */
  async addOptOut(conversation) {
    await this.client.addOptOut(jidOf(conversation.address));
    await conversation.refresh();
  }

  /** cancel cancels an outbox item. @param {Conversation} conversation @param {string} id */
  cancel(conversation, id) { return this.client.cancel(id).finally(() => conversation.refresh()); }

  /** @param {Conversation} conversation */
  async markRead(conversation) {
    await this.client.markRead(conversation.address);
    await this.#refreshAfterWrite(conversation);
  }

  /** @param {Conversation} conversation @param {number} minutes */
  async pauseBot(conversation, minutes) {
    await this.client.pauseBot(conversation.address, minutes);
    await this.#refreshAfterWrite(conversation);
  }

  /** @param {Conversation} conversation */
  async resumeBot(conversation) {
    await this.client.resumeBot(conversation.address);
    await this.#refreshAfterWrite(conversation);
  }

  /** @param {Conversation} conversation */
  async #refreshAfterWrite(conversation) {
    await Promise.all([conversation.refresh(), this.chats.refresh(), this.#count()]);
    // The chat may be on an older page of the list, which a refresh doesn't cover.
    const current = conversation.chat, listed = this.chats.items.find(chat => conversation.is(chat));
    if (!current || !listed) return;

    const belongs = this.query || {all: true, unread: current.unread, needs_person: current.needs_person_since}[this.shown];
    await this.chats.reload(listed, async () => belongs ? this.client.chat(current.chat) : null);
  }

  #chatList() {
    const query = typedNumber(this.query) ?? this.query;
    const shown = query ? "all" : this.shown;
    const list = new PagedList(async cursor => {
      const page = await this.client.chats(query, shown, cursor);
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
