// The account view: status, messages and commands.
import {button, confirmed, el, say, show} from "./dom.js";
import {ask, every} from "./api.js";
import {moment, t} from "./i18n.js";
import {needsPhone, since, stateOf} from "./states.js";
import {messages} from "./messages.js";
import {pairing} from "./pairing.js";
import {sending} from "./sendform.js";
import {settings} from "./settings.js";
import {webhooks} from "./webhooks.js";

export function account(me, signal, failed, cliente) {
  let now = null; // the latest account status
  const name = el("h1", {tabindex: -1}, t("Account {n}", {n: cliente}));
  const who = el("p", {class: "who"}), state = el("span", {class: "state", id: "state"});
  const when = el("span", {class: "soft"}), reason = el("p", {class: "reason"}), advice = el("p", {class: "advice"});
  const past = el("ol", {class: "log", id: "past", "aria-label": t("What has happened")});
  const orders = el("div", {class: "buttons", id: "orders"});
  const link = pairing(me, signal, cliente, refresh);
  const feed = me.may("read") && messages(me, signal, cliente, refresh);
  const send = me.may("send") && sending(cliente);
  const view = el("article", null,
    el("header", {class: "card state-card"},
      el("div", null, name, who, el("p", {role: "status"}, state, " ", when), reason, advice, past), orders),
    link.element,
    el("div", {class: "columns"},
      el("div", null, feed),
      el("div", null, send, me.may("webhooks") && webhooks(signal, cliente), me.may("control") && settings(cliente))));

  // remember lists the last five status changes, including failovers, while the page is open.
  let last = "";
  function remember(text) {
    if (last && last !== text) past.prepend(el("li", null, el("time", null, moment(Date.now())), " ", text));
    if (past.children.length > 5) past.lastChild.remove();
    last = text;
  }

  const order = (path, done) => async () => {
    await ask("POST", `session/${path}`, {cliente});
    say(done);
    await refresh();
  };

  const restart = button(t("Restart"), order("restart", t("The session begins anew.")));
  const start = button(t("Start"), order("start", t("The account starts.")), {class: "main"});
  const stop = button(t("Stop"), async () => {
    const consequence = t("It sends and receives nothing until you start it. WhatsApp keeps what arrives, and unlinks it after 30 days.");
    if (await confirmed(t("Stop account {n}?", {n: cliente}), consequence, t("Stop"))) await order("stop", t("The account is stopped."))();
  });
  const logout = button(t("Log out"), async () => {
    const consequence = t("WhatsApp unlinks this device. To go on, the phone has to link it again. Webhooks and settings stay.");
    if (!await confirmed(t("Log account {n} out?", {n: cliente}), consequence, t("Log out"))) return;
    await order("logout", t("The account is logged out."))();
  });
  const remove = button(t("Delete"), async () => {
    const consequence = t("It is logged out, and all that is stored of it is deleted: messages, webhooks, settings. This can't be undone.");
    if (!await confirmed(t("Delete account {n}?", {n: cliente}), consequence, t("Delete"))) return;
    await ask("DELETE", "session", {cliente});
    say(t("The account is deleted."));
    location.hash = "#/accounts";
  }, {class: "danger"});
  if (me.may("control")) orders.append(start, restart, stop, logout, remove);

  async function refresh() {
    now = await ask("GET", "session", {cliente}).catch(e => {
      if (e.status !== 404) throw e;
      return null;
    });
    const s = now ? stateOf(now) : {kind: "link", name: t("New"), reason: "", advice: t("Link it to its phone by one of the codes below.")};
    show(name, now?.name || t("Account {n}", {n: cliente}));
    const number = now?.phone ?? now?.last_phone;
    show(who, [now?.name && t("Account {n}", {n: cliente}), number && `+${number}`, now?.owner && t("on {node}", {node: now.owner})]
      .filter(Boolean).join(" · "));
    show(state, s.name);
    state.className = `state ${s.kind}`;
    const from = now && since(now);
    show(when, from ? t("since {time}", {time: moment(from)}) : "");
    show(reason, s.reason);
    show(advice, s.advice);
    remember([s.name, now?.owner && t("on {node}", {node: now.owner}), s.reason].filter(Boolean).join(" · "));
    const isStopped = now?.desired === "stopped", isIdle = now?.state === "NOT_INITIALIZED";
    start.hidden = !isStopped && !isIdle;
    stop.hidden = !now || isStopped;
    restart.hidden = !now || s.kind === "link";
    logout.hidden = !now?.phone;
    remove.hidden = !now;
    const waits = !now || needsPhone(now) || now.pairing.stage === "waiting" && !now.phone;
    link.wait(waits, now?.pairing);
    if (send) send.hidden = waits || isStopped;
    if (feed) feed.parentElement.hidden = waits && !feed.querySelector("li");
  }

  if (me.may("read")) every(2000, signal, refresh, failed);
  return view;
}
