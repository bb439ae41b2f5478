// Links an account to a phone by QR code, by pairing code, or by passkey if WhatsApp requires one.
import {el, field, form, show} from "./dom.js";
import {ask, pause} from "./api.js";
import {t} from "./i18n.js";
import {passkey} from "./passkey.js";

export function pairing(me, signal, cliente, changed) {
  let waits = false, byPasskey = false, length = 1, typed = 0; // typed is the pairing code's expiry time
  const picture = el("img", {id: "qr", width: 288, height: 288, hidden: true,
    alt: t("QR code, to be scanned with WhatsApp under Linked devices")});
  const making = el("p", {class: "making"}, t("The code is being made …"));
  const left = el("progress", {max: 1, value: 1, "aria-label": t("Time that the code has left")}), seconds = el("span", {class: "soft"});
  const code = el("output", {id: "code"}), ends = el("p", {class: "soft"});
  const phone = el("input", {type: "tel", id: "phone", required: true, autocomplete: "off", placeholder: "+54 9 11 0000 0001"});
  const steps = me.may("control") && passkey(signal, cliente);
  const codes = el("div", {class: "pairing"},
    el("div", {class: "scan"}, el("div", {class: "frame"}, picture, making), left, seconds),
    el("div", null, el("h3", null, t("With its camera")),
      el("ol", null, el("li", null, t("Open WhatsApp on the phone.")), el("li", null, t("Go to Settings, Linked devices, Link a device.")),
        el("li", null, t("Point the phone at the code."))),
      me.may("control") && [el("h3", null, t("Without a camera")),
        form({id: "typed"}, t("Get a code"), makeCode, field(t("Number of the phone"), phone, t("With its country code"))), code, ends]));
  const element = el("section", {class: "card", id: "link", hidden: true, "aria-labelledby": "link-title"},
    el("h2", {id: "link-title"}, t("Link the phone")), codes, steps && steps.element);

  async function makeCode() {
    const made = await ask("POST", "pairing-code", {cliente, body: {phone: phone.value}});
    code.textContent = made.code;
    typed = Date.parse(made.expires_at);
  }

  // tick updates the countdowns and polls the QR code. Polling also keeps the node from dropping the unpaired account.
  async function tick() {
    if (byPasskey) return ask("GET", "passkey", {cliente, signal}).catch(() => {}); // only to keep the account alive
    const now = await ask("GET", "qr", {cliente, signal}).catch(e => ({qr: null, expires_in: 0, trouble: e}));
    if (signal.aborted) return;
    if (now.qr && picture.getAttribute("src") !== now.qr) {
      picture.src = now.qr;
      length = Math.max(1, now.expires_in);
    }
    if (picture.hidden && now.qr) changed().catch(() => {}); // the account is ready to be scanned
    picture.hidden = !now.qr;
    making.hidden = !picture.hidden;
    const isWaiting = !now.trouble || [404, 409].includes(now.trouble.status);
    show(making, isWaiting ? t("The code is being made …") : now.trouble.message);
    left.value = now.expires_in / length;
    show(seconds, now.qr ? t("New code in {n} s", {n: now.expires_in}) : "");
    const until = Math.round((typed - Date.now()) / 1000);
    if (typed && until <= 0) {
      typed = 0;
      code.textContent = "";
      show(ends, t("The code has expired. Get another one."));
    } else if (typed) {
      show(ends, t("Type it in on the phone: Linked devices, Link a device, Link with phone number instead. {n} s left.", {n: until}));
    }
  }

  async function run() {
    while (waits && !signal.aborted) {
      if (!document.hidden) await tick();
      await pause(1000, signal);
    }
  }

  // wait shows the codes while the account is waiting to be linked.
  return {element, wait(isWaiting, how) {
    byPasskey = how?.method === "passkey";
    codes.hidden = byPasskey;
    steps && steps.show(byPasskey ? how.stage : "none");
    element.hidden = !isWaiting;
    if (isWaiting === waits) return;
    waits = isWaiting;
    if (waits) run();
    else code.textContent = ends.textContent = "";
  }};
}
