// An account's webhooks, with their backlog and dead letters.
import {button, askConfirm, el, field, form, notify, setText} from "./dom.js";
import {request, poll} from "./api.js";
import {formatCount, formatTime, t} from "./i18n.js";

export function webhooks(signal, cliente) {
  const list = el("ul", {class: "hooks", id: "webhooks"}), note = el("p", {class: "empty"}, t("Loading webhooks…"));
  const shown = new Map(); // by ID
  const url = el("input", {type: "url", id: "url", required: true, placeholder: "https://app.example/webhook"});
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
    setText(note, all.length ? "" : t("No webhooks yet. Add one to receive this account's events."));
  }

  function hook(id) {
    const address = el("strong"), events = el("p", {class: "soft"}), status = el("p", {class: "how"}), result = el("p", {role: "status"});
    const deadLetters = el("ul", {class: "dead-letters"});
    const path = `webhooks/${encodeURIComponent(id)}`;
    const test = button(t("Test"), async () => {
      setText(result, t("Sending a test event…"));
      const r = await request("POST", `${path}/test`, {cliente}).catch(e => ({ok: false, message: e.message}));
      result.className = r.ok ? "good" : "bad";
      setText(result, r.ok ? t("Test succeeded: HTTP {status} in {ms} ms.", {status: r.status, ms: r.duration_ms})
        : t("Test failed: {why}", {why: r.message ?? r.status}));
    });
    const redrive = button(t("Retry failed events"), async () => {
      const {redriven} = await request("POST", `${path}/redrive`, {cliente});
      notify(t("Events queued for retry: {n}", {n: redriven}));
      deadLetters.replaceChildren();
      await refresh();
    });
    const showReasons = button(t("View errors"), async () => {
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
    const remove = button(t("Delete"), async () => {
      if (!await askConfirm(t("Delete this webhook?"), t("Its queued events won't be delivered."), t("Delete"))) return;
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
        !w.enabled ? t(w.reason ? "Disabled: {why}" : "Disabled", {why: w.reason})
          : w.failing_since ? t("Failing since {time}: {why}", {time: formatTime(w.failing_since), why: w.last_answer ?? "?"})
            : w.paused ? t("Paused") : t("Active"),
        w.waiting > 0 && t("Queued: {n}", {n: formatCount(w.waiting)}),
        w.dead > 0 && t("Failed: {n}", {n: formatCount(w.dead)})].filter(Boolean).join(" · "));
      redrive.hidden = showReasons.hidden = !w.dead;
      if (!w.dead) deadLetters.replaceChildren();
      pause.value = w.paused ? "paused" : "";
      setText(pause, w.paused ? t("Resume") : t("Pause"));
      enable.hidden = w.enabled;
    }};
  }

  const add = form({class: "inline", id: "hook"}, t("Add"), async () => {
    const created = await request("POST", "webhooks", {cliente, body: {url: url.value}});
    url.value = "";
    setText(secret, t("Copy the signing secret now. It won't be shown again: {secret}", {secret: created.secret}));
    await refresh();
  }, field(t("Endpoint URL"), url));
  poll(3000, signal, refresh, e => { if (e) setText(note, e.message); });
  return el("section", {class: "card", "aria-labelledby": "hooks-title"},
    el("h2", {id: "hooks-title"}, t("Webhooks")), list, note, add, secret);
}
