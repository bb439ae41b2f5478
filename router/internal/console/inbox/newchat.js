// Writing to a phone number that has no chat yet.
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Card, Dialog, Field, Form, toast} from "../lib/ui.js";
import {typedNumber} from "./addresses.js";
import {Composer} from "./composer.js";

const example = "+54 9 11 0000 0001";

/**
 * NewChat asks for a number. It doesn't look the number up, because sending does that.
 * @param {{onOpen: (number: string) => void, onClose: () => void}} props
 */
export function NewChat({onOpen, onClose}) {
  /** @param {FormData} data */
  function open(data) {
    const number = typedNumber(String(data.get("to")));
    if (!number) throw new Error(t("Enter a phone number with its country code, such as {example}.", {example}));
    onOpen(number);
  }
  return html`<${Dialog} title=${t("New chat")} onClose=${onClose}>
    <${Form} submit=${t("Open chat")} onSubmit=${open} onCancel=${onClose}>
      <${Field} label=${t("Phone number")} hint=${t("Include the country code.")}>
        <input id="to" name="to" type="tel" required autocomplete="off" placeholder=${example} />
      <//>
    <//>
  <//>`;
}

/** SendOnly replaces the inbox for a key that can send but not read. @param {{inbox: import("./state.js").Inbox}} props */
export function SendOnly({inbox}) {
  const [to, setTo] = useState(""), draft = inbox.draftFor("");
  async function send() {
    if (await draft.send(to.trim(), (body, key) => inbox.client.send(body, key))) toast(t("Message sent."));
  }
  return html`<${Card} class="inbox-send-only" title=${t("Send a message")}
    description=${t("Your API key can send messages, but it needs the read scope to show chats.")}>
    <${Field} label=${t("Phone number")} hint=${t("Include the country code.")}>
      <input id="to" type="tel" autocomplete="off" placeholder=${example} value=${to}
        onInput=${(/** @type {{currentTarget: HTMLInputElement}} */ e) => setTo(e.currentTarget.value)} />
    <//>
    <${Composer} draft=${draft} onSend=${send} />
  <//>`;
}
