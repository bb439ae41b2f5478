// The nodes' phrases for problems with redundancy.
import {t} from "../lib/reasons.js";

export const phrases = [
  t("This is a single node."),
  t("The database is a SQLite file on one machine."),
  t("Node {node} is missing."),
  t("Fewer than two nodes accept accounts."),
  t("The remaining nodes would have no room for all accounts."),
  t("etcd member {name} is unreachable."),
  t("etcd is unreachable or has lost its majority."),
  t("etcd rejects writes."),
  t("etcd has fewer than three members."),
  t("etcd has no member to spare: {n} of {total} are healthy."),
  t("No Postgres primary is reachable."),
  t("Postgres host {host} rejects this node:"),
  t("Postgres host {host} is unreachable."),
  t("Postgres standby {host} isn't following a primary."),
  t("Postgres hosts {first} and {second} both accept writes."),
  t("Postgres has too few synchronous standbys to commit:"),
  t("Postgres has no synchronous standby to spare:"),
  t("it has {n} and needs {required}."),
  t("Postgres has no standby."),
  t("Postgres replicates asynchronously, so a failover can lose messages and encryption keys."),
];
