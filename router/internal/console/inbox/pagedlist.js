// A list of chats or messages, newest first, that grows at both ends.
import {Store} from "./store.js";

/**
 * @template T
 * @typedef {{items: T[], cursor: string | null, indexing: boolean}} Page
 */

// A campaign adds thousands of chats at the top. Once a list has grown by this many items on its own, it drops its older pages.
const maxGrowth = 500;

/** @template T */
export class PagedList extends Store {
  /** @type {T[]} */
  items = [];
  /** @type {string | null} The cursor of the next older page, or null at the end. */
  cursor = null;
  loaded = false;
  /** Whether the node is still indexing old messages, so that some may be missing. */
  indexing = false;
  /** @type {Error | null} Why the last refresh failed. */
  error = null;
  /** @type {Error | null} Why the last request for an older page failed. */
  olderError = null;

  #fetchPage;
  #keyOf;
  #placeOf;
  /** Requests run one at a time, so that a slow response never overwrites a newer one. */
  #queue = Promise.resolve();
  /** @type {Promise<void> | null} */
  #nextRefresh = null;
  /** The length of the list when the user last asked for more. */
  #requested = 0;

  /**
   * @param {(cursor: string | null) => Promise<Page<T>>} fetchPage
   * @param {(item: T) => string} keyOf identifies an item
   * @param {(item: T) => string} placeOf changes when an item moves in the list
   */
  constructor(fetchPage, keyOf, placeOf = keyOf) {
    super();
    this.#fetchPage = fetchPage;
    this.#keyOf = keyOf;
    this.#placeOf = placeOf;
  }

  /** refresh loads the newest page. Older items stay if that page connects to them. */
  refresh() {
    return this.#nextRefresh ??= this.#enqueue("error", async () => {
      this.#nextRefresh = null;
      const page = await this.#fetchPage(null);
      const oldest = page.items.at(-1);
      const joint = oldest && page.cursor ? this.items.findIndex(item => this.#placeOf(item) === this.#placeOf(oldest)) : -1;
      const older = joint < 0 ? [] : this.items.slice(joint + 1);
      // The end of a list that was loaded during indexing isn't its real end.
      const keep = older.length > 0 && older.length < this.#requested + maxGrowth && (page.indexing || !this.indexing);
      if (!keep) this.cursor = page.cursor;
      this.#set(keep ? [...page.items, ...older] : page.items);
      this.indexing = page.indexing;
      this.loaded = true;
    });
  }

  /** loadOlder appends the next page, if there is one. */
  loadOlder() {
    const cursor = this.cursor;
    return this.#enqueue("olderError", async () => {
      if (!cursor || cursor !== this.cursor) return;
      const page = await this.#fetchPage(cursor);
      this.#set([...this.items, ...page.items]);
      this.cursor = page.cursor;
      this.#requested = this.items.length;
    });
  }

  /**
   * reload replaces one item with its current version, or removes it if fetchItem returns null.
   * @param {T} item
   * @param {() => Promise<T | null>} fetchItem
   */
  reload(item, fetchItem) {
    return this.#enqueue("error", async () => {
      const current = await fetchItem();
      this.items = this.items.flatMap(other => this.#keyOf(other) !== this.#keyOf(item) ? [other] : current ? [current] : []);
    });
  }

  /**
   * #set keeps the newest of the items that share a key. A chat can move between pages, and a view-once message can be stored twice.
   * @param {T[]} items
   */
  #set(items) {
    const seen = new Set();
    this.items = items.filter(item => !seen.has(this.#keyOf(item)) && seen.add(this.#keyOf(item)));
  }

  /**
   * @param {"error" | "olderError"} field where a failure is recorded
   * @param {() => Promise<void>} work
   */
  #enqueue(field, work) {
    return this.#queue = this.#queue.then(work).then(() => null, e => e).then(error => {
      this[field] = error;
      this.changed();
    });
  }
}
