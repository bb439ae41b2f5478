// Refuses other numbers than the previous one when an account is linked again.
import {request} from "../lib/api.js";
import {formatPhone} from "../lib/format.js";
import {useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Card, Checkbox} from "../lib/ui.js";

/** @param {{cliente: string, account: import("#api").AccountDetails | null}} props */
export function ExpectedPhone({cliente, account}) {
  const lastPhone = account?.last_phone;
  const cause = account?.last_error;
  const [choice, setChoice] = useState(/** @type {boolean | null} */ (null));

  // A logout is how people change the number. This browser remembers a cleared box, which a URL for another number depends on.
  const storageKey = `session-manager.any-number.${cliente}`;
  const wasRemoved = cause?.code === "LOGGED_OUT" && !cause.message.includes("on request");

  const {data: expected, error, loading} = useLoad(async signal => {
    /** @type {string | null} */
    const stored = (await request("GET", "session/settings", {cliente, signal})).expected_phone ?? null;
    const isTicked = choice ?? (Boolean(stored) || wasRemoved && localStorage.getItem(storageKey) !== lastPhone?.slice(-4));
    const wanted = isTicked ? stored ?? lastPhone ?? null : null;
    if (wanted !== stored) await request("PATCH", "session/settings", {cliente, body: {expected_phone: wanted}});
    return wanted;
  }, [cliente, lastPhone, wasRemoved, choice]);
  if (!expected && !lastPhone) return null;

  const toggle = () => {
    localStorage.setItem(storageKey, expected ? lastPhone?.slice(-4) ?? "" : "");
    setChoice(!expected);
  };
  const phone = formatPhone(expected ?? lastPhone);
  const hint = expected ? t("Only {phone} can be linked.", {phone})
    : t("This account was linked to {phone}. If another phone scans the code, the account receives that phone's messages.", {phone});
  return html`<${Card} id="expected" title=${t("Allowed number")}>
    <${Checkbox} label=${t("Allow only this number")} hint=${hint} checked=${Boolean(expected)} disabled=${loading} onChange=${toggle} />
    ${error && html`<p class="text-bad" role="alert">${error.message}</p>`}
  <//>`;
}
