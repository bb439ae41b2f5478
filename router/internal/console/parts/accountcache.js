// The accounts that the key can see, sorted by ID and fetched in pages.
import {ask} from "./api.js";

const visible = 100, many = 500; // page sizes

export class Roster {
  list = [];
  isWhole = false; // whether every account has been loaded once
  #next = 0; // cursor of the background scan

  constructor(me) {
    this.some = me.clientes === "*" ? null : me.clientes.split(",").map(Number);
  }

  // refresh reloads the page that follows the ID after, then continues the background scan. It calls changed after each page.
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

  // A key limited to specific accounts can't list accounts, so fetch each one.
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
