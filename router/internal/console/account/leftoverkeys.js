// The API keys that still name a deleted account.
import {lossesOf, pathOf} from "../keys/losses.js";
import {nullOn, request} from "../lib/api.js";
import {t} from "../lib/i18n.js";
import {confirm} from "../lib/ui.js";

/**
 * offerToRevokeKeys asks about each key separately, because some may also serve other accounts. It reports whether it has revoked the last
 * key that named the account.
 * @param {string} cliente
 */
export async function offerToRevokeKeys(cliente) {
  let cursor = "";
  let hasRevoked = false;
  let hasKept = false;
  do {
    /** @type {{keys: import("#api").ApiKey[], next_cursor: string | null}} */
    const page = await request("GET", "keys", {query: {limit: 200, cursor}});
    for (const key of page.keys.filter(key => key.clientes.split(",").includes(cliente))) {
      if (await offerToRevoke(key, cliente)) hasRevoked = true;
      else hasKept = true;
    }
    cursor = page.next_cursor ?? "";
  } while (cursor);

  if (hasRevoked) await request("DELETE", "session", {cliente}).catch(nullOn(404)); // the plan stays while a key lists the ID
  return hasRevoked && !hasKept;
}

/** @param {import("#api").ApiKey} key @param {string} id */
async function offerToRevoke({name, clientes}, id) {
  return confirm({
    title: t("Revoke {name} too?", {name}), action: t("Revoke key"), dismiss: t("Keep key"),
    text: [t("This API key would also work for the next account with the ID {id}.", {id}), " ",
      clientes === id ? "" : t("Revoking it also ends its access to other accounts."), await lossesOf(name)],
    run: () => request("DELETE", pathOf(name)).catch(nullOn(404)),
  });
}
