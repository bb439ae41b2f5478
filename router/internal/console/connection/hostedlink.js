// Creates the URL of a page on which the phone's owner links the account, without an API key.
import {request, urlOf} from "../lib/api.js";
import {formatDateTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Button, Card, Field, Form, Secret, confirm, toast} from "../lib/ui.js";

const hour = 3600;

/** @param {{cliente: string}} props */
export function HostedLink({cliente}) {
  const [created, setCreated] = useState(/** @type {{url: string, expires_at: string} | null} */ (null));

  /** @param {FormData} data */
  async function create(data) {
    const body = {expires_in_seconds: Number(data.get("lifetime")), business_name: data.get("business_name") || undefined};
    setCreated(await request("POST", "session/link", {cliente, body}));
  }

  const revoke = () => confirm({
    title: t("Revoke all linking URLs?"), action: t("Revoke URLs"),
    text: t("Every linking URL of this account stops working. You can create a new one afterward."),
    async run() {
      await request("DELETE", "session/link", {cliente});
      setCreated(null);
      toast(t("Linking URLs revoked."));
    },
  });
  return html`<${Card} id="hosted" title=${t("Let the phone's owner link it")}
    description=${t("Send them the URL of a page with the QR code. It needs no API key, and stops working once the phone is linked.")}
    actions=${html`<${Button} kind="ghost" small onClick=${revoke}>${t("Revoke URLs")}<//>`}>
    <${Form} class="account-inline" submit=${t("Create URL")} onSubmit=${create}>
      <${Field} label=${t("Your business's name")} optional><input name="business_name" maxlength="80" autocomplete="organization" /><//>
      <${Field} label=${t("Valid for")}>
        <select name="lifetime">
          <option value=${hour}>${t("1 hour")}</option>
          <option value=${24 * hour}>${t("24 hours")}</option>
          <option value=${7 * 24 * hour}>${t("7 days")}</option>
        </select>
      <//>
    <//>
    ${created && html`<${Secret} id="hosted-url" label=${t("Linking URL")} value=${urlOf(created.url).href}
      hint=${t("Copy it now. It won't be shown again. Anyone who has it can link a phone to this account until {time}.",
        {time: formatDateTime(created.expires_at)})} />`}
  <//>`;
}
