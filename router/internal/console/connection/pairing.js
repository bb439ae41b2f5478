// Links a phone by QR code or pairing code, or by passkey if WhatsApp requires one.
import {LinkButton} from "../emulator/link.js";
import {nullOn, request} from "../lib/api.js";
import {fullNumber, NumberField} from "../lib/country.js";
import {useLoad, useNow} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useEffect, useState} from "../lib/preact.js";
import {Card, Form} from "../lib/ui.js";
import {HistoryChoice} from "./history.js";
import {Passkey} from "./passkey.js";

/** @param {{me: Me, cliente: string, account: import("#api").AccountDetails | null, refresh(): Promise<void>}} props */
export function Pairing({me, cliente, account, refresh}) {
  const [round, setRound] = useState(0); // rises when the codes on the page have become invalid
  const progress = account?.pairing;
  const needsPasskey = progress?.method === "passkey" && progress.stage !== "none";
  const history = me.may("control") &&
    html`<${HistoryChoice} cliente=${cliente} account=${account} onNewCodes=${() => setRound(n => n + 1)} />`;
  return html`<${Card} id="link" title=${t("Link a phone")}>
    ${needsPasskey ? html`<${Passkey} me=${me} cliente=${cliente} refresh=${refresh} />` : html`<div class="account-pairing">
      <${QRCode} key=${round} cliente=${cliente} refresh=${refresh} />
      ${me.isEmulated ? html`<div class="stack">
        ${history}
        <p>${t("A real phone can't scan this code, but an emulated one can.")}</p>
        ${me.may("control") && html`<div><${LinkButton} cliente=${cliente} /></div>`}
      </div>` : html`<div class="stack">
        ${history}
        <h3>${t("Scan the QR code")}</h3>
        <ol class="account-steps">
          <li>${t("Open WhatsApp on your phone.")}</li>
          <li>${t("Go to Settings > Linked devices > Link a device.")}</li>
          <li>${t("Point your phone's camera at the QR code.")}</li>
        </ol>
        <small>${t("If your phone shows an error, scan again.")}</small>
        ${me.may("control") && html`<${PairingCode} key=${round} cliente=${cliente} />`}
      </div>`}
    </div>`}
  <//>`;
}

/**
 * QRCode polls the code, which also keeps the node from dropping the unlinked account.
 * @param {{cliente: string, refresh(): unknown}} props
 */
function QRCode({cliente, refresh}) {
  // Unlike /session/qr, this route returns the remaining time, so the countdown doesn't depend on the browser's clock.
  const {data, error} = useLoad(signal => request("GET", "qr", {cliente, signal}).catch(nullOn(404, 409)), [cliente], {every: 1000});
  const image = !error && data?.qr;
  useEffect(() => { refresh(); }, [Boolean(image)]); // the code appears and disappears when the account's state changes
  return html`<figure class="account-qr">
    ${image ? html`<img id="qr" src=${image} alt=${t("QR code to scan in WhatsApp, under Linked devices")} />`
      : html`<p role="status" class=${error ? "text-bad" : "muted"}>${error?.message ?? t("Generating QR code…")}</p>`}
    <figcaption><small>${image && t("Refreshes in {n} s", {n: data.expires_in})}</small></figcaption>
  </figure>`;
}

/** @param {{cliente: string}} props */
function PairingCode({cliente}) {
  const [issued, setIssued] = useState(/** @type {import("#api").PairingCode | null} */ (null));
  const now = useNow(1000), seconds = issued ? Math.round((Date.parse(issued.expires_at) - now) / 1000) : 0;
  /** @param {FormData} data */
  async function getCode(data) {
    const phone = await fullNumber(cliente, data.get("phone"));
    setIssued(await request("POST", "pairing-code", {cliente, body: {phone}}));
  }

  return html`<div class="stack account-typed">
    <h3>${t("Or link with a phone number")}</h3>
    <${Form} id="typed" submit=${t("Get code")} onSubmit=${getCode}>
      <${NumberField} cliente=${cliente} label=${t("Phone number")} id="phone" name="phone" required />
    <//>
    ${issued && seconds > 0 && html`<div class="stack tight">
      <output id="code" class="account-code">${issued.code}</output>
      <small>${t("Enter this code in WhatsApp, under Linked devices > Link a device > Link with phone number instead. Expires in {n} s.",
        {n: seconds})}</small>
    </div>`}
    ${issued && seconds <= 0 && html`<p class="muted" role="status">${t("This code has expired. Get a new one.")}</p>`}
  </div>`;
}
