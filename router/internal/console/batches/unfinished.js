// Warns about the batches that this browser began to queue, but didn't finish.
import {useWindowEvent} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {href} from "../lib/route.js";
import {Button, Notice} from "../lib/ui.js";
import {forgetBatch, unfinishedBatches} from "../newbatch/unfinished.js";

/** @param {{cliente: string}} props */
export function Unfinished({cliente}) {
  const [drafts, setDrafts] = useState(() => unfinishedBatches(cliente));
  const reload = () => setDrafts(unfinishedBatches(cliente));
  useWindowEvent("storage", reload);

  /** @param {string} tag */
  function dismiss(tag) {
    forgetBatch(cliente, tag);
    reload();
  }

  return drafts.map(({tag}) => html`<${Notice} key=${tag} tone="warn" action=${html`
    <${Button} small href="${href("accounts", cliente, "batches", "new")}?complete=${encodeURIComponent(tag)}">${t("Complete it")}<//>
    <${Button} small onClick=${() => dismiss(tag)}>${t("Leave it as it is")}<//>`}>
    ${t("The batch {name} was interrupted before all its messages were queued.", {name: tag})}
  <//>`);
}
