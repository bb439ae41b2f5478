// The dialog that shows a new signing secret, which the API returns only once.
import {formatDateTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Button, Dialog, Notice, Secret} from "../lib/ui.js";

/** @param {{webhook: import("#api").Webhook, onClose: () => void}} props */
export function SecretDialog({webhook: w, onClose}) {
  const ends = w.former_secret_ends;
  return html`<${Dialog} title=${ends ? t("Secret rotated") : t("Webhook added")} onClose=${onClose}
    description=${ends ? t("The previous secret stays valid until {time}.", {time: formatDateTime(ends)})
      : t("Your endpoint needs this secret to verify that requests come from here.")}>
    ${w.warning && html`<${Notice} tone="warn" role="alert">
      ${w.warning.includes("same URL") ? t("Another webhook has this URL, which now gets events twice. Delete one of them.") : w.warning}
    <//>`}
    <${Secret} id="webhook-secret" label=${t("Signing secret")} value=${w.secret} />
    <div class="form-actions"><${Button} kind="primary" onClick=${onClose}>${t("Done")}<//></div>
  <//>`;
}
