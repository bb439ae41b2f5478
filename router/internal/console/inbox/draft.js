// The reply that is being written in one chat, and the attempts to send it.
import {newIdempotencyKey} from "../lib/api.js";
import {Store} from "./store.js";

/** @import {ChatMessage as Message} from "#api" */

/**
 * @typedef {{text: string, file: File | null, asDocument?: boolean, quoted: Message | null, sendAt?: string}} Content
 *   sendAt is the local time of a scheduled message.
 */
/** @typedef {Error & {status?: number}} SendError */

export class Draft extends Store {
  /** @type {Content} */
  content = {text: "", file: null, quoted: null};
  sending = false;
  /** @type {SendError | null} */
  error = null;
  /** @type {{to: string, content: Content, key: string} | null} The last attempt that may have reached the recipient. */
  #unconfirmed = null;

  get empty() { return !this.content.file && !this.content.text.trim(); }

  /** Whether an attempt has ended without an answer, so that the recipient may have the message. */
  get inDoubt() { return this.#unconfirmed !== null; }

  /** Whether sending would repeat that attempt, which is safe. */
  get isRetry() { return this.#unconfirmed !== null && sameContent(this.#unconfirmed.content, this.content); }

  /** @param {Partial<Content>} change */
  edit(change) {
    this.content = {...this.content, ...change};
    if (this.empty && !this.sending) this.error = this.#unconfirmed = null; // the user has given up on the failed message
    this.changed();
  }

  /**
   * send sends the draft and reports whether that succeeded. After a failure, the draft stays as it was.
   * @param {string} to
   * @param {(body: object, idempotencyKey: string) => Promise<unknown>} post
   */
  async send(to, post) {
    if (this.sending || this.empty) return false;
    const content = this.content, key = this.#unconfirmed?.to === to && this.isRetry ? this.#unconfirmed.key : newIdempotencyKey();
    this.sending = true;
    this.error = null;
    this.changed();
    try {
      await post(requestBody(to, content), key);
      this.#unconfirmed = null;
      this.content = remainder(this.content, content);
      return true;
    } catch (e) {
      this.error = /** @type {SendError} */ (e);
      // A rejected retry says nothing about the attempt before it, so its key stays.
      if (!rejected(this.error)) this.#unconfirmed = {to, content, key};
      else if (key !== this.#unconfirmed?.key) this.#unconfirmed = null;
      return false;
    } finally {
      this.sending = false;
      this.changed();
    }
  }
}

/**
 * rejected reports whether an error proves that the request sent nothing.
 * @param {SendError} error
 */
const rejected = ({status = 0}) => status === 503 || status >= 400 && status < 500;

/** @type {(a: Content, b: Content) => boolean} */
const sameContent = (a, b) =>
  a.text.trim() === b.text.trim() && a.file === b.file && !a.asDocument === !b.asDocument && a.quoted?.id === b.quoted?.id &&
  a.sendAt === b.sendAt;

/**
 * remainder returns what was added to a draft while it was being sent.
 * @type {(now: Content, sent: Content) => Content}
 */
const remainder = (now, sent) => ({
  text: now.text.startsWith(sent.text) ? now.text.slice(sent.text.length).trimStart() : now.text,
  file: now.file === sent.file ? null : now.file,
  asDocument: now.file !== sent.file && now.asDocument,
  quoted: now.quoted === sent.quoted ? null : now.quoted,
  sendAt: now.sendAt === sent.sendAt ? undefined : now.sendAt,
});

/**
 * @param {string} to
 * @param {Content} content
 */
function requestBody(to, {text, file, asDocument, quoted, sendAt}) {
  const schedule = sendAt ? {send_at: new Date(sendAt).toISOString()} : {};
  if (!file) return {to, message: text.trim(), reply_to: quoted?.id, by_person: true, ...schedule};

  const form = new FormData();
  const fields = {to, type: asDocument ? "document" : "auto", caption: text.trim(), reply_to: quoted?.id, by_person: "true", ...schedule};
  for (const [name, value] of Object.entries(fields)) {
    if (value) form.append(name, value);
  }
  form.append("file", file);
  return form;
}
