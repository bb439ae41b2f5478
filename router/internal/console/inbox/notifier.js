// Decides which chats get a browser notification. It compares lists of chats, because most tabs have no event stream.
import {t} from "../lib/i18n.js";
import {href, navigate} from "../lib/route.js";
import {messageKey} from "./addresses.js";
import {chatTitle} from "./labels.js";

/** @import {Chat, ChatMessage as Message} from "#api" */

const maxBodyLength = 300;

/** @param {Chat} chat */
const keyOf = chat => chat.lid ?? chat.chat;

export class Notifier {
  /** @type {string | undefined} The time of the newest message at the first check. Older messages are never news. */
  #start;
  /** @type {Map<string, Chat>} Each chat that a person should look at, or that was recent, at the previous check. */
  #previous = new Map();
  /** @type {Set<string>} The announced messages. A chat's last one can alternate, because nodes of release 1.0 list no calls. */
  #announced = new Set();
  #inbox;
  #allChats;

  /** @param {import("./state.js").Inbox} inbox @param {boolean} allChats whether to include the chats that a bot may answer */
  constructor(inbox, allChats) {
    this.#inbox = inbox;
    this.#allChats = allChats;
  }

  /** check shows a notification for each chat that has news since the previous check. */
  async check() {
    const recent = await this.#inbox.client.chats("", "all", null);
    const chats = new Map([...this.#inbox.needingPerson, ...recent.items].map(chat => [keyOf(chat), chat]));
    if (this.#start !== undefined) {
      for (const chat of chats.values()) await this.#checkChat(chat, this.#start);
    }

    this.#start ??= recent.items[0]?.last_message.timestamp ?? "";
    this.#previous = chats;
  }

  /** @param {Chat} chat @param {string} start */
  async #checkChat(chat, start) {
    const before = this.#previous.get(keyOf(chat));
    const last = chat.last_message;
    const callsPerson = chat.needs_person_since && chat.needs_person_since !== before?.needs_person_since;
    const isWatched = this.#allChats || chat.needs_person_since || chat.bot_paused_until;
    const mayHaveNews = last.id !== before?.last_message.id && (!last.from_me || chat.unread > (before?.unread ?? 0));
    if (!callsPerson && !(isWatched && mayHaveNews)) return;

    // The bot's last words, or an automatic greeting, may follow what the customer wrote.
    const message = last.from_me ? (await this.#inbox.client.messages(chat.chat, null)).items.find(m => !m.from_me) : last;
    const name = chatTitle(chat.chat, chat);
    if (callsPerson) this.#show(t("{name} needs a person", {name}), chat, message);
    else if (message && message.timestamp >= start && !this.#announced.has(messageKey(message))) this.#show(name, chat, message);
  }

  /** @param {string} title @param {Chat} chat @param {Message | undefined} message */
  #show(title, chat, message) {
    const {client, conversation} = this.#inbox;
    if (message) this.#announced.add(messageKey(message));
    if (document.hasFocus() && conversation?.is(chat)) return;

    const body = message?.display_text?.slice(0, maxBodyLength);
    const options = {body, tag: `${client.cliente} ${keyOf(chat)}`, renotify: true}; // replaces the chat's previous notification
    const notification = new Notification(title, options);
    notification.onclick = () => {
      window.focus();
      navigate(href("accounts", client.cliente, "inbox", chat.chat));
      notification.close();
    };
  }
}
