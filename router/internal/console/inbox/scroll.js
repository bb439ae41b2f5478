// Scrolling: loading more at the end of a list, and keeping the reader's place in a conversation.
import {t} from "../lib/i18n.js";
import {html, useEffect, useLayoutEffect, useMemo, useRef, useState} from "../lib/preact.js";
import {Button} from "../lib/ui.js";

/**
 * useInView reports whether an element is in or near the visible part of its list. With once, it stays true.
 * @param {{current: HTMLElement | null}} ref
 */
export function useInView(ref, {once = false} = {}) {
  const [isInView, setInView] = useState(false);
  useEffect(() => {
    if (!ref.current) return;
    const observer = new IntersectionObserver(entries => {
      setInView(before => once && before || Boolean(entries.at(-1)?.isIntersecting));
    }, {root: ref.current.closest(".inbox-scroll"), rootMargin: "200px 0px"});
    observer.observe(ref.current);
    return () => observer.disconnect();
  }, []);
  return isInView;
}

/**
 * Older is the button for a list's next page. With automatic, coming into view presses it.
 * @param {{list: import("./pagedlist.js").PagedList<any>, label: string, automatic?: boolean}} props
 */
export function Older({list, ...props}) {
  // Each page gets a new observer, so that an outdated "in view" never loads a second page.
  return list.cursor && html`<${OlderButton} key=${list.cursor} list=${list} ...${props} />`;
}

/** @param {Parameters<typeof Older>[0]} props */
function OlderButton({list, label, automatic}) {
  const box = useRef(/** @type {HTMLElement | null} */ (null));
  const isLoading = useInView(box) && automatic && !list.olderError;
  useEffect(() => { if (isLoading) list.loadOlder(); }, [isLoading]);
  return html`<div class="inbox-older" ref=${box}>
    ${list.olderError && html`<p class="text-bad" role="alert">${list.olderError.message}</p>`}
    <${Button} small busy=${isLoading} onClick=${() => list.loadOlder()}>${list.olderError ? t("Try again") : label}<//>
  </div>`;
}

/**
 * useScrollAnchor keeps a conversation at its end while the reader is there. Otherwise it keeps the topmost visible message still when
 * content is added above it. Browsers' own scroll anchoring is off at the very top, which is where older pages arrive.
 */
export function useScrollAnchor() {
  const ref = useRef(/** @type {HTMLElement | null} */ (null));
  const [isAtEnd, setAtEnd] = useState(true);
  const anchor = useMemo(() => {
    let follows = true, top = 0, scrollTop = 0;
    /** @type {HTMLElement | undefined} */
    let message;

    function measure() {
      const box = ref.current;
      if (!box) return;
      scrollTop = box.scrollTop;
      follows = box.scrollHeight - box.clientHeight - scrollTop < 24;
      const messages = /** @type {NodeListOf<HTMLElement>} */ (box.querySelectorAll("[data-id]"));
      message = [...messages].find(m => m.offsetTop + m.offsetHeight > scrollTop);
      top = message?.offsetTop ?? 0;
      setAtEnd(follows);
    }
    function restore() {
      const box = ref.current;
      if (!box) return;
      // Scroll events come a frame late, so the reader may have left the end already.
      if (follows && box.scrollTop >= scrollTop) box.scrollTop = box.scrollHeight;
      else if (message?.isConnected && message.offsetTop !== top) box.scrollTop += message.offsetTop - top;
      measure();
    }
    return {
      restore,
      /** release stops following the end, for content that the reader is about to expand. */
      release() { follows = false; },
      toEnd() {
        if (ref.current) ref.current.scrollTop = ref.current.scrollHeight;
        measure();
      },
      /** @param {string} id */
      toMessage(id) {
        ref.current?.querySelector(`[data-id="${CSS.escape(id)}"]`)?.scrollIntoView({block: "center"});
        measure();
      },
    };
  }, []);
  useLayoutEffect(anchor.restore);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(anchor.restore);
    for (const element of [ref.current, ref.current?.firstElementChild]) if (element) observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return {ref, isAtEnd, ...anchor};
}
