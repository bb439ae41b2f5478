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
 * @param {{clientes: string, scopes: string, untouchedDefault?: string}} [access]
 */
export async function lossesOf(name, {clientes, scopes, untouchedDefault} = {clientes: "", scopes: ""}) {
  /** @param {unknown} id */
  const covers = id => clientes === "*" || clientes.split(",").includes(String(id));
  const lines = untouchedDefault && !covers(untouchedDefault) ? [lostDefault(untouchedDefault, clientes)] : [];

  /** @type {import("#api").ApiKey | null} */
  const key = await request("GET", pathOf(name), {signal: AbortSignal.timeout(5000)}).catch(() => null);
  const dependents = key?.dependents;
  if (!dependents) {
    return warning([...lines, t("The key's queued messages, Chatwoot bridges and linking URLs couldn't be counted, and may fail.")]);
  }

  /** @param {"queued_items" | "bridges" | "linking_urls"} kind @param {string} scope */
  const count = (kind, scope) => dependents.reduce((n, d) => covers(d.cliente_id) && scopes.includes(scope) ? n : n + d[kind], 0);

  const items = count("queued_items", "send");
  const bridges = count("bridges", "send");
  const links = count("linking_urls", "control");
  if (items) lines.push(t("Queued messages that will fail: {n}", {n: items}));
  if (bridges) lines.push(t("Chatwoot bridges that will stop sending: {n}", {n: bridges}));
  if (links) lines.push(t("Linking URLs that will stop working: {n}", {n: links}));
  return lines.length ? warning(lines) : null;
}

/**
 * lostDefault says what happens to requests that rely on a removed default account. A key's only account becomes its default.
 * @param {string} from
 * @param {string} to the key's new accounts
 */
const lostDefault = (from, to) => to.includes(",")
  ? t("Requests without X-Cliente-Id will no longer use account {from}.", {from})
  : t("Requests without X-Cliente-Id will use account {to} instead of {from}.", {from, to});

/** @param {string[]} lines */
const warning = lines => html`<strong id="key-losses" class="keys-losses">${lines.map(line => html`<span>${line}</span>`)}</strong>`;
