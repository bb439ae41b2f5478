// Troubleshooting advice for cluster problems. The texts quote deploy/docs/troubleshooting.md, which console_test.go checks.
import {t} from "./i18n.js";

const nodes = {
  silent: "The process, its machine or the network has failed. Other nodes take over its accounts within seconds.",
  store: "Its accounts keep running, but it can't take over others. If this affects all nodes, failover stops working.",
  whatsapp: "Check the connection from this machine to web.whatsapp.com on port 443, or to --proxy.",
  resting: "It accepts no accounts for a minute, and for longer after each further loss. Check the node's load and its connection to etcd.",
  full: "Raise the limit or add nodes.",
};

// Patterns for the problems that a node reports, each with its advice. The first match wins.
const troubles = [
  [/new-generation/, "Check --etcd and --store first. If they are correct, start a new generation."],
  [/old copy/, "A backup was restored, or --store points to a former primary. Correct --store, or accept the backup."],
  [/peer TLS/, "The node is more than one TLS step away from the other nodes, or trusts a different CA."],
  [/node name .*is in use/, "Two nodes have the same --node-name. Rename one."],
  [/rejected (this node's|the) login/, "The password is wrong. Correct the password file. The node reads it again at each login."],
  [/^WhatsApp/, "The node checks for a newer version every 10 minutes and on SIGHUP."],
  [/lease/, "Neither etcd nor the database confirms the node's lease, so it has stopped its accounts. It resumes automatically."],
  [/database rejects writes|^database/,
    "The database is read-only or full, or its synchronous standby is down. Sending resumes when it accepts writes again."],
  [/^etcd/, "Repair etcd. The log and /cluster show the cause."],
  [/^acquiring/, "Requests for new accounts return 503 immediately. The node retries at least every 5 s."],
];

// advice returns the cluster's problems as [problem, advice] pairs.
export function advice(cluster) {
  const all = cluster.troubles.map(text => [text, troubles.find(([pattern]) => pattern.test(text))?.[1]]);
  const {self} = cluster;
  if (self.whatsapp) all.push([t("{node} can't reach WhatsApp: {why}", {node: self.name, why: self.whatsapp}), nodes.whatsapp]);
  for (const n of cluster.nodes) {
    if (!n.alive) all.push([t("{node} is down", {node: n.name}), nodes.silent]);
    else if (n.vouched_by === "store") all.push([t("{node} can't reach etcd", {node: n.name}), nodes.store]);
    if (n.state === "resting") all.push([t("{node} is resting after repeated lease losses", {node: n.name}), nodes.resting]);
    if (n.state === "full") all.push([t("{node} is full", {node: n.name}), nodes.full]);
  }
  return all.map(([problem, help]) => [problem, help ? t(help) : ""]);
}
