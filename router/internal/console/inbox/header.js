// The top of the open conversation: its name, its commands, and notices about the bot, a block and an opt-out.
import {formatCount, formatDate, formatTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Avatar, Button, Checkbox, confirm, Dialog, Form, Menu, Notice} from "../lib/ui.js";
import {isGroup, phoneOf} from "./addresses.js";
import {chatTitle, numberOf} from "./labels.js";
import {BlockedNotice, NameDialog, personCommands} from "./person.js";

/** @import {Props} from "./thread.js" */

/** @param {Props} props */
export function Header(props) {
  const {inbox, conversation, account, maySend, linkTo} = props;
  const {address, chat, canOptOut, optOut} = conversation;
  const group = isGroup(address);
  const unread = chat?.unread ?? 0;
  const [isPausing, setPausing] = useState(false);
  const [isNaming, setNaming] = useState(false);

  // A bot that reads the event stream has no webhook, so the menu offers the pause wherever a program has written.
  const mayPause = maySend && chat && !chat.bot_paused_until;
  const hasBot = account?.webhooks?.has_bot;
  const mayHaveBot = !hasBot && conversation.messages.items.some(m => m.origin === "api");

  const addOptOut = () => confirm({
    title: t("Add {name} to the opt-out list?", {name: chatTitle(address, chat)}), action: t("Add opt-out"),
    text: t("The account will stop sending messages to this person."), run: () => inbox.addOptOut(conversation),
  });

  return html`<header class="inbox-header">
    <${Button} kind="ghost" icon="arrow-left" class="narrow-only" href=${linkTo()} label=${t("Back to the chats")} />
    <${Avatar} name=${group ? null : chat?.name} seed=${chat?.lid ?? address} icon=${group ? "users" : "user"} />
    <div class="grow">
      <h2 id="chat-title" class="truncate"><bdi>${chatTitle(address, chat)}</bdi></h2>
      ${chat?.name && html`<small class="truncate">${group ? t("Group") : numberOf(address, chat.phone ?? phoneOf(address))}</small>`}
    </div>
    ${maySend && html`
      ${unread > 0 && html`<${Button} small icon="checks" label=${t("Mark as read")} onClick=${() => inbox.markRead(conversation)}
        title=${t("Sends read receipts. Unread messages: {n}", {n: formatCount(unread)})}><span>${t("Mark as read")}</span><//>`}
      ${mayPause && hasBot && html`<${Button} id="pause-bot" small icon="pause" label=${t("Pause the bot")}
        onClick=${() => setPausing(true)}><span>${t("Pause the bot")}</span><//>`}`}
    <${Menu} id="chat-menu" small label=${t("More actions for this chat")} items=${[
      mayPause && mayHaveBot && {label: t("Pause the bot"), icon: "pause", onSelect: () => setPausing(true)},
      maySend && canOptOut && !optOut && {label: t("Add opt-out"), icon: "ban", onSelect: addOptOut},
      ...personCommands(props, () => setNaming(true)),
    ]} />
  </header>
  ${isNaming && html`<${NameDialog} ...${props} onClose=${() => setNaming(false)} />`}
  ${isPausing && html`<${PauseDialog} inbox=${inbox} conversation=${conversation} onClose=${() => setPausing(false)} />`}`;
}

/** @param {Pick<Props, "inbox" | "conversation"> & {onClose: () => void}} props */
function PauseDialog({inbox, conversation, onClose}) {
  const pause = (/** @type {FormData} */ data) => inbox.pauseBot(conversation, Number(data.get("minutes"))).then(onClose);
  return html`<${Dialog} title=${t("Pause the bot")} onClose=${onClose}
    description=${t("The bot won't answer in this chat. You can hand it back at any time.")}>
    <${Form} submit=${t("Pause the bot")} onSubmit=${pause} onCancel=${onClose}>
      <${Checkbox} type="radio" name="minutes" value="60" label=${t("For an hour")} defaultChecked />
      <${Checkbox} type="radio" name="minutes" value="1440" label=${t("For a day")} />
      <${Checkbox} type="radio" name="minutes" value="43200" label=${t("For 30 days")} />
    <//>
  <//>`;
}

/** @param {Props} props */
export function Notices(props) {
  const {inbox, conversation, maySend} = props;
  const {chat, optOut} = conversation;
  const {needs_person_since: since, bot_paused_until: until} = chat ?? {};
  return html`
    ${(since || until) && html`<${Notice} id="bot-pause" tone=${since ? "warn" : "info"}
      title=${since && t("Waiting for a person since {time}.", {time: formatTime(since)})}
      action=${maySend && html`<${Button} small onClick=${() => inbox.resumeBot(conversation)}>${t("Hand back to the bot")}<//>`}>
      ${until && t("The bot is paused in this chat until {time}.", {time: formatTime(until)})}
    <//>`}
    <${BlockedNotice} ...${props} />
    ${optOut && html`<${Notice} id="opt-out" tone="warn">
      ${t("This person opted out on {date}.", {date: formatDate(optOut.created_at)})}
    <//>`}`;
}
