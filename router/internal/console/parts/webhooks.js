// An account's webhooks, with their backlog and dead letters.
import {button, askConfirm, el, field, form, notify, setText} from "./dom.js";
import {request, poll} from "./api.js";
import {formatCount, formatTime, t} from "./i18n.js";

export function webhooks(signal, cliente) {
  const list = el("ul", {class: "hooks", id: "webhooks"}), note = el("p", {class: "empty"}, t("Loading webhooks …"));
  const shown = new Map(); // by ID
  const url = el("input", {type: "url", id: "url", required: true, placeholder: "https://hub.example/events"});
  const secret = el("p", {class: "secret", role: "status"});

  async function refresh() {
    const all = (await request("GET", "webhooks?limit=100", {cliente})).webhooks;
    for (const w of all) {
      if (!shown.has(w.id)) shown.set(w.id, hook(w.id));
      shown.get(w.id).fill(w);
      if (!shown.get(w.id).element.isConnected) list.append(shown.get(w.id).element);
    }
    for (const [id, h] of shown) {
      if (all.some(w => w.id === id)) continue;
      h.element.remove();
      shown.delete(id);
    }
    setText(note, all.length ? "" : t("There are none. Add one, and events of this account are posted to it."));
  }

  function hook(id) {
    const address = el("strong"), events = el("p", {class: "soft"}), status = el("p", {class: "how"}), result = el("p", {role: "status"});
    const deadLetters = el("ul", {class: "dead-letters"});
    const path = `webhooks/${encodeURIComponent(id)}`;
    const test = button(t("Test"), async () => {
      setText(result, t("It is being tested …"));
      const r = await request("POST", `${path}/test`, {cliente}).catch(e => ({ok: false, message: e.message}));
      result.className = r.ok ? "good" : "bad";
      setText(result, r.ok ? t("It answered {status} within {ms} ms.", {status: r.status, ms: r.duration_ms})
        : t("It failed: {why}", {why: r.message ?? r.status}));
    });
    const redrive = button(t("Deliver again"), async () => {
      const {redriven} = await request("POST", `${path}/redrive`, {cliente});
      notify(t("Events on their way again: {n}", {n: redriven}));
      deadLetters.replaceChildren();
      await refresh();
    });
    const showReasons = button(t("Show why"), async () => {
      const page = await request("GET", `${path}/deliveries?limit=20`, {cliente});
      deadLetters.replaceChildren(...page.deliveries.map(d => el("li", null, el("time", null, formatTime(d.at)), ` ${d.reason}`)));
    });
    const pause = button("", async () => {
      await request("POST", `${path}/pause`, {cliente, body: {paused: pause.value !== "paused"}});
      await refresh();
    });
    const enable = button(t("Enable"), async () => {
      await request("PATCH", path, {cliente, body: {enabled: true}});
      await refresh();
    });
    const remove = button(t("Remove"), async () => {
      if (!await askConfirm(t("Remove this webhook?"), t("Events that wait for it are not delivered."), t("Remove"))) return;
      await request("DELETE", path, {cliente});
      await refresh();
    });
    const element = el("li", null, address, events, status, result,
      el("div", {class: "buttons"}, test, redrive, showReasons, pause, enable, remove), deadLetters);
    return {element, fill(w) {
      setText(address, w.url);
      setText(events, w.events.join(", "));
      status.className = !w.enabled || w.failing_since ? "how bad" : "how";
      setText(status, [
        !w.enabled ? t("Disabled: {why}", {why: w.reason ?? t("somebody has asked for that")})
          : w.failing_since ? t("It has accepted nothing since {time}: {why}",
            {time: formatTime(w.failing_since), why: w.last_answer ?? "?"})
            : w.paused ? t("Paused") : t("It accepts events"),
        w.waiting > 0 && t("Waiting: {n}", {n: formatCount(w.waiting)}),
        w.dead > 0 && t("Given up: {n}", {n: formatCount(w.dead)})].filter(Boolean).join(" · "));
      redrive.hidden = showReasons.hidden = !w.dead;
      if (!w.dead) deadLetters.replaceChildren();
      pause.value = w.paused ? "paused" : "";
      setText(pause, w.paused ? t("Go on") : t("Pause"));
      enable.hidden = w.enabled;
    }};
  }

  const add = form({class: "inline", id: "hook"}, t("Add"), async () => {
    const created = await request("POST", "webhooks", {cliente, body: {url: url.value}});
    url.value = "";
    setText(secret, t("Its secret, shown this once: {secret}", {secret: created.secret}));
    await refresh();
  }, field(t("Add an address"), url));
  poll(3000, signal, refresh, e => { if (e) setText(note, e.message); });
  return el("section", {class: "card", "aria-labelledby": "hooks-title"},
    el("h2", {id: "hooks-title"}, t("Webhooks")), list, note, add, secret);
}
