// The sign-in form, which asks for an API key.
import {t} from "../lib/i18n.js";
import {Title} from "../lib/layout.js";
import {html, useEffect} from "../lib/preact.js";
import {Card, Checkbox, Field, Form, Icon, Notice} from "../lib/ui.js";
import {LanguageMenu} from "./language.js";

export const Brand = () => html`<span class="logo"><${Icon} name="chat" /></span>session-manager`;

/** @param {{reason: string, onSubmit: (key: string, stay: boolean) => Promise<void>}} props */
export function SignIn({reason, onSubmit}) {
  useEffect(() => document.getElementById("key")?.focus(), []);
  const submit = (/** @type {FormData} */ data) => onSubmit(String(data.get("key")).trim(), data.has("stay"));
  return html`<main class="centered">
    <p class="brand"><${Brand} /></p>
    <${Card} class="sign-in">
      <${Title} text=${t("Sign in")} />
      ${reason && html`<${Notice} tone="warn" role="alert">${reason}<//>`}
      <${Form} id="login" submit=${t("Sign in")} onSubmit=${submit}>
        <${Field} label=${t("API key")} hint=${t("Ask your operator for a key, or use the node's admin key.")}>
          <input id="key" name="key" type="password" required pattern="\\s*[!-~]+\\s*" autocomplete="off" />
        <//>
        <${Checkbox} id="stay" name="stay" label=${t("Stay signed in")}
          hint=${t("Keeps the key in this browser after you close the tab. Don't use it on a shared computer.")} />
      <//>
    <//>
    <${LanguageMenu} />
  </main>`;
}
