// The URL's fragment selects the view, as in #/accounts/51/inbox?q=order.
import {useWindowEvent} from "./hooks.js";
import {useState} from "./preact.js";

/** href returns the link to a view, such as href("accounts", 51, "inbox"). @param {(string | number)[]} segments */
export const href = (...segments) => `#/${segments.map(s => encodeURIComponent(s).replaceAll("%40", "@")).join("/")}`;

/** navigate opens a link. With replace, the Back button skips the current view. @param {string} link */
export function navigate(link, {replace = false} = {}) {
  if (replace) location.replace(link);
  else location.assign(link);
}

/** useRoute returns the decoded segments and the parameters of the current fragment. */
export function useRoute() {
  const [hash, setHash] = useState(location.hash);
  useWindowEvent("hashchange", () => setHash(location.hash));
  const [, path, query] = hash.match(/^#?([^?]*)\??(.*)$/s) ?? [];
  return {path: path.split("/").filter(Boolean).map(decode), query: new URLSearchParams(query)};
}

/** @param {string} segment */
function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
