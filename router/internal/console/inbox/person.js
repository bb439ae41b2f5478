// The commands in a chat's menu that concern its person: their name, blocking them, and their data.
import {request, saveBlob, send} from "../lib/api.js";
import {useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {navigate} from "../lib/route.js";
import {confirm, Dialog, Field, Form, Notice, toast} from "../lib/ui.js";
import {isGroup, jidOf} from "./addresses.js";
import {chatTitle} from "./labels.js";

/** @import {Props} from "./thread.js" */

/** @param {Props["conversation"]} conversation */
const pathOf = ({address}) => `contacts/${encodeURIComponent(jidOf(address))}`;

/** @param {Response} response */
const isIncomplete = response => Boolean(response.headers.get("X-Session-Error")?.includes("NUMBER_NOT_RESOLVED"));

const incompleteText = t("A chat in which this person hides their number may have been missed. Try again when the account is connected.");

/** personCommands returns the menu items that the key may use. @param {Props} props @param {() => void} askForName */
export function personCommands(props, askForName) {
  const {me, conversation, maySend} = props;
  if (me.isChatLimited || isGroup(conversation.address)) return [];
  return [
    maySend && {label: t("Name this person"), icon: "edit", onSelect: askForName},
    maySend && {label: t("Block or unblock"), icon: "ban", onSelect: () => toggleBlock(props)},
    me.may("control") && {label: t("Download their data"), icon: "download", onSelect: () => downloadData(props)},
    me.may("control") && {label: t("Erase their data"), icon: "trash", danger: true, onSelect: () => eraseData(props)},
  ];
}

/** @param {Props & {onClose(): void}} props */
export function NameDialog({inbox, conversation, onClose}) {
  /** @param {FormData} data */
  async function save(data) {
    await request("PUT", pathOf(conversation), {cliente: inbox.client.cliente, body: {name: data.get("name")}});
    inbox.invalidate();
    onClose();
  }

  return html`<${Dialog} title=${t("Name this person")} description=${t("This saves them as a contact.")} onClose=${onClose}>
    <${Form} submit=${t("Save")} onSubmit=${save} onCancel=${onClose}>
      <${Field} label=${t("Name")}><input name="name" required autocomplete="off" defaultValue=${conversation.chat?.name ?? ""} /><//>
    <//>
  <//>`;
}

/** @param {Props} props @param {number} [maxAge] */
async function checkBlocked({inbox, conversation}, maxAge) {
  conversation.isBlocked = (await inbox.client.blocked(maxAge)).some(person => conversation.is(person));
  conversation.changed();
}

/** @param {Props} props */
export function BlockedNotice(props) {
  const {me, account, conversation} = props;
  const mayAsk = account?.state === "READY" && !me.isChatLimited && !isGroup(conversation.address);
  useLoad(async () => mayAsk && checkBlocked(props), [conversation, conversation.chat?.lid, mayAsk]);
  return conversation.isBlocked && html`
    <${Notice} id="blocked" tone="warn">${t("This person is blocked, so their messages don't arrive.")}<//>`;
}

/** @param {Props} props */
async function toggleBlock(props) {
  const {inbox: {client: {cliente}}, conversation} = props;
  const name = chatTitle(conversation.address, conversation.chat);
  await checkBlocked(props, 0);
  const {isBlocked} = conversation;

  const question = isBlocked
    ? {title: t("Unblock {name}?", {name}), action: t("Unblock"), text: t("They can message and call this account again."), danger: false}
    : {title: t("Block {name}?", {name}), action: t("Block"), text: t("They won't be able to message or call this account.")};
  const run = () => request(isBlocked ? "DELETE" : "PUT", `${pathOf(conversation)}/block`, {cliente});
  if (!await confirm({...question, run})) return;

  toast(isBlocked ? t("Person unblocked.") : t("Person blocked."));
  await checkBlocked(props, 0);
}

/** @param {Props} props */
async function downloadData({inbox: {client: {cliente}}, conversation}) {
  const records = [];
  let cursor = "";
  let mayLackChat = false;
  do {
    const response = await send("GET", `${pathOf(conversation)}/data`, {cliente, query: {cursor, limit: 500}});
    const page = await response.json();
    records.push(...page.records);
    cursor = page.next_cursor;
    mayLackChat ||= isIncomplete(response);
  } while (cursor);

  saveBlob(`person-${conversation.address.split("@")[0]}.json`, new Blob([JSON.stringify({records}, null, 2)], {type: "application/json"}));
  if (mayLackChat) throw new Error(incompleteText);
}

/** @param {Props} props */
function eraseData({inbox, conversation, linkTo}) {
  return confirm({
    title: t("Erase the data of {name}?", {name: chatTitle(conversation.address, conversation.chat)}), action: t("Erase data"),
    text: t("This deletes their messages, files and queued messages here, but not on any phone. An opt-out stays. You can't undo this."),
    async run() {
      const listed = inbox.chats.items.find(chat => conversation.is(chat));
      const response = await send("DELETE", `${pathOf(conversation)}/data`, {cliente: inbox.client.cliente});
      if (listed) await inbox.chats.reload(listed, async () => null);
      inbox.hits?.refresh();
      inbox.invalidate();
      if (isIncomplete(response)) throw new Error(incompleteText);

      navigate(linkTo());
      toast(t("Data erased."));
    },
  });
}
