// The list of chats, with its filter and the search over chats and messages.
import {useReadings} from "../lib/country.js";
import {formatCount, formatPhone} from "../lib/format.js";
import {useDebounced, useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useEffect, useState} from "../lib/preact.js";
import {Avatar, Badge, Button, Empty, ErrorState, Loading, Notice, SearchInput, Segmented} from "../lib/ui.js";
import {isGroup, messageKey, typedNumber} from "./addresses.js";
import {DeliveryMark, Summary} from "./bubble.js";
import {chatTitle, listTime, senderName} from "./labels.js";
import {Notifications} from "./notifications.js";
import {Older} from "./scroll.js";
import {excerpt, plainText} from "./text.js";
import {currentText, isViewOnce} from "./timeline.js";

/** @import {Chat, ChatMessage as Message} from "#api" */
/** @typedef {{inbox: import("./state.js").Inbox, linkTo: (...path: string[]) => string}} Props */

const streams = {
  connecting: {tone: "neutral", label: t("Connecting…")},
  live: {tone: "good", label: t("Live")},
  polling: {tone: "neutral", label: t("Every 5 s")},
  reconnecting: {tone: "warn", label: t("Reconnecting…")},
};

/** @param {Props & {me: Me, stream: keyof streams, messageID: string, onNewChat: (() => void) | null}} props */
export function ChatList({me, inbox, linkTo, stream, messageID, onNewChat}) {
  const [typed, setTyped] = useState(inbox.query), query = useDebounced(typed.trim(), 300);
  useEffect(() => inbox.filter(query, inbox.shown), [query]);
  const {chats, hits} = inbox;
  const numbers = useReadings(inbox.client.cliente, inbox.query).flatMap(reading => typedNumber(reading) ?? []);
  const status = streams[chats.error ? "reconnecting" : stream];
  const filters = [
    {value: "all", label: t("All|chats")},
    {value: "unread", label: t("Unread")},
    {value: "needs_person", label: t("Needs a person"), count: inbox.needingPerson.length || undefined},
  ];
  return html`<section class="inbox-list" aria-label=${t("Chats")} onKeyDown=${moveFocus}>
    <div class="inbox-tools">
      <div class="inbox-bar" role="search">
        <${SearchInput} id="inbox-search" label=${t("Search chats and messages")} maxlength="100" value=${typed} onInput=${setTyped} />
        ${onNewChat && html`<${Button} id="new-chat" icon="edit" label=${t("New chat")} onClick=${onNewChat} />`}
      </div>
      ${!hits && html`<${Segmented} id="chat-filter" label=${t("Chats")} options=${filters} value=${inbox.shown}
        onChange=${(/** @type {import("./client.js").Filter} */ value) => inbox.filter(inbox.query, value)} />`}
    </div>
    <div class="inbox-scroll" id="chats" key="${inbox.query} ${inbox.shown}">
      ${(chats.indexing || hits?.indexing) && html`<${Notice}>${t("Older messages are still being indexed.")}<//>`}
      ${hits && chats.items.length > 0 && html`<h3>${t("Chats")}</h3>`}
      <${Rows} list=${chats} automatic=${!hits} more=${t("Show more chats")}>
        ${chats.items.map(chat => html`<${ChatRow} key=${chat.lid ?? chat.chat} chat=${chat} inbox=${inbox} linkTo=${linkTo} />`)}
      <//>
      ${hits && hits.items.length > 0 && html`<h3>${t("Messages")}</h3>`}
      ${hits && html`<${Rows} list=${hits} automatic more=${t("Show more messages")}>
        ${hits.items.map(m => html`<${HitRow} key=${messageKey(m)} message=${m} isOpen=${m.id === messageID}
          inbox=${inbox} linkTo=${linkTo} />`)}
      <//>`}
      ${[chats, hits].every(list => !list || list.loaded && !list.cursor && list.items.length === 0) && html`<${NothingFound} inbox=${inbox}
        linkTo=${linkTo}
        action=${onNewChat && numbers.length > 0 && numbers.map(number => html`
          <${Button} href=${linkTo(number)}>${t("Write to +{number}", {number})}<//>`)} />`}
    </div>
    <div class="inbox-bar inbox-status">
      <${Notifications} me=${me} inbox=${inbox} />
      <${Badge} id="stream" role="status" tone=${status.tone}>${status.label}<//>
    </div>
  </section>`;
}

/** moveFocus lets the arrow keys go from the search field through the rows. @param {KeyboardEvent & {currentTarget: HTMLElement}} e */
function moveFocus(e) {
  if (e.isComposing || e.key !== "ArrowDown" && e.key !== "ArrowUp") return;
  const stops = [.../** @type {NodeListOf<HTMLElement>} */ (e.currentTarget.querySelectorAll("#inbox-search, .inbox-row"))];
  const at = stops.findIndex(stop => stop === e.target);
  if (at < 0) return;
  e.preventDefault();
  stops[at + (e.key === "ArrowDown" ? 1 : -1)]?.focus();
}

/** @param {{list: import("./pagedlist.js").PagedList<any>, automatic: boolean, more: string, children: Children}} props */
function Rows({list, automatic, more, children}) {
  if (!list.loaded) return list.error ? html`<${ErrorState} error=${list.error} retry=${() => list.refresh()} />` : html`<${Loading} />`;
  return html`
    ${list.error && html`<${Notice} tone="warn" role="alert" title=${t("This view may be out of date.")}>${list.error.message}<//>`}
    <ul class="plain">${children}</ul>
    <${Older} list=${list} automatic=${automatic} label=${more} />`;
}

/**
 * NothingFound replaces an empty list. A person who has only unsent messages or an opt-out has no chat, so it looks for those first.
 * @param {Props & {action: Children}} props
 */
function NothingFound({inbox, linkTo, action}) {
  const others = useGet(/\p{Nd}/u.test(inbox.query) ? "search" : null, {cliente: inbox.client.cliente, query: {q: inbox.query}});
  /** @type {import("#api").Finding[]} */
  const found = others.data?.results ?? [];
  if (found.length) {
    return html`<ul class="plain">${found.map(({chat}) => html`<li><a class="inbox-row" href=${linkTo(chat)}>
      <${Avatar} seed=${chat} />
      <strong class="truncate">${formatPhone(chat)}</strong>
      <span class="inbox-preview">${t("Open the chat to see what happened.")}</span>
    </a></li>`)}</ul>`;
  }

  if (inbox.query) {
    if (others.loading) return html`<${Loading} />`;
    if (others.error) return html`<${ErrorState} error=${others.error} retry=${others.reload} />`;
    return html`<${Empty} icon="search" title=${t("No results")} action=${action}>
      ${t("Search by name, phone number, message ID, or words of a message.")}
    <//>`;
  }
  if (inbox.shown === "needs_person") return html`<${Empty} icon="check-circle" title=${t("No chat needs a person")} />`;
  if (inbox.shown === "unread") return html`<${Empty} icon="check-circle" title=${t("No unread chats")} />`;
  return html`<${Empty} title=${t("No chats yet")}>${t("Messages that this account sends and receives appear here.")}<//>`;
}

