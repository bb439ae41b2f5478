// The send form. After an unknown outcome, a retry reuses the idempotency key, so the message isn't delivered twice.
import {el, field, form, notify} from "./dom.js";
import {request} from "./api.js";
import {t} from "./i18n.js";

const newKey = () => `page-${[...crypto.getRandomValues(new Uint32Array(4))].map(n => n.toString(36)).join("")}`;

// typeOf returns the message type for a file. Formats that WhatsApp can't show inline are sent as documents.
function typeOf(file) {
  if (/^image\/(jpeg|png)$/.test(file.type)) return "image";
  return file.type === "video/mp4" ? "video" : "document";
}

export function sendForm(cliente) {
  const to = el("input", {id: "to", required: true, autocomplete: "off", inputmode: "tel", placeholder: "+54 9 11 0000 0001"});
  const text = el("textarea", {id: "text", rows: 2});
  const file = el("input", {type: "file", id: "file"});
  let key = newKey();

  async function send() {
    let body = {to: to.value, message: text.value};
    if (file.files.length) {
      const [one] = file.files;
      body = new FormData();
      const fields = {to: to.value, type: typeOf(one), caption: text.value, filename: one.name};
      for (const [name, value] of Object.entries(fields)) body.append(name, value);
      body.append("file", one);
    } else if (!text.value.trim()) {
      text.focus();
      throw new Error(t("Enter a message or choose a file."));
    }
    try {
      await request("POST", "send", {cliente, body, headers: {"Idempotency-Key": key}});
    } catch (e) {
      if (![0, 502, 504].includes(e.status)) {
        key = newKey();
        throw e;
      }
      throw new Error(t("Couldn't confirm that the message was sent. You can send it again without creating a duplicate."), {cause: e});
    }
    key = newKey();
    notify(t("Message sent."));
    text.value = file.value = "";
    text.focus();
  }

  const f = form({id: "send"}, t("Send"), send, field(t("To"), to), field(t("Message"), text), field(t("File"), file));
  f.addEventListener("input", () => { key = newKey(); }); // an edit makes it a new message
  return el("section", {class: "card", "aria-labelledby": "send-title"}, el("h2", {id: "send-title"}, t("Send a message")), f);
}
