// Offers to refuse other numbers than the previous one when an account is linked again.
import {request} from "../lib/api.js";
import {formatPhone} from "../lib/format.js";
import {useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Button, Card} from "../lib/ui.js";

/** @param {{cliente: string, lastPhone?: string}} props */
export function ExpectedPhone({cliente, lastPhone}) {
  const {data, reload} = useGet("session/settings", {cliente});
  /** @type {string | null | undefined} */
  const expected = data?.expected_phone;
  if (!data || !(expected || lastPhone)) return null;

  const phone = formatPhone(expected ?? lastPhone);
  const description = expected ? t("Only {phone} can be linked.", {phone})
    : t("This account was linked to {phone}. If another phone scans the code, the account receives that phone's messages.", {phone});
  const toggle = async () => {
    await request("PATCH", "session/settings", {cliente, body: {expected_phone: expected ? null : lastPhone}});
    await reload();
  };
  return html`<${Card} id="expected" title=${t("Allowed number")} description=${description}>
    <div><${Button} onClick=${toggle}>${expected ? t("Allow any number") : t("Allow only this number")}<//></div>
  <//>`;
}
