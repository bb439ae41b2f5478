// Instructions for killing the node that runs an account of an emulated cluster.
import {describe} from "../cluster/activity.js";
import {request} from "../lib/api.js";
import {useGet, useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Button, Dialog, ErrorState, Loading, Notice, Secret} from "../lib/ui.js";

/** @import {Cluster} from "../cluster/status.js" */
/** @typedef {{cluster: Cluster, owner: string, owners: string[]}} Status owners has each owner since the dialog was opened. */

/** FailoverButton shows nothing on a single node. @param {{cliente: string}} props */
export function FailoverButton({cliente}) {
  const [isOpen, setOpen] = useState(false);
  /** @type {Cluster | undefined} */
  const cluster = useGet("cluster").data;
  if (!cluster || cluster.nodes.length < 2) return null;

  return html`<${Button} id="try-failover" small onClick=${() => setOpen(true)}>${t("Try a failover")}<//>
    ${isOpen && html`<${Dialog} id="failover" title=${t("Try a failover")} onClose=${() => setOpen(false)}>
      <${Failover} cliente=${cliente} />
    <//>`}`;
}

/** Failover follows the account's owner, and reports what became of the previous one. @param {{cliente: string}} props */
function Failover({cliente}) {
  const {data, error, reload} = useLoad(async (signal, /** @type {Status | undefined} */ last) => {
    const [cluster, {owner}] = await Promise.all([request("GET", "cluster", {signal}), request("GET", `owners/${cliente}`, {signal})]);
    return {cluster, owner, owners: [...new Set(last?.owners).add(owner)]};
  }, [cliente], {every: 1000});
  if (error) return html`<${ErrorState} error=${error} retry=${reload} />`;
  if (!data) return html`<${Loading} />`;

  const {cluster, owner, owners} = /** @type {Status} */ (data);
  const failure = cluster.activity?.find(e => e.recovery && e.node !== owner && owners.includes(e.node));
  return html`<div class="stack">
    ${failure && html`<${Notice} role="status" title="${describe(failure)}.">${t("Close this dialog and keep chatting.")}<//>`}
    <${NextStep} cluster=${cluster} node=${owner} />
  </div>`;
}

/** @param {{cluster: Cluster, node: string}} props */
function NextStep({cluster: {nodes, self}, node}) {
  const pid = nodes.find(n => n.name === node)?.pid;
  const other = nodes.find(n => n.name !== node && n.alive && n.state === "ready");
  if (!pid) return html`<p>${t("No emulated node runs this account right now.")}</p>`;
  if (!other) return html`<p>${t("{node} runs this account, and no other node is left to take it over.", {node})}</p>`;

  if (node === self.name) {
    return html`<p>${t("{node} runs this account, but also serves this page. To kill it, continue on another node.", {node})}</p>
      <p><a id="other-console" href=${`//${other.address}/${location.hash}`}>${t("Open this page on {node}", {node: other.name})}</a></p>`;
  }
  return html`<${Secret} id="kill-command" value=${`kill -9 ${pid}`} label=${t("{node} runs this account. Kill it in a terminal:", {node})}
    hint=${t("Run the command on the cluster's machine. Another node takes over, without a new QR code.")} />`;
}
