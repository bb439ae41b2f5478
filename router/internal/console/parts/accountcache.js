// The accounts that the key can see, sorted by ID and fetched in pages.
import {request} from "./api.js";

const smallPage = 100, largePage = 500; // page sizes

export class AccountCache {
  list = [];
  isComplete = false; // whether every account has been loaded once
  #next = 0; // cursor of the background scan

  constructor(me) {
    this.allowed = me.clientes === "*" ? null : me.clientes.split(",").map(Number); // null means all accounts
  }

  // refresh reloads the page that follows the ID after, then continues the background scan. It calls changed after each page.
  async refresh(after, signal, changed) {
    if (this.allowed) return this.#refreshAllowed(changed);
    if (this.isComplete) {
      await this.#page(after, smallPage);
      changed();
      if (this.list.length <= smallPage) return;
    }
    do {
      this.#next = await this.#page(this.#next, this.list.length ? largePage : smallPage);
      if (!this.#next) this.isComplete = true;
      changed();
    } while (!this.isComplete && !signal.aborted);
  }

  async #page(after, limit) {
    const page = await request("GET", `sessions?limit=${limit}&cursor=${after}`);
    const next = Number(page.next_cursor ?? 0);
    const before = this.list.filter(a => a.cliente_id <= after);
    this.list = [...before, ...page.sessions, ...(next ? this.list.filter(a => a.cliente_id > next) : [])];
    return next;
  }

  // A key limited to specific accounts can't list accounts, so fetch each one.
  async #refreshAllowed(changed) {
    const list = [];
    for (const cliente of this.allowed) {
      const a = await request("GET", "session", {cliente}).catch(e => {
        if (e.status !== 404) throw e;
        return {cliente_id: cliente, state: "NOT_INITIALIZED", desired: "running"};
      });
      list.push(a);
    }
    this.list = list;
    this.isComplete = true;
    changed();
  }
}
