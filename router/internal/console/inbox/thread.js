// The open conversation: its header, its messages and the reply box.
import {ContactBox} from "../emulator/contact.js";
import {useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {Fragment, html, useLayoutEffect, useRef, useState} from "../lib/preact.js";
import {navigate} from "../lib/route.js";
import {Button, confirm, Dialog, Empty, ErrorState, Loading, Notice, toast} from "../lib/ui.js";
import {Bubble} from "./bubble.js";
import {Composer, isTouchScreen} from "./composer.js";
import {Details} from "./details.js";
import {Header, Notices} from "./header.js";
import {dayLabel, numberOf, summary} from "./labels.js";
import {ItemBubble} from "./queued.js";
import {RejectedBubble} from "./rejected.js";
import {Older, useScrollAnchor} from "./scroll.js";
import {useStore} from "./store.js";
import {placeItems, profileNames, timeline} from "./timeline.js";

/** @import {Conversation} from "./conversation.js" */

/**
 * @typedef {object} Props
 * @property {Me} me
 * @property {import("./state.js").Inbox} inbox
 * @property {Conversation} conversation
 * @property {string} messageID The message that the URL points to, or "".
 * @property {string} detailsID The message or outbox item whose details the URL asks for, or "".
 * @property {TabProps["account"]} account
 * @property {boolean} maySend
 * @property {boolean} mayPlayContact Whether the user can write as the emulated contact.
 * @property {(...path: string[]) => string} linkTo
 */

/** @param {Props} props */
export function Thread(props) {
  const {inbox, conversation, messageID, account, maySend, mayPlayContact, linkTo} = props;
  useStore(conversation);
  const {messages, chat, address} = conversation, draft = inbox.draftFor(address);
  const scroll = useScrollAnchor();
  const target = useTarget(props, scroll);
  const {client} = inbox;
  const failures = useLoad(async () => client.seesWebhooks ? client.deliveries(address) : [], [], {every: 10_000});
  const details = useDetails(props, scroll, failures.reload);
  const section = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => {
    const first = maySend && !messageID && !isTouchScreen() ? "textarea" : ".inbox-scroll";
    /** @type {HTMLElement | null | undefined} */ (section.current?.querySelector(first))?.focus({preventScroll: true});
  }, []);

  /** @param {import("#api").ChatMessage} message */
  const revoke = message => confirm({
    title: t("Delete this message for everyone?"), text: summary(message).text, action: t("Delete for everyone"),
    run: () => inbox.revoke(conversation, message),
  });
  const names = profileNames(messages.items), own = [`${account?.phone}@s.whatsapp.net`, account?.lid];
  /** @type {import("./bubble.js").Context} */
  const context = {
    client, linkTo, goTo: target.goTo, showDetails: details.show, failures: failures.data ?? [],
    nameOf: jid => own.includes(jid) ? t("You") : inbox.chatAt(jid)?.name || names.get(jid) || numberOf(jid),
    reply: maySend ? quoted => draft.edit({quoted}) : null,
    revoke: maySend ? revoke : null,
  };
  function send() {
    scroll.toEnd();
    return inbox.send(conversation).catch(() => toast(t("The message was sent, but the read receipts weren't."), {error: true}));
  }
  /** @param {string} id */
  const cancel = id => confirm({
    title: t("Cancel this message?"), text: t("It won't be sent."), action: t("Cancel message"), dismiss: t("Keep it"),
    run: () => inbox.cancel(conversation, id),
  });
  const rows = timeline(messages.items, chat?.unread ?? 0);
  const gaps = placeItems(rows, [...conversation.unsent, ...conversation.rejected]).map(items => items.map(item => "code" in item
    ? html`<${RejectedBubble} key=${item.first_at + item.request_id} send=${item} />`
    : html`<${ItemBubble} key=${item.id} item=${item} onCancel=${maySend ? cancel : null} onDetails=${details.show} />`));
  /** @param {{target: Element}} e */
  const onClick = e => e.target.closest("[aria-expanded=false]") && scroll.release();

  return html`<section class="inbox-thread" ref=${section} aria-labelledby="chat-title">
    <${Header} ...${props} />
    <${Notices} ...${props} />
    ${messages.loaded && messages.error && html`<${Notice} tone="warn" role="alert" title=${t("This view may be out of date.")}>
      ${messages.error.message}
    <//>`}
    <div class="inbox-history">
      <div class="inbox-scroll" id="messages" ref=${scroll.ref} tabindex="0" role="log" aria-label=${t("Messages")}
        aria-live=${scroll.isAtEnd && messages.items.length > 0 ? "polite" : "off"} onScroll=${scroll.restore} onClickCapture=${onClick}>
        <div class="inbox-sheet">
          <${Older} list=${messages} automatic label=${t("Load older messages")} />
          <${Status} conversation=${conversation} />
          <ol class="plain">
            ${rows.map(({key, startsDay, startsUnread, ...row}, i) => html`<${Fragment} key=${key}>
              ${gaps[i]}
              ${startsDay && html`<li class="inbox-divider">${dayLabel(row.message.timestamp)}</li>`}
              ${startsUnread && html`<li class="inbox-divider unread">${t("Unread messages")}</li>`}
              <${Bubble} ...${row} isTarget=${row.message.id === target.id} context=${context} />
            <//>`)}
            ${gaps.at(-1)}
          </ol>
        </div>
      </div>
      ${!scroll.isAtEnd && html`<${Button} class="inbox-round inbox-to-end" icon="arrow-down" label=${t("Go to the latest message")}
        onClick=${scroll.toEnd} />`}
    </div>
    ${maySend && html`<${Composer} draft=${draft} onSend=${send} />`}
    ${mayPlayContact &&
      html`<${ContactBox} cliente=${inbox.client.cliente} conversation=${conversation} draft=${draft} onSend=${scroll.toEnd} />`}
    ${target.distant && html`<${Dialog} wide title=${dayLabel(target.distant.timestamp)} onClose=${() => target.goTo("")}
      description=${t("This message is too far back to show with the rest of the conversation.")}>
      <ol class="plain"><${Bubble} message=${target.distant} startsRun isTarget context=${{...context, reply: null, revoke: null}} /></ol>
    <//>`}
    ${details.id && messages.loaded &&
      html`<${Details} client=${client} conversation=${conversation} id=${details.id} onClose=${details.close} />`}
  </section>`;
}

/**
 * useDetails tracks whose details are open. If the URL has opened them, it also scrolls to the message, provided that it is loaded.
 * @param {Props} props @param {ReturnType<typeof useScrollAnchor>} scroll @param {() => void} onClose
 */
function useDetails({conversation, detailsID, linkTo}, scroll, onClose) {
  const [id, show] = useState(detailsID);
  useLayoutEffect(() => {
    show(detailsID);
    if (detailsID) scroll.toMessage(detailsID);
  }, [detailsID, conversation.messages.loaded]);

  function close() {
    show("");
    if (detailsID) navigate(linkTo(conversation.address), {replace: true});
    onClose();
  }
  return {id, show, close};
}

/**
 * useTarget scrolls to the message that the URL or a quotation points to. If that is too far back to load, it returns it as distant.
 * @param {Props} props @param {ReturnType<typeof useScrollAnchor>} scroll
 */
function useTarget({inbox, conversation, messageID}, scroll) {
  const [wanted, setWanted] = useState({id: messageID});
  useLayoutEffect(() => setWanted(before => before.id === messageID ? before : {id: messageID}), [messageID]);
  const {loaded, items} = conversation.messages;
  const {data, error} = useLoad(async signal => {
    if (!wanted.id || !loaded) return null;
    // Asking first avoids loading page after page for a message that isn't there.
    const message = items.find(m => m.id === wanted.id) ?? await inbox.client.message(wanted.id, conversation.address);
    if (!message) throw new Error(t("This message is no longer stored."));
    return {distant: await conversation.reach(wanted.id, signal) ? null : message};
  }, [wanted, loaded]);
  useLayoutEffect(() => {
    if (error) toast(error.message, {error: true});
    if (data && !data.distant) scroll.toMessage(wanted.id);
  }, [data, error]);
  return {id: wanted.id, distant: data?.distant, goTo: (/** @type {string} */ id) => setWanted({id})};
}

/** Status shows what there is to say above the oldest loaded message. @param {{conversation: Conversation}} props */
function Status({conversation}) {
  const {loaded, error, indexing, cursor, items} = conversation.messages;
  if (!loaded) return error ? html`<${ErrorState} error=${error} retry=${() => conversation.refresh()} />` : html`<${Loading} />`;
  if (cursor) return null;
  if (indexing) return html`<p class="inbox-older muted">${t("Older messages are still being indexed.")}</p>`;
  const count = items.length + conversation.unsent.length + conversation.rejected.length;
  return count === 0 && html`<${Empty} icon="chat" title=${t("No messages in this chat yet")} />`;
}
