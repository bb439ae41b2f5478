// The table of nodes, with their commands.
import {request} from "../lib/api.js";
import {formatCount} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Badge, Button, Table, Time, confirm, toast} from "../lib/ui.js";

/** @typedef {import("./status.js").ClusterNode & {lastSeen?: string}} Row A node. A missing one has lastSeen. */

/** @type {Record<string, [string, import("../lib/layout.js").Tone]>} */
const states = {
  ready: [t("In service"), "good"],
  resting: [t("Resting"), "warn"],
  draining: [t("Draining"), "info"],
  drained: [t("Drained"), "neutral"],
  cutoff: [t("Isolated"), "bad"],
  full: [t("Full"), "warn"],
};

/** stateName returns the label of a node's state. @param {string} state */
const stateName = state => states[state]?.[0] ?? state;

/**
 * rowsOf merges the cluster's members with its missing nodes, by name.
 * @param {import("./status.js").ClusterNode[]} nodes @param {import("#api").MissingNode[]} missing @returns {Row[]}
 */
export function rowsOf(nodes, missing) {
  /** @type {Map<string, Row>} */
  const rows = new Map(missing.map(({name, last_seen_at: lastSeen}) =>
    [name, {name, state: "", address: "", alive: false, owned: 0, vouched_by: "", lastSeen}]));
  for (const n of nodes) rows.set(n.name, n.alive ? n : {...n, lastSeen: rows.get(n.name)?.lastSeen});
  return [...rows.values()].sort((a, b) => a.name.localeCompare(b.name, "en", {numeric: true}));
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
      : html`<${Badge} tone="bad">${t("Down")}<//>`},
    {title: t("Version"), cell: n => html`<span class="break">${n.version ?? "–"}</span>
      ${n.keep_rollback && html`<small class="mono">--keep-rollback</small>`}`},
    {title: t("Accounts"), class: "cluster-load", cell: n => html`<span class="number">${formatCount(n.owned)}</span>
      <progress max=${Math.max(1, total)} value=${n.owned} aria-label=${t("Share of accounts on {node}", {node: n.name})} />`},
    {title: t("Actions"), class: "actions", cell: n => html`<${Command} node=${n} reload=${reload} />`},
  ];
  return html`<${Table} id="nodes" label=${t("Nodes")} columns=${columns} rows=${rows} rowKey=${(/** @type {Row} */ n) => n.name} />`;
}

/** Command is the button that suits a node's state. @param {{node: Row, reload: () => Promise<unknown>}} props */
function Command({node: {name: node, alive, state, lastSeen}, reload}) {
  /** @param {string} method @param {string} path @param {string} done */
  async function run(method, path, done) {
    await request(method, `${path}/${encodeURIComponent(node)}`);
    toast(done);
    await reload();
  }
  const drain = () => void confirm({
    title: t("Drain {node}?", {node}), action: t("Drain"), run: () => run("PUT", "drains", t("Draining {node}…", {node})),
    text: t("Its accounts will move to other nodes without losing data. It won't accept accounts until you return it to service."),
  });
  const dismiss = () => void confirm({
    title: t("Dismiss {node}?", {node}), action: t("Dismiss|node"), danger: false,
    text: t("Do this if the node won't return. It will no longer be reported as down. If it starts again, it rejoins the cluster."),
    run: () => run("DELETE", "cluster/missing", t("{node} was dismissed.", {node})),
  });
  const undrain = () => run("DELETE", "drains", t("{node} is back in service.", {node}));
  if (lastSeen) return html`<${Button} small onClick=${dismiss}>${t("Dismiss|node")}<//>`;
  if (state === "drained") return html`<${Button} small onClick=${undrain}>${t("Return to service")}<//>`;
  return alive && html`<${Button} small onClick=${drain}>${t("Drain")}<//>`;
}
