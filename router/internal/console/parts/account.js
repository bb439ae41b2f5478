// The account view: status, messages and commands.
import {button, askConfirm, el, notify, setText} from "./dom.js";
import {request, poll} from "./api.js";
import {formatTime, t} from "./i18n.js";
import {needsPhone, since, stateOf} from "./states.js";
import {messages} from "./messages.js";
import {pairing} from "./pairing.js";
import {sendForm} from "./sendform.js";
import {settings} from "./settings.js";
import {webhooks} from "./webhooks.js";

export function account(me, signal, onError, cliente) {
  let status = null; // the latest account status
  const name = el("h1", {tabindex: -1}, t("Account {n}", {n: cliente}));
  const who = el("p", {class: "who"}), state = el("span", {class: "state", id: "state"});
  const when = el("span", {class: "soft"}), reason = el("p", {class: "reason"}), advice = el("p", {class: "advice"});
  const history = el("ol", {class: "log", id: "state-log", "aria-label": t("Recent state changes")});
  const commands = el("div", {class: "buttons", id: "commands"});
  const link = pairing(me, signal, cliente, refresh);
  const feed = me.may("read") && messages(me, signal, cliente, refresh);
  const send = me.may("send") && sendForm(cliente);
  const view = el("article", null,
    el("header", {class: "card state-card"},
      el("div", null, name, who, el("p", {role: "status"}, state, " ", when), reason, advice, history), commands),
    link.element,
    el("div", {class: "columns"},
      el("div", null, feed),
      el("div", null, send, me.may("webhooks") && webhooks(signal, cliente), me.may("control") && settings(cliente))));

  // recordChange lists the last five status changes, including failovers, while the page is open.
  let last = "";
  function recordChange(text) {
    if (last && last !== text) history.prepend(el("li", null, el("time", null, formatTime(Date.now())), " ", text));
    if (history.children.length > 5) history.lastChild.remove();
    last = text;
  }

  const command = (path, done) => async () => {
    await request("POST", `session/${path}`, {cliente});
    notify(done);
    await refresh();
  };

  const restart = button(t("Restart"), command("restart", t("Restarting the account…")));
  const start = button(t("Start"), command("start", t("Starting the account…")), {class: "main"});
  const stop = button(t("Stop"), async () => {
    const consequence =
      t("Nothing is sent or received until you start it again. WhatsApp holds incoming messages, but unlinks the account after 30 days.");
    if (!await askConfirm(t("Stop account {n}?", {n: cliente}), consequence, t("Stop"))) return;
    await command("stop", t("Account stopped."))();
  });
  const logout = button(t("Unlink"), async () => {
    const consequence = t("This logs the account out of WhatsApp until you link the phone again. Webhooks and settings are kept.");
    if (!await askConfirm(t("Unlink account {n}?", {n: cliente}), consequence, t("Unlink"))) return;
    await command("logout", t("Account unlinked."))();
  });
  const remove = button(t("Delete"), async () => {
    const consequence = t("This unlinks the phone and deletes the account's messages, webhooks and settings. You can't undo this.");
    if (!await askConfirm(t("Delete account {n}?", {n: cliente}), consequence, t("Delete"))) return;
    await request("DELETE", "session", {cliente});
    notify(t("Account deleted."));
    location.hash = "#/accounts";
  }, {class: "danger"});
  if (me.may("control")) commands.append(start, restart, stop, logout, remove);

  async function refresh() {
    status = await request("GET", "session", {cliente}).catch(e => {
      if (e.status !== 404) throw e;
      return null;
    });
    const s = status ? stateOf(status)
      : {kind: "link", name: t("New"), reason: "", advice: t("Link a phone to start sending and receiving messages.")};
    const title = status?.label || status?.name;
    setText(name, title || t("Account {n}", {n: cliente}));
    const number = status?.phone ?? status?.last_phone;
    setText(who, [title && t("Account {n}", {n: cliente}), status?.label && status.name, number && `+${number}`,
      status?.owner && t("on {node}", {node: status.owner})].filter(Boolean).join(" · "));
    setText(state, s.name);
    state.className = `state ${s.kind}`;
    const from = status && since(status);
    setText(when, from ? t("since {time}", {time: formatTime(from)}) : "");
    setText(reason, s.reason);
    setText(advice, s.advice);
    recordChange([s.name, status?.owner && t("on {node}", {node: status.owner}), s.reason].filter(Boolean).join(" · "));
    const isStopped = status?.desired === "stopped", isIdle = status?.state === "NOT_INITIALIZED";
    start.hidden = !isStopped && !isIdle;
    stop.hidden = !status || isStopped;
    restart.hidden = !status || s.kind === "link";
    logout.hidden = !status?.phone;
    remove.hidden = !status;
    const needsLink = !status || needsPhone(status) || status.pairing.stage === "waiting" && !status.phone;
    link.update(needsLink, status?.pairing);
    if (send) send.hidden = needsLink || isStopped;
    if (feed) feed.parentElement.hidden = needsLink && !feed.querySelector("li");
  }

  if (me.may("read")) poll(2000, signal, refresh, onError);
  return view;
}
