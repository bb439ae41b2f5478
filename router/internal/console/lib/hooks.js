// Hooks that load data from the API and keep it current.
import {request, sleep} from "./api.js";
import {useEffect, useLayoutEffect, useMemo, useRef, useState} from "./preact.js";
import {streamEvents} from "./stream.js";

/** useLatest returns a ref to the value of the latest render, for callbacks that outlive a render. @template T @param {T} value */
export function useLatest(value) {
  const ref = useRef(value);
  ref.current = value;
  return ref;
}

/**
 * @template T
 * @typedef {object} Loaded
 * @property {T | undefined} data The latest result. It is undefined until the first success, and stays after a later failure.
 * @property {Error | null} error The error of the latest attempt.
 * @property {boolean} loading Whether the first attempt is still running.
 * @property {() => Promise<void>} reload Loads again, and resolves once the result is stored. It never rejects.
 */

/**
 * useLoad calls load, and starts afresh when deps change. With every, it repeats the call after that many milliseconds while the page is
 * visible. Calls never overlap, so an old result can't replace a newer one.
 * @template T
 * @param {(signal: AbortSignal, previous: T | undefined) => Promise<T>} load
 * @param {unknown[]} deps
 * @param {{every?: number}} [options]
 * @returns {Loaded<T>}
 */
export function useLoad(load, deps, {every = 0} = {}) {
  const [, redraw] = useState({});
  const latest = useLatest(load);
  const state = useMemo(() => {
    const controller = new AbortController(), {signal} = controller;
    let running = Promise.resolve(), isQueued = false;
    /** @type {Loaded<T>} */
    const result = {data: undefined, error: null, loading: true, reload() {
      if (!isQueued) running = running.then(run);
      isQueued = true;
      return running;
    }};
    async function run() {
      isQueued = false;
      if (signal.aborted) return;
      try {
        result.data = await latest.current(signal, result.data);
        result.error = null;
      } catch (e) {
        result.error = e instanceof Error ? e : new Error(String(e));
      }
      result.loading = false;
      if (!signal.aborted) redraw({});
    }
    return {controller, result};
  }, deps);
  useLayoutEffect(() => {
    state.result.reload();
    return () => state.controller.abort();
  }, [state]);
  useEffect(() => {
    if (!every) return;
    const polling = new AbortController(), {signal} = polling;
    const reload = () => document.hidden || signal.aborted ? undefined : state.result.reload();
    document.addEventListener("visibilitychange", reload, {signal});
    (async () => {
      while (!signal.aborted) await sleep(every, signal).then(reload);
    })();
    return () => polling.abort();
  }, [state, every]);
  return {...state.result};
}

/**
 * useGet loads a path of the API. If path is null, it loads nothing and data is null.
 * @param {string | null} path
 * @param {import("./api.js").Options & {every?: number}} [options]
 * @returns {Loaded<any>}
 */
export function useGet(path, {every, ...options} = {}) {
  return useLoad(async signal => path && request("GET", path, {...options, signal}), [path, JSON.stringify(options)], {every});
}

/**
 * @typedef {object} Paging
 * @property {any[]} items The items of all loaded pages.
 * @property {any} first The first page's whole response.
 * @property {boolean} hasMore
 * @property {() => Promise<void>} loadMore Appends the next page.
 */

/**
 * usePages loads a list that takes a cursor and has its items in the given field. Polling and reload fetch all loaded pages again.
 * @param {string} path @param {string} field
 * @param {import("./api.js").Options & {every?: number}} [options]
 * @returns {Loaded<any[]> & Paging}
 */
