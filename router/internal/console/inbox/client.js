// The requests that the inbox makes for one account.
import {hasStatus, nullOn, request, send} from "../lib/api.js";

/** @import {Page} from "./pagedlist.js" */
/** @import {Chat, ChatDelivery, ChatMessage as Message, OutboxItem, RejectedSend} from "#api" */
/** @typedef {"all" | "unread" | "needs_person"} Filter */

const escape = encodeURIComponent;

export class Client {
  /** @type {{at: number, list: Promise<import("#api").Blocklist>} | undefined} */
  #blocklist;

  /** @param {string} cliente @param {Me} me */
  constructor(cliente, me) {
    this.cliente = cliente;
    this.hasOptOuts = !me.isChatLimited;
    this.seesWebhooks = me.may("webhooks") && !me.isChatLimited;
    this.hasTranscriber = me.hasTranscriber;
  }

  /** @param {string} q @param {Filter} filter @param {string | null} cursor @returns {Promise<Page<Chat>>} */
  chats(q, filter, cursor, limit = 30) {
    return this.#pageWithCalls("chats", "chats", {q, unread: filter === "unread", needs_person: filter === "needs_person", cursor, limit});
  }

  /** unread returns the number of unread messages, or at least 100. */
  async unread() {
    const page = await this.chats("", "unread", null, 100);
    return page.items.reduce((sum, chat) => sum + chat.unread, 0);
  }

  /** chat returns one chat, or null if it has no messages. @param {string} jid @returns {Promise<Chat | null>} */
  async chat(jid) { return (await this.chats(jid, "all", null)).items[0] ?? null; }

