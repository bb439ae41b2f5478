// What fails when a key is revoked or narrowed.
import {request} from "../lib/api.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";

/** @param {string} name */
export const pathOf = name => `keys/${encodeURIComponent(name)}`;

/**
 * lossesOf returns a warning about what fails if a key keeps only the given access, or null if nothing does. It never throws or waits long,
 * because nothing may prevent the revocation of a leaked key.
 * @param {string} name
 */
export async function lossesOf(name, {clientes, scopes} = {clientes: "", scopes: ""}) {
  /** @type {import("#api").ApiKey | null} */
  const key = await request("GET", pathOf(name), {signal: AbortSignal.timeout(5000)}).catch(() => null);
  const dependents = key?.dependents;
  if (!dependents) return warning([t("The key's queued messages, Chatwoot bridges and linking URLs couldn't be counted, and may fail.")]);

  /** @param {unknown} id */
  const covers = id => clientes === "*" || clientes.split(",").includes(String(id));
  /** @param {"queued_items" | "bridges" | "linking_urls"} kind @param {string} scope */
  const count = (kind, scope) => dependents.reduce((n, d) => covers(d.cliente_id) && scopes.includes(scope) ? n : n + d[kind], 0);

  const items = count("queued_items", "send");
  const bridges = count("bridges", "send");
  const links = count("linking_urls", "control");
  const lines = [];
  if (items) lines.push(t("Queued messages that will fail: {n}", {n: items}));
  if (bridges) lines.push(t("Chatwoot bridges that will stop sending: {n}", {n: bridges}));
  if (links) lines.push(t("Linking URLs that will stop working: {n}", {n: links}));
  return lines.length ? warning(lines) : null;
}

/** @param {string[]} lines */
const warning = lines => html`<strong id="key-losses" class="keys-losses">${lines.map(line => html`<span>${line}</span>`)}</strong>`;
