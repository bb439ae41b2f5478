// The scopes that an API key can have.
import {t} from "../lib/i18n.js";

export const scopes = [
  {name: "read", description: t("Read accounts, chats, events and QR codes.")},
  {name: "send", description: t("Send messages, and manage the outbox and groups.")},
  {name: "control", description: t("Link, stop and delete accounts, and change their settings.")},
  {name: "webhooks", description: t("Manage webhooks.")},
  {name: "metrics", description: t("Read Prometheus metrics, which cover all accounts.")},
  {name: "operator", description: t("Manage keys and the cluster, and read the audit log. Requires all accounts.")},
];