/** @param {Props & {chat: Chat}} props */
function ChatRow({chat, inbox, linkTo}) {
  const last = chat.last_message, isOpen = inbox.conversation?.is(chat);
  const draft = !isOpen && inbox.draftText(chat.chat);
  return html`<li><a class="inbox-row ${chat.unread ? "unread" : ""}" href=${linkTo(chat.chat)} aria-current=${isOpen ? "true" : null}>
    <${Avatar} name=${chat.is_group ? null : chat.name} seed=${chat.lid ?? chat.chat} icon=${chat.is_group ? "users" : "user"} />
    <strong class="truncate"><bdi>${chatTitle(chat.chat, chat)}</bdi></strong>
    <time datetime=${last.timestamp}>${listTime(last.timestamp)}</time>
    <span class="inbox-preview">
      <span class="inbox-line grow">
        ${chat.account_phone && html`<span class="text-warn">${t("Previous number")} ·</span>`}
        ${chat.needs_person_since ? html`<span class="text-bad">${t("Needs a person")} ·</span>`
          : chat.bot_paused_until && html`<span class="text-warn">${t("Bot paused")} ·</span>`}
        ${draft ? html`<span class="text-warn">${t("Draft")} ·</span><bdi class="truncate">${draft.slice(0, 300)}</bdi>` : html`
          <${DeliveryMark} message=${last} />
          ${chat.is_group && !last.from_me && html`<span class="inbox-author truncate"><bdi>${senderName(last)}</bdi>:</span>`}
          <${Summary} message=${last} />`}
      </span>
      ${chat.unread > 0 && html`<span class="inbox-count" role="img" aria-label=${t("Unread messages: {n}", {n: formatCount(chat.unread)})}>
        ${chat.unread > 99 ? "99+" : chat.unread}
      </span>`}
    </span>
  </a></li>`;
}

/** @param {Props & {message: Message, isOpen: boolean}} props */
function HitRow({message: m, isOpen, inbox, linkTo}) {
  const chat = inbox.chatAt(m.chat), group = isGroup(m.chat);
  const text = m.revoked || isViewOnce(m) ? "" : [plainText(currentText(m)), m.media?.filename].filter(Boolean).join(" · ");
  const name = chat?.name ?? (group || m.from_me ? null : m.name);
  return html`<li><a class="inbox-row" href=${linkTo(chat?.chat ?? m.chat, m.id)} aria-current=${isOpen ? "true" : null}>
    <${Avatar} name=${group ? null : name} seed=${group ? m.chat : m.lid ?? m.chat} icon=${group ? "users" : "user"} />
    <strong class="truncate"><bdi>${name || chatTitle(m.chat, chat)}</bdi></strong>
    <time datetime=${m.timestamp}>${listTime(m.timestamp)}</time>
    <span class="inbox-preview">
      ${text ? html`<span class="inbox-excerpt">
        <${DeliveryMark} message=${m} /> ${group && !m.from_me && html`<bdi>${senderName(m)}</bdi>: `}
        <bdi>${excerpt(text, inbox.query).map((piece, i) => i % 2 ? html`<mark>${piece}</mark>` : piece)}</bdi>
      </span>` : html`<span class="inbox-line"><${DeliveryMark} message=${m} /><${Summary} message=${m} /></span>`}
    </span>
  </a></li>`;
}
