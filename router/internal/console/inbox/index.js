// An account's inbox: the list of chats next to the open conversation, at inbox[/CHAT[/MESSAGE_ID]]. ?message=ID opens its details.
//
// state.js, conversation.js, pagedlist.js and draft.js hold the state, and client.js makes the requests. The components only show it.
import {useEvents} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {useUnreadInTitle} from "../lib/layout.js";
import {html, useLayoutEffect, useMemo, useRef, useState} from "../lib/preact.js";
import {href, navigate} from "../lib/route.js";
import {Button, Empty} from "../lib/ui.js";
import {ChatList} from "./chatlist.js";
import {Client} from "./client.js";
import {NewChat, SendOnly} from "./newchat.js";
import {Inbox} from "./state.js";
import {useStore} from "./store.js";
import {Thread} from "./thread.js";

const eventTypes = "message,message.sent,message.ack,message.edited,message.revoked,message.reaction,message.undecryptable,poll.vote," +
  "group.update,outbox.failed,contact.opted_out,contact.opted_in,chat.needs_person,call.ended";

/**
 * Drafts by account and chat. They survive a visit to another view, and end when the user signs out.
 * @type {WeakMap<Me, Map<string, import("./draft.js").Draft>>}
 */
const drafts = new WeakMap();

/** @param {TabProps} props */
export default function InboxTab(props) {
  const {me, cliente} = props;
  const inbox = useMemo(() => {
    const ofUser = drafts.get(me) ?? new Map();
    drafts.set(me, ofUser);
    return new Inbox(new Client(cliente, me), ofUser);
  }, [me, cliente]);
  return me.may("read") ? html`<${Panes} ...${props} inbox=${inbox} />` : html`<${SendOnly} inbox=${inbox} />`;
}

/** @param {TabProps & {inbox: Inbox}} props */
function Panes({inbox, me, cliente, account, query, path: [address = "", messageID = ""]}) {
  useStore(inbox);
  useUnreadInTitle(inbox.unread);
  const stream = useEvents(cliente, eventTypes, e => inbox.notice(e.payload), () => inbox.invalidate());
  useLayoutEffect(() => {
    inbox.live = stream === "live";
    inbox.invalidate();
  }, [inbox, stream]);
  useLayoutEffect(() => {
    const controller = new AbortController(), {signal} = controller;
    document.addEventListener("visibilitychange", () => {
      inbox.paused = document.hidden;
      inbox.invalidate();
    }, {signal});
    inbox.run(signal);
    return () => controller.abort();
  }, [inbox]);
  useLayoutEffect(() => inbox.open(address), [inbox, address]);

  const wantsNeedsPerson = query.get("needs_person") === "true";
  useLayoutEffect(() => {
    if (wantsNeedsPerson) inbox.filter(inbox.query, "needs_person");
  }, [inbox, wantsNeedsPerson]);

  // On a narrow screen, going back replaces the conversation with the list, so the focus returns to the row that opened it.
  const {conversation} = inbox, openRow = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => {
    if (!conversation) openRow.current?.focus();
    openRow.current = document.querySelector(".inbox-row[aria-current]");
  }, [conversation]);

  const [isAsking, setAsking] = useState(false), maySend = me.may("send"), ask = maySend ? () => setAsking(true) : null;
  const linkTo = (/** @type {string[]} */ ...path) => href("accounts", cliente, "inbox", ...path);
  /** @param {string} number */
  function openNumber(number) {
    setAsking(false);
    navigate(linkTo(number));
  }
  return html`<div class="inbox fill ${conversation ? "open" : ""}" id="inbox">
    <${ChatList} me=${me} inbox=${inbox} linkTo=${linkTo} stream=${stream} messageID=${messageID} onNewChat=${ask} />
    ${conversation ? html`<${Thread} key=${conversation.address} me=${me} inbox=${inbox} conversation=${conversation} linkTo=${linkTo}
      messageID=${address === conversation.address ? messageID : ""} account=${account} maySend=${maySend}
      detailsID=${address === conversation.address && query.get("message") || ""}
      mayPlayContact=${maySend && me.isEmulated && !me.isChatLimited} />` : html`
      <div class="inbox-thread wide-only">
        <${Empty} icon="chat" title=${t("Select a chat")} action=${ask && html`<${Button} icon="edit" onClick=${ask}>${t("New chat")}<//>`}>
          ${t("Opening a chat doesn't send read receipts.")}
        <//>
      </div>`}
    ${isAsking && html`<${NewChat} client=${inbox.client} isEmulated=${me.isEmulated} onOpen=${openNumber}
      onClose=${() => setAsking(false)} />`}
  </div>`;
}
