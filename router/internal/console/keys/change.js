// The dialogs that edit a key and rotate its secret.
import {request} from "../lib/api.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {confirm, Dialog, Field, Form, Notice, toast} from "../lib/ui.js";
import {AccessFields, accessOf} from "./access.js";
import {Secrets} from "./create.js";
import {lossesOf, pathOf} from "./losses.js";

/** @typedef {import("#api").ApiKey} Key */
/** @typedef {{of: Key, onChanged: () => void, onClose: () => void}} Props */

/** @param {Props} props */
export function EditKey({of: key, onChanged, onClose}) {
  const {name} = key;
  const initialDefault = String(key.default_cliente_id ?? (/^\d+$/.test(key.clientes) ? key.clientes : ""));

  /** @param {FormData} data */
  async function save(data) {
    const access = accessOf(data);
    const chosen = String(data.get("default"));
    const isUntouched = chosen === initialDefault;

    const losses = await lossesOf(name, {...access, untouchedDefault: isUntouched ? chosen : ""});
    if (losses && !await confirm({title: t("Reduce the access of {name}?", {name}), action: t("Reduce access"), text: losses})) return;

    // An untouched default is left to the node, which removes it together with its account.
    await request("PATCH", pathOf(name), {body: {...access, default_cliente_id: isUntouched ? undefined : chosen || null}});
    toast(t("Saved {name}", {name}));
    onChanged();
    onClose();
  }

  return html`<${Dialog} title=${t("Edit {name}", {name})} onClose=${onClose}>
    <${Form} submit=${t("Save key")} onSubmit=${save} onCancel=${onClose}>
      <${AccessFields} initial=${key} isChatLimited=${Boolean(key.chats)}>
        <${Field} label=${t("Default account")} optional hint=${t("Requests without X-Cliente-Id use this account.")}>
          <input id="key-default" name="default" inputmode="numeric" pattern="[1-9][0-9]*" defaultValue=${initialDefault} />
        <//>
      <//>
      <small>${t("If you remove an account, its webhooks keep running. Delete those that it no longer needs.")}</small>
    <//>
  <//>`;
}

/** @param {Props & {isOwn: boolean}} props */
export function RotateKey({of: {name}, isOwn, onChanged, onClose}) {
  const [rotated, setRotated] = useState(/** @type {Key | null} */ (null));

  /** @param {FormData} data */
  async function rotate(data) {
    setRotated(await request("POST", `${pathOf(name)}/rotate-secret`, {body: {overlap_seconds: Number(data.get("hours")) * 3600}}));
    onChanged();
  }

  if (rotated) return html`<${Dialog} title=${t("New secret")} onClose=${onClose}><${Secrets} of=${rotated} onDone=${onClose} /><//>`;

  // Without an overlap, the key's own user would be signed out before they could copy the new secret.
  return html`<${Dialog} title=${t("Rotate the secret of {name}?", {name})} onClose=${onClose}>
    <${Form} submit=${t("Rotate secret")} onSubmit=${rotate} onCancel=${onClose}>
      <p class="muted">
        ${t("The key keeps its queued messages, Chatwoot bridges and linking URLs.")}${" "}
        ${t("Its app secret changes too, but a registered Cloud API callback keeps the old one.")}
      </p>
      <${Notice} tone="warn" title=${t("If the key has leaked, revoke it instead.")}>
        ${t("After a rotation, messages that someone else has queued with it are still sent.")}
      <//>
      <${Field} label=${t("The old secret stops working")}
        hint=${isOwn && t("You are signed in with this key, so you will be signed out.")}>
        <select id="key-overlap" name="hours">
          <option value="0" disabled=${isOwn}>${t("Immediately")}</option>
          <option value="1">${t("In 1 hour")}</option>
          <option value="24" selected>${t("In 1 day")}</option>
          ${[7, 30].map(n => html`<option value=${n * 24}>${t("In {n} days", {n})}</option>`)}
        </select>
      <//>
    <//>
  <//>`;
}
