// Links an account to a phone by QR code, by pairing code, or by passkey if WhatsApp requires one.
import {el, field, form, setText} from "./dom.js";
import {request, sleep} from "./api.js";
import {t} from "./i18n.js";
import {passkey} from "./passkey.js";

export function pairing(me, signal, cliente, changed) {
  let active = false, byPasskey = false, qrLifetime = 1, codeExpiry = 0; // codeExpiry is 0 without a pairing code
  const picture = el("img", {id: "qr", width: 288, height: 288, hidden: true,
    alt: t("QR code to scan in WhatsApp, under Linked devices")});
  const placeholder = el("p", {class: "placeholder"}, t("Generating QR code…"));
  const left = el("progress", {max: 1, value: 1, "aria-label": t("Time until the QR code expires")}), seconds = el("span", {class: "soft"});
  const code = el("output", {id: "code"}), codeHint = el("p", {class: "soft"});
  const phone = el("input", {type: "tel", id: "phone", required: true, autocomplete: "off", placeholder: "+54 9 11 0000 0001"});
  const steps = me.may("control") && passkey(signal, cliente);
  const codes = el("div", {class: "pairing"},
    el("div", {class: "scan"}, el("div", {class: "frame"}, picture, placeholder), left, seconds),
    el("div", null, el("h3", null, t("Scan the QR code")),
      el("ol", null, el("li", null, t("Open WhatsApp on your phone.")),
        el("li", null, t("Go to Settings > Linked devices > Link a device.")),
        el("li", null, t("Point your phone's camera at the QR code."))),
      me.may("control") && [el("h3", null, t("Or link with a phone number")),
        form({id: "typed"}, t("Get code"), requestCode, field(t("Phone number"), phone, t("Include the country code."))),
        code, codeHint]));
  const element = el("section", {class: "card", id: "link", hidden: true, "aria-labelledby": "link-title"},
    el("h2", {id: "link-title"}, t("Link a phone")), codes, steps && steps.element);

  async function requestCode() {
    const created = await request("POST", "pairing-code", {cliente, body: {phone: phone.value}});
    code.textContent = created.code;
    codeExpiry = Date.parse(created.expires_at);
  }

  // tick updates the countdowns and polls the QR code. Polling also keeps the node from dropping the unpaired account.
  async function tick() {
    if (byPasskey) return request("GET", "passkey", {cliente, signal}).catch(() => {}); // only to keep the account alive
    const result = await request("GET", "qr", {cliente, signal}).catch(e => ({qr: null, expires_in: 0, error: e}));
    if (signal.aborted) return;
    if (result.qr && picture.getAttribute("src") !== result.qr) {
      picture.src = result.qr;
      qrLifetime = Math.max(1, result.expires_in);
    }
    if (picture.hidden && result.qr) changed().catch(() => {}); // the account is ready to be scanned
    picture.hidden = !result.qr;
    placeholder.hidden = !picture.hidden;
    const isWaiting = !result.error || [404, 409].includes(result.error.status);
    setText(placeholder, isWaiting ? t("Generating QR code…") : result.error.message);
    left.value = result.expires_in / qrLifetime;
    setText(seconds, result.qr ? t("Refreshes in {n} s", {n: result.expires_in}) : "");
    const until = Math.round((codeExpiry - Date.now()) / 1000);
    if (codeExpiry && until <= 0) {
      codeExpiry = 0;
      code.textContent = "";
      setText(codeHint, t("This code has expired. Get a new one."));
    } else if (codeExpiry) {
      setText(codeHint,
        t("Enter this code in WhatsApp, under Linked devices > Link a device > Link with phone number instead. Expires in {n} s.",
          {n: until}));
    }
  }

  async function run() {
    while (active && !signal.aborted) {
      if (!document.hidden) await tick();
      await sleep(1000, signal);
    }
  }

  // update shows the codes while the account is waiting to be linked.
  return {element, update(isWaiting, state) {
    byPasskey = state?.method === "passkey";
    codes.hidden = byPasskey;
    steps && steps.show(byPasskey ? state.stage : "none");
    element.hidden = !isWaiting;
    if (isWaiting === active) return;
    active = isWaiting;
    if (active) run();
    else code.textContent = codeHint.textContent = "";
  }};
}
