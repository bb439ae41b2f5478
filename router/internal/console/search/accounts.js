// The accounts that a search names, or whose messages it can't find.
import {AccountCache} from "../accounts/cache.js";
import {nameOf, stateOf} from "../lib/accountstate.js";
import {formatPhone} from "../lib/format.js";
import {useLoad} from "../lib/hooks.js";
import {html} from "../lib/preact.js";
import {href} from "../lib/route.js";
import {Badge, Card} from "../lib/ui.js";

/** @typedef {import("#api").Account} Account */

const maxListed = 10;
const minDigits = 8;

/** @param {string} text */
const folded = text => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/** useAccounts returns the key's accounts whose number or name is q, and the disconnected ones. @param {Me} me @param {string} q */
export function useAccounts(me, q) {
  const {data: all = []} = useLoad(async signal => {
    const cache = new AccountCache(me);
    await cache.refresh(0, signal, () => {});
    return cache.list;
  }, [q]);

  const digits = q.replace(/[\s().+-]/g, "").replace(/^0+/, "");
  const numberOf = (/** @type {Account} */ a) => a.phone ?? a.last_phone ?? "";
  const hasName = (/** @type {Account} */ a) => q && folded(a.label || a.name || "").includes(folded(q));
  return {
    named: all.filter(a => hasName(a) || digits.length >= minDigits && numberOf(a).endsWith(digits)),
    disconnected: all.filter(a => a.state !== "READY" && numberOf(a)),
  };
}

/** @param {{accounts: Account[], title: string, description?: string}} props */
export function Accounts({accounts, ...rest}) {
  return accounts.length > 0 && html`<${Card} ...${rest}><ul class="plain stack tight">
    ${accounts.slice(0, maxListed).map(a => html`<li class="row" key=${a.cliente_id}>
      <a class="break" href=${href("accounts", a.cliente_id)}><bdi>${nameOf(a)}</bdi></a>
      <span class="muted">${formatPhone(a.phone ?? a.last_phone)}</span>
      <${Badge} tone=${stateOf(a).tone}>${stateOf(a).label}<//>
    </li>`)}
    ${accounts.length > maxListed && html`<li><a href=${href("accounts")}>+${accounts.length - maxListed}</a></li>`}
  </ul><//>`;
}
