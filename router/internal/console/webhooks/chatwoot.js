// The dialog that connects the account to an inbox of Chatwoot, or reconnects a bridge.
import {languages, t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Checkbox, Dialog, Field, Form} from "../lib/ui.js";

/**
 * parseAddress takes the address of any page of Chatwoot apart. The settings of an inbox also name that inbox.
 * @param {string} text
 */
function parseAddress(text) {
  const [, url, account, inbox] = text.trim().match(/^(.*?)\/app\/accounts\/(\d+)(?:\/settings\/inboxes\/(\d+))?/) ?? [];
  if (!url) throw new Error(t("Sign in to Chatwoot, and copy the whole address from the browser. It contains /app/accounts/."));
  return {url, account_id: Number(account), inbox_id: inbox ? Number(inbox) : undefined};
}

/** @param {{webhook?: import("#api").Webhook, onSave: (body: object) => Promise<void>, onClose: () => void}} props */
export function ChatwootForm({webhook: w, onSave, onClose}) {
  const address = w?.chatwoot && `${w.url}/app/accounts/${w.chatwoot.account_id}/settings/inboxes/${w.chatwoot.inbox_id}`;
  const language = w?.chatwoot?.language ?? "en";

  /** @param {FormData} data */
  function submit(data) {
    const {url, ...ids} = parseAddress(String(data.get("url")));
    const ignore = [...(w?.ignore ?? []).filter(chat => chat !== "@g.us"), ...data.has("groups") ? [] : ["@g.us"]];
    const chatwoot = {
      ...ids, token: data.get("token"), replace: data.has("replace"), history_messages: Number(data.get("history_messages")),
      mark_read: data.has("mark_read"), resume_bot: data.has("resume_bot"),
      language: data.get("language") === language ? undefined : data.get("language"), // nodes of release 1.1 reject the field
    };
    return onSave({format: "chatwoot", url, ignore, chatwoot});
  }

  return html`<${Dialog} title=${t("Connect Chatwoot")} onClose=${onClose}
    description=${t("Your team can then read and answer this account's chats in Chatwoot.")}>
    <${Form} id="chatwoot-form" submit=${t("Connect")} onSubmit=${submit} onCancel=${onClose}>
      <${Field} label=${t("Address of a page in Chatwoot")}
        hint=${t("To use an existing API inbox, copy the address of its settings. Any other page creates a new inbox.")}>
        <input name="url" type="url" required autocomplete="off" placeholder="https://desk.example/app/accounts/1/dashboard"
          defaultValue=${address} />
      <//>
      <${Field} label=${t("Access token")} optional=${Boolean(w)}
        hint=${t("An administrator finds it in Chatwoot under Profile settings.")}>
        <input name="token" type="password" required=${!w} autocomplete="off" />
      <//>
      <${Field} label=${t("Earlier messages to show")} hint=${t("A private note shows them when a person first writes.")}>
        <input name="history_messages" type="number" min="0" max="200" defaultValue=${w?.chatwoot?.history_messages ?? 0} />
      <//>
      <${Field} label=${t("Language of the notes for agents")} hint=${t("An AI model wrote the translations.")}>
        <select name="language">
          ${[...languages].map(([code, name]) => html`<option value=${code} defaultSelected=${code === language}>${name}</option>`)}
        </select>
      <//>
      <${Checkbox} name="mark_read" defaultChecked=${!w || w.chatwoot?.mark_read} label=${t("Send read receipts when an agent answers")} />
      <${Checkbox} name="resume_bot" defaultChecked=${!w || w.chatwoot?.resume_bot}
        label=${t("Hand resolved conversations back to the bot")} />
      <${Checkbox} name="groups" defaultChecked=${w && !w.ignore.includes("@g.us")} label=${t("Include groups")} />
      <${Checkbox} name="replace" label=${t("Take the inbox over from another program")} />
    <//>
  <//>`;
}
