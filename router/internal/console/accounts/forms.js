// Forms that ask for an account's ID.
import {nullOn, request} from "../lib/api.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {href, navigate} from "../lib/route.js";
import {Card, Dialog, Field, Form, PageHeader} from "../lib/ui.js";

const idInput = () => html`<input id="cliente" name="cliente" type="number" min="1" max=${Number.MAX_SAFE_INTEGER} required />`;

/** @param {FormData} data */
const idOf = data => Number(data.get("cliente"));

/** AddAccount opens a new account's connection tab, which creates the account. @param {{onClose: () => void}} props */
export function AddAccount({onClose}) {
  /** @param {FormData} data */
  async function add(data) {
    const cliente = idOf(data);
    const existing = await request("GET", "session", {cliente}).catch(nullOn(404));
    if (existing) throw new Error(t("Account {n} already exists. Choose another ID.", {n: cliente}));
    navigate(`${href("accounts", cliente, "connection")}?new`);
  }
  return html`<${Dialog} title=${t("Add account")} description=${t("You link the phone in the next step.")} onClose=${onClose}>
    <${Form} id="new" submit=${t("Continue")} onSubmit=${add} onCancel=${onClose}>
      <${Field} label=${t("Account ID")}
        hint=${t("An ID of your choice, such as your own customer ID. It is not the phone number. API requests pass it in X-Cliente-Id.")}>
        ${idInput()}
      <//>
    <//>
  <//>`;
}

/** OpenAccount replaces the list for a key that can't read accounts. */
export function OpenAccount() {
  return html`
    <${PageHeader} title=${t("Accounts")} description=${t("Your API key can't list accounts. Enter an account's ID to open it.")} />
    <${Card} class="accounts-open">
      <${Form} submit=${t("Open")} onSubmit=${(/** @type {FormData} */ data) => navigate(href("accounts", idOf(data)))}>
        <${Field} label=${t("Account ID")}>${idInput()}<//>
      <//>
    <//>`;
}
