// The webhooks of one account or, outside an account, those that receive the events of all accounts.
import {request} from "../lib/api.js";
import {formatCount} from "../lib/format.js";
import {usePages} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {translateReason} from "../lib/reasons.js";
import {Async, Button, confirm, Empty, LoadMore, Menu, PageHeader, Table, toast} from "../lib/ui.js";
import {FailingAccountWebhooks} from "../overview/attention.js";
import {Attempts} from "./attempts.js";
import {BucketForm} from "./bucket.js";
import {ChatwootForm} from "./chatwoot.js";
import {DeadLetters} from "./deadletters.js";
import {WebhookForm} from "./form.js";
import {Endpoint, Expired, Health} from "./health.js";
import {SecretDialog} from "./secret.js";

/** @typedef {import("#api").Webhook} Webhook */

/** @param {ViewProps} props */
export default function Webhooks({me, cliente}) {
  const pages = usePages("webhooks", "webhooks", {cliente, query: {limit: 100}, every: 3000});
  const [dialog, setDialog] = useState(/** @type {Children} */ (null));
  const close = () => setDialog(null);

  /**
   * change makes a request about a webhook, and then reloads the list.
   * @param {string} method @param {Webhook} w @param {string} [action] @param {unknown} [body]
   */
  const change = (method, w, action = "", body) =>
    request(method, `webhooks/${encodeURIComponent(w.id)}${action}`, {cliente, body}).finally(pages.reload);

  /** @param {Webhook} w */
  const showSecret = w => setDialog(html`<${SecretDialog} webhook=${w} onClose=${close} />`);

  function add() {
    /** @param {object} body */
    async function create(body) {
      const created = await request("POST", "webhooks", {cliente, body});
      pages.reload();
      showSecret(created);
    }
    setDialog(html`<${WebhookForm} cliente=${cliente} onSave=${create} onClose=${close} />`);
  }

  /** @param {typeof ChatwootForm} form @param {string} success */
  function connect(form, success) {
    /** @param {object} body */
    async function create(body) {
      await request("POST", "webhooks", {cliente, body});
      pages.reload();
      close();
      toast(success);
    }
    setDialog(html`<${form} cliente=${cliente} onSave=${create} onClose=${close} />`);
  }

  const addBridge = () => connect(ChatwootForm, t("Chatwoot is connected."));
  const addBucket = () => connect(BucketForm, t("The bucket is connected."));

  /** @param {Webhook} w */
  function edit(w) {
    /** @param {object} body */
    async function save(body) {
      if (Object.keys(body).length) await change("PATCH", w, "", body);
      close();
      toast(t("Webhook saved."));
    }
    setDialog(html`<${w.chatwoot ? ChatwootForm : w.s3 ? BucketForm : WebhookForm} webhook=${w}
      cliente=${cliente} onSave=${save} onClose=${close} />`);
  }

  /** @param {Webhook} w */
  async function test(w) {
    const result = await change("POST", w, "/test");
    const why = [translateReason(result.message), result.response].filter(Boolean).join(" · ");
    if (!result.ok) throw new Error(t("Test failed: {why}", {why}));

    const {node, status, duration_ms: ms} = result;
    toast(node ? t("Test succeeded: HTTP {status} in {ms} ms (node: {node}).", {status, ms, node})
      : t("Test succeeded: HTTP {status} in {ms} ms.", {status, ms}));
  }

  /** @param {Webhook} w */
  async function rotate(w) {
    let rotated = w;
    const agreed = await confirm({
      title: t("Rotate the signing secret?"), action: t("Rotate secret"), danger: false,
      text: t("Requests are signed with both the old and the new secret for 24 hours. Update your endpoint within that time."),
      async run() { rotated = await change("POST", w, "/rotate-secret"); },
    });
    if (agreed) showSecret(rotated);
  }

  /** @param {Webhook} w */
  const remove = w => confirm({
    title: t("Delete this webhook?"), action: t("Delete"), run: () => change("DELETE", w),
    text: t("{url} will get no more events, and its queued and failed events are dropped.", {url: w.url || w.id}),
  });

  /** @param {Webhook} w */
  const showFailed = w => setDialog(html`<${DeadLetters} webhook=${w} cliente=${cliente} onClose=${close}
    redrive=${() => change("POST", w, "/redrive")} />`);

  /** @param {Webhook} w */
  const showAttempts = w => setDialog(html`<${Attempts} webhook=${w} me=${me} onClose=${close} />`);

  /** @param {Webhook} w */
  const menuOf = w => [
    {label: t("Edit"), icon: "edit", onSelect: () => edit(w)},
    !w.enabled && {label: t("Enable"), icon: "check-circle", onSelect: () => change("PATCH", w, "", {enabled: true})},
    w.enabled && w.held_clientes && {label: t("Retry held accounts"), icon: "refresh", onSelect: () => change("PATCH", w, "", {})},
    {label: w.paused ? t("Resume") : t("Pause"), icon: w.paused ? "play" : "pause",
      onSelect: () => change("POST", w, "/pause", {paused: !w.paused})},
    {label: t("View failed events"), icon: "list", onSelect: () => showFailed(w)},
    !w.chatwoot && !w.s3 && {label: t("Rotate secret"), icon: "key", onSelect: () => rotate(w)},
    {label: t("Delete"), icon: "trash", danger: true, onSelect: () => remove(w)},
  ];

  /** @type {import("../lib/table.js").Column<Webhook>[]} */
  const columns = [
    {title: t("Endpoint"), class: "webhooks-endpoint", cell: w => html`<${Endpoint} webhook=${w} />`},
    {title: t("Status"), class: "webhooks-health", cell: w => html`<${Health} webhook=${w} /><${Expired} webhook=${w} />`},
    {title: t("Queued|events"), class: "number", cell: w => html`
      <span class=${w.waiting ? null : "muted"}>${formatCount(w.waiting)}</span>`},
    {title: t("Failed|events"), class: "number", cell: w => !w.dead ? html`<span class="muted">0</span>` : html`
      <button type="button" class="webhooks-failed" title=${t("View failed events")} onClick=${() => showFailed(w)}>
        ${formatCount(w.dead)}
      </button>`},
    {title: t("Actions"), class: "actions", cell: w => html`
      <${Button} small onClick=${() => showAttempts(w)}>${t("Attempts")}<//>
      <${Button} small onClick=${() => test(w)}>${t("Test")}<//>
      <${Menu} small label=${t("Actions for {name}", {name: w.url || w.id})} items=${menuOf(w)} />`},
  ];

  const description = cliente ? t("These endpoints receive this account's events as signed requests.")
    : t("These endpoints receive the events of all accounts. Each account can also have its own webhooks.");
  return html`
    <${PageHeader} title=${t("Webhooks")} level=${cliente ? 2 : 1} description=${description}>
      ${Boolean(cliente) && html`<${Button} id="add-chatwoot" icon="chat" onClick=${addBridge}>${t("Connect Chatwoot")}<//>`}
      ${me.may("read") && html`<${Button} id="add-bucket" onClick=${addBucket}>${t("Connect a bucket")}<//>`}
      <${Button} id="add-webhook" kind="primary" icon="plus" onClick=${add}>${t("Add webhook")}<//>
    <//>
    ${!cliente && me.may("read") && html`<${FailingAccountWebhooks} />`}
    <div class="stack" id="webhooks"><${Async} of=${pages}>${(/** @type {Webhook[]} */ all) => all.length ? html`
      <${Table} label=${t("Webhooks")} columns=${columns} rows=${all} rowKey=${(/** @type {Webhook} */ w) => w.id} />
      <${LoadMore} of=${pages} />` : html`
      <${Empty} icon="webhook" title=${t("No webhooks yet")}>
        ${t("Add one to send incoming messages and other events to your server. Failed deliveries are retried.")}
      <//>`}
    <//></div>
    ${dialog}`;
}
