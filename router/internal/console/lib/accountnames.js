// The names of accounts that a response has only by ID.
import {nameOf} from "./accountstate.js";
import {request} from "./api.js";
import {useLoad} from "./hooks.js";
import {useMemo} from "./preact.js";

// Each name costs a request.
const maxNames = 100;

/** useAccountNames looks each account up once. A name is missing while it loads, or if it can't be read. @param {number[]} ids */
export function useAccountNames(ids) {
  const names = useMemo(() => /** @type {Map<number, string | null>} */ (new Map()), []);
  const wanted = [...new Set(ids)].slice(0, maxNames);
  useLoad(async signal => {
    for (const cliente of wanted) {
      if (!names.has(cliente) && !signal.aborted) names.set(cliente, await request("GET", "session", {cliente}).then(nameOf, () => null));
    }
  }, [wanted.join()]);
  return names;
}
