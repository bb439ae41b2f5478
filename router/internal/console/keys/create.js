// The dialog that creates an API key and shows its secret.
import {hasStatus, request} from "../lib/api.js";
import {fullNumbers} from "../lib/country.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Button, Checkbox, Dialog, Field, Form, Notice, Secret} from "../lib/ui.js";
import {AccessFields, accessOf} from "./access.js";

/** @typedef {import("#api").ApiKey} Key */

const lifetimeDays = [1, 7, 30, 90, 365];

/** bodyOf returns the body of POST /keys, or throws an error that says what to correct. @param {FormData} data */
async function bodyOf(data) {
  const days = Number(data.get("days"));
  // Phone numbers may contain spaces, so spaces don't separate chats.
  const chats = data.has("chats") ? String(data.get("chats")).split(/[,\n]/).map(chat => chat.trim()).filter(Boolean) : undefined;
  if (chats?.length === 0) throw new Error(t("Enter at least one chat."));

  const access = accessOf(data);
  return {
    name: data.get("name"), ...access, chats: chats && await fullNumbers(/\d+/.exec(String(access.clientes))?.[0], chats),
    expires_at: days ? new Date(Date.now() + days * 86_400_000).toISOString() : undefined,
  };
}

/** @param {{onCreated: () => void, onClose: () => void}} props */
export function CreateKey({onCreated, onClose}) {
  const [created, setCreated] = useState(/** @type {Key | null} */ (null));
  const [isChatLimited, setChatLimited] = useState(false);

  /** @param {FormData} data */
  async function create(data) {
    try {
      setCreated(await request("POST", "keys", {body: await bodyOf(data)}));
    } catch (e) {
      throw hasStatus(e, 409) ? new Error(t("A key with this name already exists.")) : e;
    } finally {
      onCreated(); // if the response was lost, the key may exist anyway
    }
  }

  if (created) return html`<${Dialog} title=${t("API key created")} onClose=${onClose}><${Secrets} of=${created} onDone=${onClose} /><//>`;
  return html`<${Dialog} title=${t("Create API key")} onClose=${onClose}>
    <${Form} submit=${t("Create key")} onSubmit=${create} onCancel=${onClose}>
      <${Field} label=${t("Name")}
        hint=${t("Letters, digits, dots, dashes and underscores, without accents or spaces. The audit log shows this name.")}>
        <input id="key-name" name="name" required maxlength="64" pattern=${"[A-Za-z0-9._\\-]+"} autocomplete="off" autocapitalize="off" />
      <//>
      <${AccessFields} initial=${{clientes: "", scopes: "read,send"}} isChatLimited=${isChatLimited}>
        <fieldset class="stack tight">
          <legend>${t("Chats")}</legend>
          <${Checkbox} id="key-limited" label=${t("Limit the key to specific chats")} checked=${isChatLimited}
            hint=${t("The key can only read and send, and only in these chats.")} onChange=${() => setChatLimited(!isChatLimited)} />
          <div class="keys-ids" hidden=${!isChatLimited}>
            <${Field} label=${t("Phone numbers or JIDs")} hint=${t("One per line. Include the country code. A group's JID ends in @g.us.")}>
              <textarea id="key-chats" name="chats" rows="3" required disabled=${!isChatLimited} autocapitalize="off"
                spellcheck=${false} />
            <//>
          </div>
        </fieldset>
      <//>
      <${Field} label=${t("Expires")}>
        <select id="key-days" name="days">
          <option value="0">${t("Never")}</option>
          ${lifetimeDays.map(n => html`<option value=${n}>${n === 1 ? t("In 1 day") : t("In {n} days", {n})}</option>`)}
        </select>
      <//>
    <//>
  <//>`;
}

/** @param {{of: Key, onDone: () => void}} props */
export function Secrets({of: key, onDone}) {
  return html`<div class="form">
    <${Secret} id="new-key" label=${key.name} value=${key.key} />
    <details>
      <summary>${t("App secret for the Cloud API")}</summary>
      <${Secret} label=${t("App secret")} value=${key.app_secret}
        hint=${t("It signs the webhooks that this key creates through the Cloud API routes. It won't be shown again.")} />
    </details>
    ${key.warning && html`<${Notice} tone="warn">
      ${key.warning.includes("require API keys") ? t("This node doesn't require API keys, so the key has no effect yet.") : key.warning}
    <//>`}
    <div class="form-actions"><${Button} kind="primary" onClick=${onDone}>${t("Done")}<//></div>
  </div>`;
}
