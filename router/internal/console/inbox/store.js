// Connects the inbox's state classes, which know nothing about the DOM, to its components.
import {useLayoutEffect, useState} from "../lib/preact.js";

export class Store {
  /** @type {Set<() => void>} */
  #listeners = new Set();

  /**
   * subscribe calls listener after each change, and returns a function that unsubscribes.
   * @param {() => void} listener
   */
  subscribe(listener) {
    this.#listeners.add(listener);
    return () => { this.#listeners.delete(listener); };
  }

  changed() {
    for (const listener of this.#listeners) listener();
  }
}

/** useStore renders the component again whenever the store changes. @param {Store} store */
export function useStore(store) {
  const [, redraw] = useState({});
  useLayoutEffect(() => store.subscribe(() => redraw({})), [store]);
}