  /** @param {string} chat @param {string | null} cursor @returns {Promise<Page<Message>>} */
  messages(chat, cursor) { return this.#pageWithCalls(`chats/${escape(chat)}/messages`, "messages", {cursor, limit: 50}); }

  /** @param {string} q @param {string | null} cursor @returns {Promise<Page<Message>>} */
  async search(q, cursor) {
    // The node rejects a query without words, which the user may still be typing.
    if (!/[\p{L}\p{N}\p{Extended_Pictographic}]/u.test(q)) return {items: [], cursor: null, indexing: false};
    return this.#page("messages", "messages", {q, match: "prefix", cursor, limit: 25});
  }

  /**
   * message returns one message, or null if it isn't stored.
   * @param {string} id @param {string} [chat] @returns {Promise<Message | null>}
   */
  message(id, chat) {
    const response = request("GET", `messages/${escape(id)}`, {cliente: this.cliente, query: {chat}});
    return response.catch(e => hasStatus(e, 400, 404) ? null : Promise.reject(e));
  }

  /** unsent returns a chat's outbox items that are waiting or have failed. @param {string} to @returns {Promise<OutboxItem[]>} */
  async unsent(to) { return (await this.#page("outbox", "items", {to, state: "queued,sending,failed,expired", limit: 500})).items; }

  /** rejected returns a chat's latest rejected sends, except those that a retry has resolved. @param {string} to */
  async rejected(to) {
    /** @type {RejectedSend[]} */
    const sends = (await this.#page("rejected-sends", "rejected_sends", {to, limit: 500})).items;
    return sends.filter(send => !send.resolved_at);
  }

  /** times returns when a sent message reached each state. @param {string} id @returns {Promise<Record<string, string> | undefined>} */
  async times(id) { return (await request("GET", `sends/${escape(id)}`, {cliente: this.cliente, query: {times: true}})).times; }

  /**
   * deliveries returns a message's state at each webhook or, without an ID, the chat's failed deliveries.
   * @param {string} chat @param {string} [id] @returns {Promise<ChatDelivery[]>}
   */
  async deliveries(chat, id) { return (await this.#page(`chats/${escape(chat)}/deliveries`, "deliveries", {message_id: id})).items; }

  /** @param {ChatDelivery} delivery */
  resend({webhook_id, event_id, all_accounts}) {
    return request("POST", `webhooks/${escape(webhook_id)}/redrive`, {cliente: all_accounts ? "" : this.cliente, query: {event_id}});
  }

  /** @param {string} id */
  cancel(id) { return request("DELETE", `outbox/${escape(id)}`, {cliente: this.cliente}); }

  /** send sends a message, or schedules one that has send_at. @param {object} body @param {string} key */
  send(body, key) {
    const route = (body instanceof FormData ? body.has("send_at") : "send_at" in body) ? "outbox" : "send";
    return request("POST", route, {cliente: this.cliente, body, headers: {"Idempotency-Key": key}});
  }

  /**
   * lookUp asks WhatsApp for a number.
   * @param {string} number
   * @returns {Promise<{exists: boolean, phone: string | null, error?: {message: string}}>}
   */
  async lookUp(number) {
    const body = {numbers: [number]};
    return (await request("POST", "contacts/check", {cliente: this.cliente, body})).results[0];
  }

  /** @param {string} chat */
  markRead(chat) { return request("POST", `chats/${escape(chat)}/read`, {cliente: this.cliente, body: {}}); }

  /** revoke deletes a message for everyone. @param {Message} m */
  revoke(m) { return request("DELETE", `messages/${escape(m.id)}`, {cliente: this.cliente, query: {chat: m.chat}}); }

  /** blocked returns the blocked people. That is a request to WhatsApp, so a response is reused for maxAge milliseconds. */
  async blocked(maxAge = 600_000) {
    if (!this.#blocklist || Date.now() - this.#blocklist.at >= maxAge) {
      this.#blocklist = {at: Date.now(), list: request("GET", "blocklist", {cliente: this.cliente})};
    }
    return (await this.#blocklist.list).contacts;
  }

  /** optOut returns a person's opt-out, or null. @param {string} jid @returns {Promise<import("#api").OptOut | null>} */
  optOut(jid) { return request("GET", `opt-outs/${escape(jid)}`, {cliente: this.cliente}).catch(nullOn(404)); }

  /** @param {string} jid */
  addOptOut(jid) { return request("PUT", `opt-outs/${escape(jid)}`, {cliente: this.cliente}); }

  /** @param {string} chat @param {number} minutes */
  pauseBot(chat, minutes) { return request("PUT", `chats/${escape(chat)}/bot-pause`, {cliente: this.cliente, body: {minutes}}); }

  /** @param {string} chat */
  resumeBot(chat) { return request("DELETE", `chats/${escape(chat)}/bot-pause`, {cliente: this.cliente}); }

  /** transcript returns the words of a voice note. @param {Message} m @returns {Promise<string>} */
  async transcript(m) {
    const query = {chat: m.chat, sender: m.from};
    return (await request("GET", `messages/${escape(m.id)}/transcript`, {cliente: this.cliente, query})).text;
  }

  /**
   * file returns the response with a message's file. It uses only the query of media.url, whose host may be another origin.
   * @param {Message} m @param {{thumbnail?: boolean, signal?: AbortSignal}} options
   */
  file(m, {thumbnail, signal}) {
    const query = {...Object.fromEntries(new URLSearchParams(m.media?.url?.split("?")[1])), thumbnail: thumbnail && 1};
    return send("GET", `messages/${escape(m.id)}/media`, {cliente: this.cliente, query, signal});
  }

  /**
   * #pageWithCalls includes missed calls, unless the request reaches a node of release 1.0, which rejects the parameter.
   * @param {string} path @param {string} field @param {import("../lib/api.js").Options["query"]} query
   */
  #pageWithCalls(path, field, query) {
    return this.#page(path, field, {...query, calls: true})
      .catch(e => e.code === "INVALID_REQUEST" ? this.#page(path, field, query) : Promise.reject(e));
  }

  /** @param {string} path @param {string} field @param {import("../lib/api.js").Options["query"]} query */
  async #page(path, field, query) {
    const page = await request("GET", path, {cliente: this.cliente, query}).catch(e => {
      if (e.code === "SESSION_NOT_FOUND") return {[field]: [], next_cursor: null};
      throw e;
    });
    return {items: page[field], cursor: page.next_cursor, indexing: Boolean(page.indexing)};
  }
}
