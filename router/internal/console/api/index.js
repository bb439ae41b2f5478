// An account's API tab: a request to copy, the account's live events, and the IDs of its groups.
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Notice} from "../lib/ui.js";
import {Events} from "./events.js";
import {Groups} from "./groups.js";
import {Request} from "./request.js";

/** @param {TabProps} props */
export default function ApiTab({me, cliente, account}) {
  const [recipient, setRecipient] = useState("");

  // A request for events or groups goes to the account's session, so it could create the account or start linking it.
  const isRunning = Boolean(account?.phone) && account?.desired !== "stopped";

  /** @param {string} id */
  function pick(id) {
    setRecipient(id);
    document.getElementById("api-to")?.focus(); // scrolls to the request
  }

  return html`<div class="api">
    <${Request} me=${me} cliente=${cliente} phone=${account?.phone} recipient=${recipient} onRecipient=${setRecipient} />
    <div class="stack">
      ${me.may("read") ? html`
        <${Events} cliente=${cliente} isRunning=${isRunning} />
        <${Groups} cliente=${cliente} isConnected=${isRunning && account?.state === "READY"} onPick=${pick} />` : html`
        <${Notice}>${t("To see events and groups, sign in with a key that has the read scope.")}<//>`}
    </div>
  </div>`;
}
