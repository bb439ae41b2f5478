// The banner of an emulated node, and linking without a camera.
import {nullOn, request} from "../lib/api.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {href, navigate} from "../lib/route.js";
import {Button, Notice} from "../lib/ui.js";
import {FailoverButton} from "./failover.js";

// The manual's examples use this account and this contact.
const firstAccount = 51;
const ana = "5491100000001";

/** unlinkedAccount returns the first ID whose account is new, or can be linked again. */
async function unlinkedAccount() {
  for (let cliente = firstAccount; ; cliente++) {
    /** @type {import("#api").AccountDetails | null} */
    const account = await request("GET", "session", {cliente}).catch(nullOn(404));
    if (!account || !account.phone && account.desired === "running" && !account.restriction) return cliente;
  }
}

/** LinkButton links an account, by default a new one, and opens its chat with Ana. @param {{cliente?: string}} props */
export function LinkButton({cliente}) {
  async function link() {
    const id = cliente ?? await unlinkedAccount();
    await request("POST", "emulator/link", {cliente: id});
    navigate(href("accounts", id, "inbox", ana));
  }

  return html`<${Button} id="link-emulated" kind="primary" icon="link" onClick=${link}>${t("Link an emulated phone")}<//>`;
}

/**
 * Banner says that WhatsApp is emulated. It offers to link an account, or a failover of the open one.
 * @param {{me: Me, cliente: string}} props
 */
export function Banner({me, cliente}) {
  const mayLink = me.all && !me.isChatLimited && me.may("read") && me.may("control");
  const action = cliente ? me.may("operator") && html`<${FailoverButton} cliente=${cliente} />` : mayLink && html`<${LinkButton} />`;
  return html`<${Notice} id="emulator" tone="warn" title=${t("Nothing here is real.")} action=${action}>
    <span class=${cliente && "wide-only"}>${t("WhatsApp is emulated, and accounts last only until the emulator stops.")}</span>
  <//>`;
}