export function usePages(path, field, {every, ...options} = {}) {
  const deps = [path, JSON.stringify(options)];
  const next = useMemo(() => ({append: false, refresh: false}), deps); // what the next load has to do
  const loaded = useLoad(async (signal, /** @type {any[] | undefined} */ previous = []) => {
    const count = Math.max(1, previous.length + Number(next.append));
    const pages = next.append && !next.refresh ? [...previous] : [];
    next.append = next.refresh = false;
    while (pages.length < count && (!pages.length || pages.at(-1).next_cursor)) {
      pages.push(await request("GET", path, {...options, query: {...options.query, cursor: pages.at(-1)?.next_cursor}, signal}));
    }
    return pages;
  }, deps, {every});
  const pages = loaded.data;
  const items = useMemo(() => pages?.flatMap(page => page[field]), [pages]);
  /** @param {"append" | "refresh"} job */
  const run = job => () => {
    next[job] = true;
    return loaded.reload();
  };
  const hasMore = Boolean(pages?.at(-1).next_cursor);
  return {...loaded, data: items, items: items ?? [], first: pages?.[0], hasMore, loadMore: run("append"), reload: run("refresh")};
}

/**
 * useStreamTurn reports whether this tab may hold an event stream. Over HTTP/1.1, all tabs share six connections to a host, so only the tab
 * that was used last may. Tabs agree through local storage, because pages served over plain HTTP have no Web Locks.
 */
function useStreamTurn() {
  const storageKey = "session-manager.streaming-tab";
  const [id] = useState(() => String(Math.random()));
  const [hasTurn, setTurn] = useState(true);
  const check = () => setTurn(localStorage.getItem(storageKey) === id);
  function take() {
    localStorage.setItem(storageKey, id);
    setTurn(true);
  }

  useLayoutEffect(take, []);
  useWindowEvent("focus", take);
  useWindowEvent("storage", check);

  // A frozen tab would keep its connection without noticing that another tab has taken over.
  useWindowEvent("freeze", () => setTurn(false), {capture: true});
  useWindowEvent("resume", check, {capture: true});
  return hasTurn;
}

/**
 * useEvents calls onEvent with each of an account's events of the given comma-separated types, and returns the stream's state. It calls
 * onGap whenever the stream opens without resuming, including the first time. The caller should then reload, because it may have
 * missed events. Unless the state is "live", the caller has to poll. The state is "polling" while another tab holds the stream.
 * @param {string} cliente @param {string} types @param {(event: any) => void} onEvent @param {() => void} [onGap]
 */
export function useEvents(cliente, types, onEvent, onGap) {
  const [state, setState] = useState(/** @type {"connecting" | "live" | "reconnecting"} */ ("connecting"));
  const handlers = useLatest({onEvent, onGap});
  const position = useMemo(() => ({last: ""}), [cliente, types]);
  const hasTurn = useStreamTurn();
  useLayoutEffect(() => {
    setState("connecting");
    if (!hasTurn) return;

    const controller = new AbortController();
    streamEvents(cliente, types, position, controller.signal, {
      opened(resumed) {
        setState("live");
        if (!resumed) handlers.current.onGap?.();
      },
      event: e => handlers.current.onEvent(e),
      closed: () => setState("reconnecting"),
    });
    return () => controller.abort();
  }, [position, hasTurn]);
  return hasTurn ? state : "polling";
}

/** useDebounced returns value once it has stopped changing for a moment. @template T @param {T} value */
export function useDebounced(value, ms = 250) {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), ms);
    return () => clearTimeout(timer);
  }, [value, ms]);
  return settled;
}

/** useNow returns the current time, and renders the component again at the given interval. @param {number} ms */
export function useNow(ms) {
  const [, redraw] = useState({});
  useEffect(() => {
    const timer = setInterval(() => redraw({}), ms);
    return () => clearInterval(timer);
  }, [ms]);
  return Date.now();
}

/** useWindowEvent calls listener with each of the window's events of a type. @param {string} type @param {(e: any) => void} listener */
export function useWindowEvent(type, listener, {capture = false} = {}) {
  const latest = useLatest(listener);
  useLayoutEffect(() => {
    const controller = new AbortController();
    addEventListener(type, e => latest.current(e), {capture, signal: controller.signal});
    return () => controller.abort();
  }, [type]);
}
