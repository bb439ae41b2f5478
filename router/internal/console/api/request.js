// A request that sends a message from this account, ready to copy.
import {newIdempotencyKey, urlOf} from "../lib/api.js";
import {useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {manualURL} from "../lib/manual.js";
import {html, useMemo, useState} from "../lib/preact.js";
import {Card, CopyButton, Field, Notice, Segmented} from "../lib/ui.js";
import {snippets} from "./snippets.js";

const base = urlOf("").href.replace(/\/$/, "");
const languages = Object.keys(snippets).map(name => ({value: name, label: name}));

/** @param {{me: Me, cliente: string, phone?: string | null, recipient: string, onRecipient: (text: string) => void}} props */
export function Request({me, cliente, phone, recipient, onRecipient}) {
  const [language, setLanguage] = useState("curl");
  const needsKey = me.name !== null;

  // The default isn't a made-up number, which could be a stranger's.
  const key = useGet(me.isChatLimited ? "key" : null);
  const defaultRecipient = (me.isChatLimited ? key.data?.chats?.[0] : phone) ?? "RECIPIENT";
  const to = recipient.trim() || defaultRecipient;
  const hint = me.isChatLimited
    ? t("One of the chats that your key allows.")
    : t("A phone number with its country code, or a group's ID. By default, the account writes to itself.");

  const idempotencyKey = useMemo(newIdempotencyKey, [to, language]); // the node rejects a used key with another body
  const {code, file, run} = snippets[language]({base, cliente, to, idempotencyKey, needsKey});

  return html`<${Card} id="api-request" title=${t("Send a message")}>
    <${Field} label=${t("Recipient")} hint=${hint}>
      <input id="api-to" autocomplete="off" spellcheck=${false} placeholder=${defaultRecipient} value=${recipient}
        onInput=${(/** @type {{currentTarget: HTMLInputElement}} */ e) => onRecipient(e.currentTarget.value)} />
    <//>
    <div><${Segmented} label=${t("Programming language")} options=${languages} value=${language} onChange=${setLanguage} /></div>
    ${needsKey && html`<${Notice} tone=${me.may("send") ? "neutral" : "warn"}>
      ${!me.may("send") && t("Your key can't send messages.")} ${t("First, set a key that has the send scope:")}
      ${" "}<code class="break">export SESSION_MANAGER_API_KEY=…</code>
    <//>`}
    <${Code} id="api-code" label=${file ? t("Save as {file}", {file}) : t("Run in a terminal")} text=${code} />
    ${run && html`<${Code} id="api-run" label=${t("Run in a terminal")} text=${run} />`}
    <p class="muted">
      ${t("This code retries temporary failures, and sends only once even if you run it again. Give each message its own idempotency key.")}
      ${" "}<a href=${manualURL("router/docs/clients.md")} target="_blank">${t("More examples")}</a>
    </p>
  <//>`;
}

/** @param {{id: string, label: string, text: string}} props */
function Code({id, label, text}) {
  return html`<div class="stack tight" role="group" aria-label=${label}>
    <div class="row"><strong class="grow">${label}</strong><${CopyButton} text=${text} /></div>
    <pre id=${id} translate=${false}>${text}</pre>
  </div>`;
}
