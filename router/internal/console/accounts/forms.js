// Forms that ask for an account's ID.
import {nameOf} from "../lib/accountstate.js";
import {nullOn, request} from "../lib/api.js";
import {useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {href, navigate} from "../lib/route.js";
import {Button, Card, Dialog, Field, Form, PageHeader} from "../lib/ui.js";
import {findInvited, setupText} from "./invited.js";

const idInput = () => html`<input id="cliente" name="cliente" type="number" min="1" max=${Number.MAX_SAFE_INTEGER} required />`;

/** @param {FormData} data */
const idOf = data => Number(data.get("cliente"));

/** whyTaken says why an ID can't be given to a new account, or returns "" if it is free. @param {number} id */
async function whyTaken(id) {
  const invited = await findInvited(id);
  if (invited) {
    const values = {n: id, name: nameOf(invited), setup: setupText(invited)};
    return t("ID {n} is taken by {name}. {setup} Choose another ID, or open that account from the list.", values);
  }

  const existing = await request("GET", "session", {cliente: id}).catch(nullOn(404));
  return existing ? t("Account {n} already exists. Choose another ID.", {n: id}) : "";
}

/** freeID returns the first free ID above after, or 0 if there is none. @param {number} after @param {AbortSignal} signal */
async function freeID(after, signal) {
  for (let id = after + 1; Number.isSafeInteger(id) && !signal.aborted; id++) {
    if (!await whyTaken(id)) return id;
  }
  return 0;
}

/**
 * AddAccount opens a new account's connection tab, which creates the account. highest is the highest ID in the list.
 * @param {{highest: number, onClose: () => void}} props
 */
export function AddAccount({highest, onClose}) {
  const free = useLoad(signal => freeID(highest, signal), [highest]).data;
  function enterFree() {
    const input = /** @type {HTMLInputElement} */ (document.getElementById("cliente"));
    input.value = String(free);
    input.focus();
  }

  /** @param {FormData} data */
  async function add(data) {
    const cliente = idOf(data);
    const problem = await whyTaken(cliente);
    if (problem) throw new Error(problem);
    navigate(`${href("accounts", cliente, "connection")}?new`);
  }
  return html`<${Dialog} title=${t("Add account")} description=${t("You link the phone in the next step.")} onClose=${onClose}>
    <${Form} id="new" submit=${t("Continue")} onSubmit=${add} onCancel=${onClose}>
      <${Field} label=${t("Account ID")}
        hint=${t("An ID of your choice, such as your own customer ID. It is not the phone number. API requests pass it in X-Cliente-Id.")}>
        ${idInput()}
      <//>
      <div><${Button} id="free-id" small disabled=${!free} onClick=${enterFree}>${t("Use the free ID {n}", {n: free || "…"})}<//></div>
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
