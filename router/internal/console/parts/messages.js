// An account's live message list, with a search by chat or message ID.
import {button, runAction, el, form, setText} from "./dom.js";
import {request, downloadFile, streamEvents} from "./api.js";
import {formatTime, t} from "./i18n.js";
import {Feed} from "./feed.js";

const types = "message,message.sent,message.ack,message.edited,message.revoked,message.reaction,session.status,session.restriction";
const initialRows = matchMedia("(max-width: 45rem)").matches ? 8 : 25, pageSize = 50; // rows shown initially, and added by "Show more"
const initialChats = 6; // chats whose messages are loaded initially
const businessTypes = new Set(["template", "highlyStructured", "interactive", "buttons", "list"]);
const stages = ["Pending", "Sent", "Delivered", "Read", "Played"];
const results = {
  pending: "This message is waiting for WhatsApp's confirmation.",
  sent: "This message was sent, but hasn't been delivered yet.",
  delivered: "This message was delivered, but hasn't been read yet.",
  read: "The recipient read this message.",
  played: "The recipient played this message.",
  failed: "This message failed and wasn't delivered.",
  unknown: "No message found with this ID. It may be older than the stored history.",
};

export function messages(me, signal, cliente, changed) {
  const feed = new Feed(), elements = new WeakMap();
  const names = new Map(); // chat names, which outgoing messages lack
  let filter = null, rows = initialRows, drawTimer = 0; // a null filter shows all messages
  const live = el("span", {class: "live", role: "status"}, t("Connecting…"));
  const list = el("ol", {class: "feed", id: "feed", "aria-label": t("Messages, newest first")});
  const empty = el("p", {class: "empty"}, t("Loading messages…"));
  const hint = t("Phone number or message ID");
  const query = el("input", {type: "search", id: "where", required: true, "aria-label": hint, placeholder: hint});
  const result = el("p", {class: "answer", id: "answer", role: "status"});
  const showMore = button(t("Show more"), () => { rows += pageSize; draw(); }, {hidden: true});
  const showAll = button(t("Show all"), () => { setFilter(null); query.value = ""; query.focus(); }, {hidden: true, class: "plain"});
  const element = el("section", {class: "card", "aria-labelledby": "messages-title"},
    el("div", {class: "title"}, el("h2", {id: "messages-title"}, t("Messages")), live),
    form({class: "inline", id: "find", role: "search"}, t("Search"), find, query),
    el("div", {class: "found"}, result, showAll), list, showMore, empty);

  function setFilter(chosen, text = "") {
    filter = chosen;
    showAll.hidden = !chosen && !text;
    setText(result, text);
    draw();
  }

  async function find() {
    const text = query.value.trim(), number = text.replace(/[\s()+-]/g, "");
    if (!/^[0-9]{7,15}$/.test(number) && !text.includes("@")) {
      const {state, at} = await request("GET", `sends/${encodeURIComponent(text)}`, {cliente});
      setFilter(m => m.id === text, [t(results[state]), at && `(${formatTime(at)})`].filter(Boolean).join(" "));
      return;
    }
    const chat = text.includes("@") ? text : number;
    const page = await request("GET", `chats/${encodeURIComponent(chat)}/messages?limit=${pageSize}`, {cliente});
    page.messages.forEach(m => feed.add(m));
    const same = new Set([chat, ...page.messages.map(m => m.chat)]);
    setFilter(m => same.has(m.chat) || m.phone === number,
      t(page.messages.length ? "Messages with {who}" : "No messages with {who}.", {who: text}));
  }

  // load fetches the history from before the stream started: the latest chats, then their messages.
  async function load() {
    const page = await request("GET", "chats?limit=30", {cliente, signal});
    for (const c of page.chats) {
      if (c.name) names.set(c.chat, c.name);
      feed.add(c.last_message);
    }
    draw();
    for (const c of page.chats.slice(0, initialChats)) {
      (await request("GET", `chats/${encodeURIComponent(c.chat)}/messages?limit=15`, {cliente, signal})).messages.forEach(m => feed.add(m));
    }
  }

  // draw schedules a redraw, at most five times per second.
  function draw() {
    drawTimer ||= setTimeout(() => {
      drawTimer = 0;
      const shown = feed.latest(filter ?? (() => true), rows + 1);
      showMore.hidden = shown.length <= rows;
      shown.length = Math.min(shown.length, rows);
      shown.forEach((m, i) => {
        if (!elements.has(m)) elements.set(m, rowOf(m));
        if (list.children[i] !== elements.get(m)) list.insertBefore(elements.get(m), list.children[i] ?? null);
      });
      while (list.children.length > shown.length) list.lastChild.remove();
      empty.hidden = shown.length > 0 || Boolean(filter);
    }, 200);
  }

  function rowOf(m) {
    const who = m.name || names.get(m.chat) || (m.phone ? `+${m.phone}` : m.chat);
    const text = m.revoked ? t("This message was deleted")
      : m.edited?.text ?? m.edited?.caption ?? m.text ?? m.caption ?? m.poll?.name ?? "";
    const open = m.media && !m.revoked && el("button", {type: "button", class: "plain"}, m.media.filename || t(m.media.type ?? m.type));
    open && open.addEventListener("click", () => runAction(open, async () => {
      const url = URL.createObjectURL(await downloadFile(cliente, m));
      el("a", {href: url, download: m.media.filename || m.id}).click();
      setTimeout(() => URL.revokeObjectURL(url), 60000);
    }));
    return el("li", {class: m.from_me ? "out" : "in", "data-id": m.id},
      el("span", {class: "direction", "aria-hidden": "true"}, m.from_me ? "↗" : "↙"),
      el("div", {class: "what"},
        el("p", {class: "head"}, el("span", {class: "sr-only"}, m.from_me ? t("To") : t("From")), " ", el("strong", null, who),
          el("time", {datetime: m.timestamp}, formatTime(m.timestamp))),
        el("p", {class: m.revoked ? "text soft" : "text"},
          open || m.type && m.type !== "text" && !m.revoked && el("em", null, labelOf(m)), (open || m.type !== "text") && " ", text,
          m.edited && !m.revoked && el("small", null, ` (${t("edited")})`)),
        m.reactions?.length > 0 && el("p", {class: "reactions"}, m.reactions.map(r => r.emoji).join(" "))),
      m.from_me && track(m));
  }

  streamEvents(cliente, types, signal, {
    opened(resumed) {
      setText(live, t("Live"));
      live.className = "live on";
      if (resumed) return;
      load().catch(e => setText(result, e.message)).finally(() => {
        setText(empty, t("No messages yet. Sent and received messages will appear here."));
        draw();
      });
    },
    closed() {
      setText(live, t("Reconnecting…"));
      live.className = "live";
    },
    event(e) {
      if (feed.apply(e)) draw();
      if (e.event.startsWith("session.")) changed().catch(() => {}); // the next poll reports any error
    },
  });
  return element;
}

// labelOf returns the label for a message without a file.
function labelOf(m) {
  if (m.view_once) return t("View-once message, only available on the phone");
  if (m.reason) return t("Only available on the phone");
  if (m.type === "unknown") return t("Unsupported message");
  if (m.choice) return t("Selected option");
  if (m.form) return t("Form");
  if (m.order) return t("Order");
  if (m.product) return t("Product");
  if (m.payment) return t("Payment");
  if (m.event) return t("Event");
  if (m.invite) return t("Invitation");
  return businessTypes.has(m.type) ? t("Business message") : t(m.type);
}

// track renders a message's progress: sent, delivered, read.
function track(m) {
  if (m.ack === -1) {
    const why = t(m.whatsapp_code ? "Rejected ({code})" : "Rejected", {code: m.whatsapp_code});
    return el("div", {class: "track refused"}, el("span", {class: "stage"}, why));
  }
  return el("div", {class: `track at${Math.min(m.ack, 3)}`}, [1, 2, 3].map(() => el("i", {"aria-hidden": "true"})),
    el("span", {class: "stage"}, t(stages[m.ack])));
}
