// Pairing with a passkey. Only web.whatsapp.com can request the passkey from a browser, so the owner signs the challenge there.
import {button, el, field, form, notify, setText} from "./dom.js";
import {request} from "./api.js";
import {t} from "./i18n.js";

// script returns the code that signs a challenge when run on web.whatsapp.com.
const script = options => `copy(JSON.stringify((await navigator.credentials.get({publicKey: PublicKeyCredential` +
  `.parseRequestOptionsFromJSON(${JSON.stringify(options)})})).toJSON()))`;

export function passkey(signal, cliente) {
  let shown = "none";
  const text = el("textarea", {id: "passkey-script", readonly: true, rows: 4});
  const signed = el("textarea", {id: "passkey-answer", rows: 4, required: true});
  const code = el("output", {class: "big"});
  const sign = el("div", {hidden: true},
    el("p", null, t("WhatsApp requires the account owner's passkey. You have 5 minutes for each step.")),
    el("ol", null, el("li", null, t("In a browser that has the passkey, go to web.whatsapp.com and open the developer console.")),
      el("li", null, t("Run the script below. It copies a response to your clipboard.")), el("li", null, t("Paste the response below."))),
    field(t("Script for web.whatsapp.com"), text),
    form(null, t("Continue"), async () => {
      let body;
      try {
        body = JSON.parse(signed.value);
      } catch {
        throw new Error(t("This response isn't valid. Run the script again and paste the result."));
      }
      await request("POST", "passkey", {cliente, body});
      signed.value = "";
    }, field(t("Passkey response"), signed)));
  const compare = el("div", {hidden: true}, el("p", null, t("Does this code match the one on your phone?")), code,
    el("p", null, button(t("Yes, it matches"), async () => {
      await request("POST", "passkey/confirm", {cliente});
      notify(t("Phone linked."));
    }, {class: "main"})));

  return {element: el("div", {id: "passkey"}, sign, compare), async show(stage) {
    if (stage === shown) return;
    shown = stage;
    sign.hidden = stage !== "challenge";
    compare.hidden = stage !== "confirm";
    if (stage === "none") return;
    const state = await request("GET", "passkey", {cliente, signal}).catch(() => { shown = "none"; }); // retry on the next call
    if (state?.request) text.value = script(state.request);
    setText(code, state?.code ?? "");
  }};
}
