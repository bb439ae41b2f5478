// Advice for cluster problems. Texts without a placeholder quote deploy/docs/troubleshooting.md, which console_test.go checks.
import {t} from "../lib/i18n.js";
import {describe} from "./activity.js";
import {titleOf} from "./findings.js";

const advice = {
  down: t("The process, its machine or the network has failed. Other nodes take over its accounts within seconds."),
  store: t("Its accounts keep running, but it can't take over others. If this affects all nodes, failover stops working."),
  whatsapp: t("Check the connection from this machine to web.whatsapp.com on port 443, or to --proxy."),
  redundancy: t("Losing a machine now could stop all accounts or lose data."),
  full: t("Raise the limit or add nodes."),
};

/** Patterns for the problems that a node reports, each with its advice. The first match wins. @type {[RegExp, string][]} */
const troubles = [
  [/^backup/, t("Read the backup container's log, and check the bucket and the volume's free space.")],
  [/^master key/, t("Put the key file back from your copy before the node stops.")],
  [/new-generation/,
    t("Check --etcd and --store first. If the database was restored, accept the backup. Otherwise start a new generation.")],
  [/old copy/, t("A backup was restored, or --store points to a former primary. Correct --store, or accept the backup.")],
  [/peer TLS/, t("The node is more than one TLS step away from the other nodes, or trusts a different CA.")],
  [/node name .*is in use/, t("Two nodes have the same --node-name. Rename one.")],
  [/rejected (this node's|the) login/, t("The password is wrong. Correct the password file. The node reads it again at each login.")],
  [/^WhatsApp/, t("The node checks for a newer version every 10 minutes and on SIGHUP.")],
  [/lease/, t("Neither etcd nor the database confirms the node's lease, so it has stopped its accounts. It resumes automatically.")],
  [/database rejects writes|^database/,
    t("The database is down, read-only or full, or its synchronous standby is down. Sending resumes when it accepts writes again.")],
  [/^etcd/, t("Repair etcd. The log and /cluster show the cause.")],
  [/^acquiring/, t("Requests for new accounts return 503 immediately. The node retries at least every 5 s.")],
];

/**
 * problemsOf returns the cluster's problems with advice, starting with the nodes that are down. Notices aren't problems.
 * @param {import("./status.js").Cluster | null | undefined} cluster @param {import("#api").MissingNode[]} missing
 * @returns {{title: string, advice: string, since?: string, causes?: string[], isRecovered?: boolean}[]}
 */
export function problemsOf(cluster, missing) {
  /** @param {string} node @param {string} [since] */
  function down(node, since) {
    const last = cluster?.activity?.find(e => e.node === node);
    const isRecovered = last?.recovery && last.recovery.back === last.recovery.accounts;
    return {title: t("{node} is down", {node}), advice: last?.recovery ? `${describe(last)}.` : advice.down, since, isRecovered};
  }

  /** @type {ReturnType<typeof problemsOf>} */
  const all = missing.map(n => down(n.name, n.last_seen_at));
  if (!cluster) return all;

  const findings = cluster.findings?.filter(f => f.effect !== "notice") ?? [];
  all.push(...findings.map(f => ({title: titleOf(f), advice: "", since: f.since, causes: [f.message]})));
  /** fails reports whether a finding already explains a node's condition. @param {string} node @param {string[]} checks */
  const fails = (node, ...checks) => findings.some(f => f.node === node && f.effect !== "report" && checks.includes(f.check));

  /** @param {string} title @param {string} [help] */
  const add = (title, help = troubles.find(([pattern]) => pattern.test(title))?.[1] ?? "") => all.push({title, advice: help});
  for (const {name: node, alive, vouched_by: vouchedBy, state} of cluster.nodes) {
    if (!alive && !missing.some(n => n.name === node)) all.push(down(node));
    if (alive && vouchedBy === "store") add(t("{node} can't reach etcd", {node}), advice.store);
    if (state === "full" && !fails(node, "memory", "gomemlimit")) add(t("{node} is full", {node}), advice.full);
    if (state === "resting" && !fails(node, "crashes", "peers")) {
      add(t("{node} accepts no accounts for now", {node}),
        t("{node} has just joined, has lost its lease repeatedly, or doesn't match the cluster. If this lasts, read its log.", {node}));
    }
  }

  const otherTroubles = cluster.troubles.filter(text => !findings.some(f => text === `${f.node}: ${f.message}`));
  for (const text of new Set(otherTroubles)) add(text);

  const {name: node, ready, reason, whatsapp} = cluster.self;
  if (whatsapp && !fails(node, "whatsapp")) add(t("{node} can't reach WhatsApp: {why}", {node, why: whatsapp}), advice.whatsapp);
  if (!ready && !otherTroubles.length && !fails(node, "store", "peers", "disk")) add(t("{node} is not ready: {why}", {node, why: reason}));
  if (cluster.redundancy?.expected && cluster.redundancy.survives_machine_loss === false) {
    all.push({title: t("Redundancy is lost"), advice: advice.redundancy, causes: cluster.redundancy.problems});
  }
  return all;
}
