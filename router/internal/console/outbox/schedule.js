// The dialog that adds a text to the outbox.
import {newIdempotencyKey, request} from "../lib/api.js";
import {rejectionText} from "../lib/causes.js";
import {fullNumber, NumberField} from "../lib/country.js";
import {formatDateTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useRef} from "../lib/preact.js";
import {Dialog, Field, Form, toast} from "../lib/ui.js";

/** @param {{cliente: string, onAdded: () => void, onClose: () => void}} props */
export function ScheduleDialog({cliente, onAdded, onClose}) {
  const last = useRef({body: "", key: ""});

  /** @param {FormData} data */
  async function submit(data) {
    const due = data.get("send_at") ? new Date(String(data.get("send_at"))) : null;
    // The API would send such a text at once, but a past time is more likely a slip than a wish.
    if (due && due.getTime() < Date.now() - 60_000) throw new Error(t("That time has passed. Clear it to send the text now."));
    const tag = String(data.get("tag")).trim() || undefined;
    const to = await fullNumber(cliente, data.get("to"));
    const body = {to, message: data.get("message"), send_at: due?.toISOString(), tag};
    // Submitting the same text again after an error keeps its key, so that it can't be added twice.
    if (last.current.body !== JSON.stringify(body)) last.current = {body: JSON.stringify(body), key: newIdempotencyKey()};
    const item = await request("POST", "outbox", {cliente, body, headers: {"Idempotency-Key": last.current.key}})
      .catch(e => Promise.reject(new Error(rejectionText(e))));
    onAdded();
    onClose();
    if (item.warning) return toast(t("Added, but the account's limits will probably let it expire."), {error: true});
    toast(due ? t("Scheduled for {time}.", {time: formatDateTime(due)}) : t("Added to the outbox."));
  }

  const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  return html`<${Dialog} title=${t("Schedule a text")} onClose=${onClose}>
    <${Form} submit=${t("Add to outbox")} onSubmit=${submit} onCancel=${onClose}>
      <${NumberField} cliente=${cliente} label=${t("Phone number or group ID")} name="to" type="text" required />
      <${Field} label=${t("Message")}><textarea name="message" required rows="4" dir="auto"></textarea><//>
      <${Field} label=${t("Send at")} optional hint=${t("Time zone: {zone}. Leave it empty to send as soon as possible.", {zone})}>
        <input name="send_at" type="datetime-local" max="9999-12-31T23:59" />
      <//>
      <${Field} label=${t("Tag")} optional hint=${t("Messages with the same tag form a batch, which you can follow and pause.")}>
        <input name="tag" maxlength="128" autocomplete="off" />
      <//>
    <//>
  <//>`;
}
