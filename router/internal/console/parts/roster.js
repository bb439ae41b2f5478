// The accounts that a key may see, in the order of their numbers. The node gives them in pages.
import {ask} from "./api.js";

const visible = 100, many = 500; // accounts of a page

export class Roster {
  list = [];
  isWhole = false; // whether each account was there at least once
  #next = 0; // after which account the next look at all of them goes on

  constructor(me) {
    this.some = me.clientes === "*" ? null : me.clientes.split(",").map(Number);
  }

  // refresh renews the accounts after a number, and then some of the others. changed is called after each page.
  async refresh(after, signal, changed) {
    if (this.some) return this.#refreshSome(changed);
    if (this.isWhole) {
      await this.#page(after, visible);
      changed();
      if (this.list.length <= visible) return;
    }
    do {
      this.#next = await this.#page(this.#next, this.list.length ? many : visible);
      if (!this.#next) this.isWhole = true;
      changed();
    } while (!this.isWhole && !signal.aborted);
  }

  async #page(after, limit) {
    const page = await ask("GET", `sessions?limit=${limit}&cursor=${after}`);
    const next = Number(page.next_cursor ?? 0);
    const before = this.list.filter(a => a.cliente_id <= after);
    this.list = [...before, ...page.sessions, ...(next ? this.list.filter(a => a.cliente_id > next) : [])];
    return next;
  }

  // A key for some accounts can't list them all: it asks for each.
  async #refreshSome(changed) {
    const list = [];
    for (const cliente of this.some) {
      const a = await ask("GET", "session", {cliente}).catch(e => {
        if (e.status !== 404) throw e;
        return {cliente_id: cliente, state: "NOT_INITIALIZED", desired: "running"};
      });
      list.push(a);
    }
    this.list = list;
    this.isWhole = true;
    changed();
  }
}
