// The accounts that the key can see, sorted by ID. GET /sessions can't search, so the list loads all of them, in pages.
import {hasStatus, request} from "../lib/api.js";

/** @typedef {import("#api").Account} Account */

const smallPage = 100, largePage = 500;

export class AccountCache {
  /** @type {Account[]} */
  list = [];
  isComplete = false; // whether every account has been loaded once
  #next = 0; // the cursor of the background scan
  #me;

  /** @param {Me} me */
  constructor(me) {
    this.#me = me;
  }

  /**
   * refresh loads all accounts the first time, and calls progress after each page. Later calls cost two requests however many accounts
   * there are: one for the visible accounts, which follow the ID after, and one that continues the background scan.
   * @param {number} after @param {AbortSignal} signal @param {() => void} progress
   */
  async refresh(after, signal, progress) {
    if (!this.#me.all) return this.#loadEach(signal);
    if (this.isComplete) {
      const next = await this.#loadPage(after, smallPage, signal);
      if (!after && !next) return;
    }
    do {
      this.#next = await this.#loadPage(this.#next, this.list.length ? largePage : smallPage, signal);
      if (!this.#next) this.isComplete = true;
      progress();
    } while (!this.isComplete);
  }

  /** @param {number} after @param {number} limit @param {AbortSignal} signal */
  async #loadPage(after, limit, signal) {
    const page = await request("GET", "sessions", {query: {limit, cursor: after}, signal});
    const next = Number(page.next_cursor ?? 0);
    this.list = [...this.list.filter(a => a.cliente_id <= after), ...page.sessions, ...this.list.filter(a => next && a.cliente_id > next)];
    return next;
  }

  /** A key that is limited to specific accounts can't list accounts, so this method gets each one. @param {AbortSignal} signal */
  async #loadEach(signal) {
    const list = [];
    for (const cliente of this.#me.accounts) {
      list.push(await request("GET", "session", {cliente, signal}).catch(e => {
        if (!hasStatus(e, 404)) throw e;
        return {cliente_id: Number(cliente), state: "NOT_INITIALIZED", desired: "running"};
      }));
    }
    this.list = list.sort((a, b) => a.cliente_id - b.cliente_id);
    this.isComplete = true;
  }
}
