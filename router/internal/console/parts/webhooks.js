// An account's webhooks, with their backlog and dead letters.
import {button, confirmed, el, field, form, say, show} from "./dom.js";
import {ask, every} from "./api.js";
import {count, moment, t} from "./i18n.js";

export function webhooks(signal, cliente) {
  const list = el("ul", {class: "hooks", id: "webhooks"}), note = el("p", {class: "empty"}, t("Loading webhooks …"));
  const shown = new Map(); // by ID
  const url = el("input", {type: "url", id: "url", required: true, placeholder: "https://hub.example/events"});
  const secret = el("p", {class: "secret", role: "status"});

  async function refresh() {
    const all = (await ask("GET", "webhooks?limit=100", {cliente})).webhooks;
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
    show(note, all.length ? "" : t("There are none. Add one, and events of this account are posted to it."));
  }

  function hook(id) {
    const address = el("strong"), events = el("p", {class: "soft"}), how = el("p", {class: "how"}), result = el("p", {role: "status"});
    const letters = el("ul", {class: "letters"});
    const path = `webhooks/${encodeURIComponent(id)}`;
    const test = button(t("Test"), async () => {
      show(result, t("It is being tested …"));
      const r = await ask("POST", `${path}/test`, {cliente}).catch(e => ({ok: false, message: e.message}));
      result.className = r.ok ? "good" : "bad";
      show(result, r.ok ? t("It answered {status} within {ms} ms.", {status: r.status, ms: r.duration_ms})
        : t("It failed: {why}", {why: r.message ?? r.status}));
    });
    const again = button(t("Deliver again"), async () => {
      const {redriven} = await ask("POST", `${path}/redrive`, {cliente});
      say(t("Events on their way again: {n}", {n: redriven}));
      letters.replaceChildren();
      await refresh();
    });
    const why = button(t("Show why"), async () => {
      const page = await ask("GET", `${path}/deliveries?limit=20`, {cliente});
      letters.replaceChildren(...page.deliveries.map(d => el("li", null, el("time", null, moment(d.at)), ` ${d.reason}`)));
    });
    const pause = button("", async () => {
      await ask("POST", `${path}/pause`, {cliente, body: {paused: pause.value !== "paused"}});
      await refresh();
    });
    const enable = button(t("Enable"), async () => {
      await ask("PATCH", path, {cliente, body: {enabled: true}});
      await refresh();
    });
    const remove = button(t("Remove"), async () => {
      if (!await confirmed(t("Remove this webhook?"), t("Events that wait for it are not delivered."), t("Remove"))) return;
      await ask("DELETE", path, {cliente});
      await refresh();
    });
    const element = el("li", null, address, events, how, result,
      el("div", {class: "buttons"}, test, again, why, pause, enable, remove), letters);
    return {element, fill(w) {
      show(address, w.url);
      show(events, w.events.join(", "));
      how.className = !w.enabled || w.failing_since ? "how bad" : "how";
      show(how, [
        !w.enabled ? t("Disabled: {why}", {why: w.reason ?? t("somebody has asked for that")})
          : w.failing_since ? t("It has accepted nothing since {time}: {why}", {time: moment(w.failing_since), why: w.last_answer ?? "?"})
            : w.paused ? t("Paused") : t("It accepts events"),
        w.waiting > 0 && t("Waiting: {n}", {n: count(w.waiting)}),
        w.dead > 0 && t("Given up: {n}", {n: count(w.dead)})].filter(Boolean).join(" · "));
      again.hidden = why.hidden = !w.dead;
      if (!w.dead) letters.replaceChildren();
      pause.value = w.paused ? "paused" : "";
      show(pause, w.paused ? t("Go on") : t("Pause"));
      enable.hidden = w.enabled;
    }};
  }

  const add = form({class: "inline", id: "hook"}, t("Add"), async () => {
    const made = await ask("POST", "webhooks", {cliente, body: {url: url.value}});
    url.value = "";
    show(secret, t("Its secret, shown this once: {secret}", {secret: made.secret}));
    await refresh();
  }, field(t("Add an address"), url));
  every(3000, signal, refresh, e => { if (e) show(note, e.message); });
  return el("section", {class: "card", "aria-labelledby": "hooks-title"},
    el("h2", {id: "hooks-title"}, t("Webhooks")), list, note, add, secret);
}
