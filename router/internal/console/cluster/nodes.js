// The table of nodes, with their commands.
import {request} from "../lib/api.js";
import {formatCount} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Badge, Button, Table, Time, confirm, toast} from "../lib/ui.js";

/**
 * Row is a node. A missing one has lastSeen. canDrain means that another node accepts accounts.
 * @typedef {import("./status.js").ClusterNode & {lastSeen?: string, isDrained: boolean, canDrain: boolean}} Row
 */

/** @type {Record<string, [string, import("../lib/layout.js").Tone]>} */
const states = {
  ready: [t("In service"), "good"],
  resting: [t("Resting"), "warn"],
  draining: [t("Draining"), "info"],
  drained: [t("Drained"), "neutral"],
  cutoff: [t("Impaired"), "bad"],
  full: [t("Full"), "warn"],
};

/** stateName returns the label of a node's state. @param {string} state */
const stateName = state => states[state]?.[0] ?? state;

/**
 * rowsOf merges the cluster's members with its missing and drained nodes, by name.
 * @param {import("./status.js").Cluster} cluster @param {import("#api").MissingNode[]} missing @returns {Row[]}
 */
export function rowsOf({nodes, ring, drained = []}, missing) {
  const names = new Set([...nodes.map(n => n.name), ...missing.map(n => n.name), ...drained]);
  const accepting = ring.members?.filter(name => !drained.includes(name)) ?? [];

  return [...names].sort((a, b) => a.localeCompare(b, "en", {numeric: true})).map(name => {
    const node = nodes.find(n => n.name === name) ?? {name, state: "", address: "", alive: false, owned: 0, vouched_by: ""};
    return {
      ...node,
      lastSeen: node.alive ? undefined : missing.find(n => n.name === name)?.last_seen_at,
      isDrained: node.state === "drained" || drained.includes(name),
      canDrain: accepting.some(other => other !== name),
    };
  });
}

/** @param {{rows: Row[], self: string, isStale: boolean, reload: () => Promise<unknown>}} props */
export function Nodes({rows, self, isStale, reload}) {
  const total = rows.reduce((sum, n) => sum + n.owned, 0);
  /** @type {import("../lib/table.js").Column<Row>[]} */
  const columns = [
    {title: t("Node"), cell: n => html`<strong class="break">${n.name}</strong> ${n.name === self && html`<${Badge}>${t("This node")}<//>`}
      <small>${n.lastSeen ? html`${t("Last seen")} <${Time} value=${n.lastSeen} />` : n.address}</small>`},
    {title: t("State"), cell: n => n.alive
      ? html`<${Badge} tone=${isStale ? "neutral" : states[n.state]?.[1] ?? "neutral"}>${stateName(n.state)}<//>`
      : html`<${Badge} tone="bad">${t("Down")}<//> ${n.isDrained && html`<${Badge}>${t("Drained")}<//>`}`},
    {title: t("Version"), cell: n => html`<span class="break">${n.version ?? "–"}</span>
      ${n.keep_rollback && html`<small class="mono">--keep-rollback</small>`}`},
    {title: t("Accounts"), class: "cluster-load", cell: n => html`<span class="number">${formatCount(n.owned)}</span>
      <progress max=${Math.max(1, total)} value=${n.owned} aria-label=${t("Share of accounts on {node}", {node: n.name})} />`},
    {title: t("Actions"), class: "actions", cell: n => html`<${Commands} node=${n} reload=${reload} />`},
  ];
  return html`<${Table} id="nodes" label=${t("Nodes")} columns=${columns} rows=${rows} rowKey=${(/** @type {Row} */ n) => n.name} />`;
}

/** Commands shows the buttons that suit a node's state. @param {{node: Row, reload: () => Promise<unknown>}} props */
function Commands({node: {name: node, alive, lastSeen, isDrained, canDrain}, reload}) {
  /** @param {string} method @param {string} path @param {string} done */
  async function run(method, path, done) {
    await request(method, `${path}/${encodeURIComponent(node)}`);
    toast(done);
    await reload();
  }
  const drain = () => void confirm({
    title: t("Drain {node}?", {node}), action: t("Drain"), run: () => run("PUT", "drains", t("Draining {node}…", {node})),
    text: alive
      ? t("Its accounts will move to other nodes without losing data. It won't accept accounts until you return it to service.")
      : t("If it starts again, it won't accept accounts until you return it to service."),
  });
  const dismiss = () => void confirm({
    title: t("Dismiss {node}?", {node}), action: t("Dismiss|node"), danger: false,
    text: t("Do this if the node won't return. It will no longer be reported as down. If it starts again, it rejoins the cluster."),
    run: () => run("DELETE", "cluster/missing", t("{node} was dismissed.", {node})),
  });
  const undrain = () => run("DELETE", "drains", alive ? t("{node} is back in service.", {node}) : t("The drain was undone."));

  return html`
    ${isDrained && html`<${Button} small onClick=${undrain}>${t("Return to service")}<//>`}
    ${!isDrained && canDrain && html`<${Button} small onClick=${drain}>${t("Drain")}<//>`}
    ${lastSeen && html`<${Button} small onClick=${dismiss}>${t("Dismiss|node")}<//>`}`;
}
