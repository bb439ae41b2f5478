// The cluster view: its problems, its nodes with their share of the accounts, and a log of changes.
import {hasStatus, messageOf, request} from "../lib/api.js";
import {formatCount, formatDateTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {translateReason} from "../lib/reasons.js";
import {Card, ErrorState, Loading, Notice, PageHeader} from "../lib/ui.js";
import {Activity} from "./activity.js";
import {titleOf} from "./findings.js";
import {Nodes, rowsOf} from "./nodes.js";
import {phrases} from "./reasons.js";
import {usePoll} from "./status.js";
import {problemsOf} from "./troubleshooting.js";

/** @typedef {{cluster: import("./status.js").Cluster, missing: import("#api").MissingNode[], missingError: string}} Status */

// The missing nodes come from the database. The rest of the view must keep working while the database hangs.
const missingTimeout = 3000;

/**
 * load reads the members before the missing nodes, so that a node that dies in between is in both lists instead of neither.
 * @param {AbortSignal} signal @param {Status | undefined} previous @returns {Promise<Status>}
 */
async function load(signal, previous) {
  const cluster = await request("GET", "cluster", {signal});
  cluster.activity ??= previous?.cluster.activity; // a load balancer may have chosen a node that is starting, or runs 1.0
  try {
    const {nodes} = await request("GET", "cluster/missing", {signal: AbortSignal.timeout(missingTimeout)});
    return {cluster, missing: nodes, missingError: ""};
  } catch (e) {
    const missingError = hasStatus(e, 503) ? messageOf(e) : t("The database didn't respond.");
    return {cluster, missing: previous?.missing ?? [], missingError};
  }
}

export default function ClusterView() {
  const {data, error, isStale, reload} = usePoll(load, 1000);
  const header = html`<${PageHeader} title=${t("Cluster")} description=${t("The nodes that run your accounts.")} />`;
  if (!data) return html`${header}${error ? html`<${ErrorState} error=${error} retry=${reload} />` : html`<${Loading} />`}`;
  const rows = rowsOf(data.cluster, data.missing);
  return html`${header}
    <${Health} status=${data} isStale=${isStale} />
    <${Nodes} rows=${rows} self=${data.cluster.self.name} isStale=${isStale} reload=${reload} />
    <${Activity} entries=${data.cluster.activity} />
    ${!isStale && html`<${Safeguards} cluster=${data.cluster} />`}`;
}

/** @param {{status: Status, isStale: boolean}} props */
function Health({status: {cluster, missing, missingError}, isStale}) {
  const problems = problemsOf(cluster, missing);
  const notices = cluster.findings?.filter(f => f.effect === "notice") ?? [];
  const accounts = formatCount(cluster.nodes.reduce((sum, n) => sum + n.owned, 0));
  return html`<div id="health" class="stack tight" role="status">
    ${isStale && html`<${Notice} tone="warn" title=${t("The cluster's status is unknown.")}>
      ${t("This node isn't responding, so what you see may be out of date.")}
    <//>`}
    ${missingError && !isStale && html`<${Notice} tone="warn" title=${t("Can't check for missing nodes.")}>${missingError}<//>`}
    ${problems.map(p => html`<${Notice} key=${p.title} tone=${p.isRecovered ? "warn" : "bad"} title=${p.title}>
      <p>${p.advice}</p><${Causes} causes=${p.causes} />
    <//>`)}
    ${!isStale && !missingError && !problems.length && html`<${Notice} tone="good" title=${t("The cluster is healthy.")}>
      ${t("Nodes: {nodes}. Running accounts: {accounts}.", {nodes: cluster.nodes.length, accounts})}
    <//>`}
    ${notices.map(f => html`<${Notice} key=${f.node + f.message} title=${titleOf(f)}><${Causes} causes=${[f.message]} /><//>`)}
    ${!isStale && cluster.redundancy?.survives_machine_loss && cluster.redundancy.problems.length > 0 &&
      html`<${Notice} tone="warn" title=${t("Redundancy needs attention.")}><${Causes} causes=${cluster.redundancy.problems} /><//>`}
  </div>`;
}

/** Causes lists sentences from the node. A health check's details stay in English. @param {{causes?: string[]}} props */
function Causes({causes}) {
  if (!causes?.length) return null;

  return html`<ul class="cluster-causes">${causes.map(english => {
    const text = translateReason(english, phrases);
    return html`<li lang=${text === english ? "en" : undefined}>${text}</li>`;
  })}</ul>`;
}

/** Safeguards shows what the cluster could recover from. @param {{cluster: Status["cluster"]}} props */
function Safeguards({cluster: {redundancy, backup, rollback}}) {
  return html`<${Card} id="safeguards" title=${t("Safeguards")}><div class="stack">
    ${redundancy && html`<${Redundancy} report=${redundancy} />`}
    ${backup && html`<${Backup} backup=${backup} />`}
    ${rollback && (!rollback.fresh || rollback.kept) && html`<${Rollback} rollback=${rollback} />`}
  </div><//>`;
}

/** @param {{title: string, children?: Children}} props */
function Safeguard({title, children}) {
  return html`<div><strong>${title}</strong><div class="muted">${children}</div></div>`;
}

/** Redundancy shows the verdict, and the causes that Health leaves out. @param {{report: import("#api").Redundancy}} props */
function Redundancy({report: {survives_machine_loss: survives, expected, problems}}) {
  const details = html`<${Causes} causes=${problems} />`;
  if (survives === null) {
    return html`<${Safeguard} title=${t("Redundancy is unknown.")}>
      ${t("The database hides its replication, or this node is starting.")}${details}
    <//>`;
  }
  if (survives) return html`<${Safeguard} title=${t("The cluster can lose any one machine.")} />`;
  return html`<${Safeguard} title=${t("This setup wouldn't survive the loss of a machine.")}>${!expected && details}<//>`;
}

/** @param {{backup: import("#api").Backup}} props */
function Backup({backup: {good_at: good, verified_at: verified, not_verified: skipped}}) {
  const title = good ? t("Last good backup: {time}.", {time: formatDateTime(good)}) : t("There is no good backup yet.");
  return html`<${Safeguard} title=${title}>
    ${verified ? t("Last trial restore: {time}", {time: formatDateTime(verified)}) : t("No trial restore has succeeded yet.")}
    <${Causes} causes=${skipped ? [`Not verified: ${skipped}`] : []} />
  <//>`;
}

/** @param {{rollback: import("#api").Rollback}} props */
function Rollback({rollback: {possible, release, kept}}) {
  if (!possible) {
    return html`<${Safeguard} title=${t("A rollback to {release} is no longer possible.", {release})}>
      ${t("A feature that needs a later release has been used. The audit log shows which.")}
    <//>`;
  }
  return html`<${Safeguard} title=${t("A rollback to {release} is possible.", {release})}>
    ${kept
      ? t("Features that would prevent it are rejected until all nodes run without --keep-rollback.")
      : t("Using a feature that needs a later release ends that. To reject such features, start the nodes with --keep-rollback.")}
  <//>`;
}
