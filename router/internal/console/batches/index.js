// An account's batches: how far each has come, and what became of its messages.
import {ApiError} from "../lib/api.js";
import {Area} from "../lib/area.js";
import {usePages} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useEffect, useState} from "../lib/preact.js";
import {href} from "../lib/route.js";
import {Async, Button, Empty, LoadMore} from "../lib/ui.js";
import {Batch, sizeOf} from "./batch.js";
import {Unfinished} from "./unfinished.js";

/** @param {TabProps} props */
export default function Batches(props) {
  const {me, cliente, path, query} = props;
  if (!me.may("send")) return html`<${List} ...${props} />`;

  const isNew = path[0] === "new";
  return html`
    ${!query.has("complete") && html`<${Unfinished} key=${`unfinished ${path}`} cliente=${cliente} />`}
    ${isNew ? html`<${Area} key=${String(query)} name="newbatch" ...${props} />` : html`
      <div class="row">
        <${Button} id="new-batch" kind="primary" icon="plus" href=${href("accounts", cliente, "batches", "new")}>${t("New batch")}<//>
      </div>
      <${List} ...${props} />`}`;
}

/** @param {TabProps} props */
function List({me, cliente, refresh}) {
  // The node counts on request, so large batches are polled less often.
  const [every, setEvery] = useState(3000);
  const pages = usePages("batches", "batches", {cliente, query: {limit: 10}, every});
  const size = pages.items.reduce((sum, batch) => sum + sizeOf(batch), 0);
  const isTooLarge = pages.error instanceof ApiError && pages.error.code === "BATCH_NOT_COUNTED";
  useEffect(() => setEvery(isTooLarge ? 300_000 : Math.max(3000, size)), [size, isTooLarge]);

  const reload = () => Promise.all([pages.reload(), refresh()]);
  return html`<div class="stack" id="batches"><${Async} of=${pages}>${(/** @type {import("#api").Batch[]} */ batches) => html`
    ${batches.map(batch => html`
      <${Batch} key=${batch.tag} batch=${batch} cliente=${cliente} maySend=${me.may("send")} reload=${reload} />`)}
    ${batches.length === 0 && html`<${Empty} icon="list" title=${t("No batches yet")}>
      ${t("Messages that you add to the outbox with the same tag form a batch. Its progress and results appear here.")}
    <//>`}
    <${LoadMore} of=${pages} />`}
  <//></div>`;
}
