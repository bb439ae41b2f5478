// Writing to a phone number that has no chat yet.
import {rejectionText} from "../lib/causes.js";
import {exampleNumber, fullNumber, missingCountryCode, NumberField} from "../lib/country.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Card, Dialog, Field, Form, toast} from "../lib/ui.js";
import {typedNumber} from "./addresses.js";
import {Composer} from "./composer.js";

/**
 * NewChat asks for a number. It looks up a national one, because a chat needs the form that WhatsApp knows.
 * @param {{client: import("./client.js").Client, isEmulated: boolean, onOpen: (number: string) => void, onClose: () => void}} props
 */
export function NewChat({client, isEmulated, onOpen, onClose}) {
  const unknown = isEmulated ? t("No emulated phone has that number. To play a new contact, type the number with a + and its country code.")
    : t("That number isn't on WhatsApp.");

  /** @param {FormData} data */
  async function open(data) {
    const typed = String(data.get("to"));
    const number = typedNumber(await fullNumber(client.cliente, typed));
    if (!number) throw missingCountryCode();
    if (number === typedNumber(typed)) return onOpen(number);

    const found = await client.lookUp(number);
    if (!found.exists || !found.phone) throw new Error(found.error ? rejectionText(found.error) : unknown);
    onOpen(found.phone);
  }
  return html`<${Dialog} title=${t("New chat")} onClose=${onClose}>
    <${Form} submit=${t("Open chat")} onSubmit=${open} onCancel=${onClose}>
      <${NumberField} cliente=${client.cliente} label=${t("Phone number")} id="to" name="to" required />
    <//>
  <//>`;
}

/** SendOnly replaces the inbox for a key that can send but not read. @param {{inbox: import("./state.js").Inbox}} props */
export function SendOnly({inbox}) {
  const [to, setTo] = useState(""), draft = inbox.draftFor("");
  async function send() {
    const done = draft.content.sendAt ? t("Message scheduled.") : t("Message sent.");
    const isSent = await draft.send(to.trim(), async (body, key) => {
      await fullNumber(undefined, to); // such a key can't learn the account's country; the draft shows the error
      return inbox.client.send(body, key);
    });
    if (isSent) toast(done);
  }
  return html`<${Card} class="inbox-send-only" title=${t("Send a message")}
    description=${t("Your API key can send messages, but it needs the read scope to show chats.")}>
    <${Field} label=${t("Phone number")} hint=${t("Include the country code.")}>
      <input id="to" type="tel" autocomplete="off" placeholder=${exampleNumber} value=${to}
        onInput=${(/** @type {{currentTarget: HTMLInputElement}} */ e) => setTo(e.currentTarget.value)} />
    <//>
    <${Composer} draft=${draft} onSend=${send} />
  <//>`;
}
