// Troubleshooting advice for cluster problems. The texts quote deploy/README.md, which console_test.go checks.
import {t} from "./i18n.js";

const nodes = {
  silent: "The process or its machine is down, or the network to it. Other nodes take its accounts within seconds.",
  store: "The node can't reach etcd. Its accounts go on, and it takes no others.",
  whatsapp: "Check this machine's way to web.whatsapp.com, port 443, or to --proxy.",
  resting: "It takes no accounts for a minute, and longer after each further loss. Look at its load and its way to etcd",
  full: "Raise the limit or add nodes",
};

// Patterns for the problems that a node reports, each with its advice. The first match wins.
const troubles = [
  [/new-generation/, "Check --etcd and --store first."],
  [/old copy/, "Somebody has restored a backup, or --store leads to a former primary"],
  [/peer TLS/, "The node is more than one step apart from the others, or trusts another authority"],
  [/node name .*is in use/, "Two nodes have the same --node-name"],
  [/rejected (this node's|the) login/, "The password is wrong. Correct the file: the node reads it at each login"],
  [/^WhatsApp/, "The node looks for a newer version every 10 minutes and at SIGHUP."],
  [/lease/, "Neither etcd nor the database confirms that it may run accounts, so it has stopped them. It goes on by itself"],
  [/database rejects writes|^database/,
    "The database is read-only or full, or its synchronous standby is gone. Nodes go on when it takes writes"],
  [/^etcd/, "Repair etcd: the log and /cluster say what is wrong with it"],
  [/^acquiring/, "Callers get 503 at once. The node tries again, in the end every 5 s"],
];

// advice returns the cluster's problems as [problem, advice] pairs.
export function advice(cluster) {
  const all = cluster.troubles.map(text => [text, troubles.find(([pattern]) => pattern.test(text))?.[1]]);
  const {self} = cluster;
  if (self.whatsapp) all.push([t("{node} can't reach WhatsApp: {why}", {node: self.name, why: self.whatsapp}), nodes.whatsapp]);
  for (const n of cluster.nodes) {
    if (!n.alive) all.push([t("{node} doesn't answer", {node: n.name}), nodes.silent]);
    else if (n.vouched_by === "store") all.push([t("Only the store vouches for {node}", {node: n.name}), nodes.store]);
    if (n.state === "resting") all.push([t("{node} rests", {node: n.name}), nodes.resting]);
    if (n.state === "full") all.push([t("{node} is full", {node: n.name}), nodes.full]);
  }
  return all.map(([problem, help]) => [problem, help ? t(help) : ""]);
}
