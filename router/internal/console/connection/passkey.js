// Linking with a passkey. Only web.whatsapp.com can request the passkey from a browser, so the owner signs the challenge there.
import {request} from "../lib/api.js";
import {useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Async, Button, CopyButton, Field, Form, Loading, Notice, toast} from "../lib/ui.js";

/** script returns the code that signs a challenge when it is run on web.whatsapp.com. @param {unknown} options */
const script = options => "copy(JSON.stringify((await navigator.credentials.get({publicKey: PublicKeyCredential" +
  `.parseRequestOptionsFromJSON(${JSON.stringify(options)})})).toJSON()))`;

/** @param {{me: Me, cliente: string, refresh(): Promise<void>}} props */
export function Passkey({me, cliente, refresh}) {
  const status = useGet("passkey", {cliente, every: 1000}); // polling also keeps the node from dropping the unlinked account
  if (!me.may("control")) {
    return html`<${Notice} tone="warn">
      ${t("WhatsApp requires a passkey. To continue, sign in with an API key that has the control scope.")}
    <//>`;
  }

  /** @param {FormData} data */
  async function answer(data) {
    let body;
    try {
      body = JSON.parse(String(data.get("response")));
    } catch {
      throw new Error(t("This response isn't valid. Run the script again and paste the result."));
    }
    await request("POST", "passkey", {cliente, body});
    await status.reload();
  }

  async function confirmCode() {
    await request("POST", "passkey/confirm", {cliente});
    toast(t("Code confirmed."));
    await refresh();
  }

  /** @param {import("#api").PasskeyStatus} passkey */
  function step({stage, request: challenge, code}) {
    if (stage === "none") return html`<${Loading} rows=${2} />`;
    if (stage === "confirm") {
      return html`
        <p>${t("Does this code match the one on your phone?")}</p>
        <output class="account-code">${code}</output>
        <div><${Button} kind="primary" onClick=${confirmCode}>${t("Yes, it matches")}<//></div>`;
    }
    return html`
      <p>${t("WhatsApp requires the account owner's passkey. You have 5 minutes for each step.")}</p>
      <ol class="account-steps">
        <li>${t("In a browser that has the passkey, go to web.whatsapp.com and open the developer console.")}</li>
        <li>${t("Run the script below. It copies a response to your clipboard.")}</li>
        <li>${t("Paste the response below.")}</li>
      </ol>
      <${Field} label=${t("Script for web.whatsapp.com")}>
        <textarea id="passkey-script" class="mono" readonly rows="4" value=${script(challenge)}></textarea>
      <//>
      <div><${CopyButton} text=${script(challenge)} /></div>
      <${Form} submit=${t("Continue")} onSubmit=${answer}>
        <${Field} label=${t("Passkey response")}>
          <textarea id="passkey-answer" name="response" class="mono" rows="4" required></textarea>
        <//>
      <//>`;
  }
  return html`<div id="passkey" class="stack account-passkey"><${Async} of=${status}>${step}<//></div>`;
}
