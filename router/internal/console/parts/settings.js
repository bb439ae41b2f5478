// The settings form. It submits only changed fields, because the node redacts the proxy password.
import {el, field, form, notify} from "./dom.js";
import {request} from "./api.js";
import {t} from "./i18n.js";

export function settings(cliente) {
  const label = el("input", {id: "label", maxlength: 100});
  const proxy = el("input", {id: "proxy", placeholder: "socks5://user:password@host:1080"});
  const device = el("input", {id: "device_name", maxlength: 50});
  const pace = el("input", {id: "send_pace_ms", type: "number", min: 0, max: 3600000, required: true});
  const history = el("select", {id: "history"},
    el("option", {value: "none"}, t("Don't import")), el("option", {value: "recent"}, t("Import recent chats")));
  const read = el("input", {id: "mark_read", type: "checkbox"}), reject = el("input", {id: "reject_calls", type: "checkbox"});
  const previews = el("input", {id: "link_previews", type: "checkbox"});
  const fields = [label, proxy, device, pace, history, read, reject, previews];
  const valueOf = f => f.type === "checkbox" ? f.checked : f.type === "number" ? Number(f.value) : f.value || null;
  let before = {};

  function fill(values) {
    for (const f of fields) {
      if (f.type === "checkbox") f.checked = values[f.id];
      else f.value = values[f.id] ?? "";
    }
    before = Object.fromEntries(fields.map(f => [f.id, valueOf(f)]));
  }

  const check = (text, input) => el("label", {class: "check"}, input, el("span", null, text));
  const f = form({id: "settings"}, t("Save"), async () => {
    const change = Object.fromEntries(fields.map(f => [f.id, valueOf(f)]).filter(([name, value]) => value !== before[name]));
    fill(await request("PATCH", "session/settings", {cliente, body: change}));
    notify(t("Settings saved."));
  }, field(t("Label"), label, t("Helps you recognize this account. It is never sent to WhatsApp.")),
  field(t("Proxy"), proxy, t("Applies the next time the account connects to WhatsApp.")),
  field(t("Device name"), device, t("Applies the next time you link a phone.")),
  field(t("Chat history"), history, t("Applies the next time you link a phone.")),
  field(t("Minimum time between messages (ms)"), pace),
  check(t("Mark incoming messages as read"), read), check(t("Reject incoming calls"), reject),
  check(t("Allow link previews in Cloud API messages"), previews));

  const d = el("details", {class: "card"}, el("summary", null, el("h2", null, t("Settings"))), f);
  d.addEventListener("toggle", async () => {
    if (!d.open) return;
    fill(await request("GET", "session/settings", {cliente}).catch(e => { notify(e.message, true); d.open = false; return {}; }));
  });
  return d;
}
