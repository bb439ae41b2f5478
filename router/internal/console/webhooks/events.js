// The choice of the events that a webhook receives.
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Checkbox} from "../lib/ui.js";

// These lists come from node/account/eventtypes.go. Optional events are stored too, but the wildcard leaves them out.
// generated: events
const stored = [
  "message",
  "message.sent",
  "message.ack",
  "message.reaction",
  "message.edited",
  "message.revoked",
  "message.pinned",
  "message.undecryptable",
  "poll.vote",
  "outbox.failed",
  "contact.opted_out",
  "contact.opted_in",
  "session.status",
  "session.restriction",
  "session.history",
  "group.joined",
  "group.left",
  "group.participants",
  "group.update",
  "group.join_request",
  "call.received",
  "call.ended",
];
const optional = [
  "outbox.delayed",
  "outbox.canceled",
  "session.phone",
  "profile.update",
  "chat.needs_person",
  "chat.update",
  "chat.cleared",
  "chat.deleted",
  "message.starred",
  "label.update",
  "chat.label",
  "contact.update",
  "chat.history",
  "story.viewed",
];
const live = [
  "session.qr",
  "session.passkey",
  "channel.message",
  "chat.presence",
];
const cloud = [
  "message",
  "message.sent",
  "message.ack",
  "message.reaction",
  "message.edited",
  "message.revoked",
];
// end: events

/** @param {{chosen: string[], format: string, onChange: (chosen: string[]) => void}} props */
export function EventPicker({chosen, format, onChange}) {
  const [hadOptional] = useState(chosen.some(name => optional.includes(name)));
  const isAll = chosen.includes("*"), isCloud = format === "cloud";
  // The wildcard leaves out live events, and the account's own messages in the Cloud API's format.
  const extra = isCloud ? ["message.sent"] : live;
  const unknown = chosen.filter(name => !["*", ...stored, ...optional, ...live].includes(name)); // from a later release
  const covered = [...(isCloud ? cloud : stored).filter(name => !extra.includes(name)), ...unknown];

  /** @param {string} name */
  const isImplied = name => isAll && covered.includes(name);

  /** @param {string} name */
  const box = (name, label = name) => html`<${Checkbox} key=${name} label=${label} value=${name}
    checked=${chosen.includes(name) || isImplied(name)} disabled=${isImplied(name)}
    onChange=${() => onChange(chosen.includes(name) ? chosen.filter(other => other !== name) : [...chosen, name])} />`;
  return html`
    <fieldset>
      <legend>${t("Events")}</legend>
      ${box("*", t("Default events"))}
      <div class="webhooks-events">${covered.map(name => box(name))}</div>
    </fieldset>
    ${!isCloud && html`
      <details class="webhooks-optional" open=${hadOptional}>
        <summary>${t("Optional events")}</summary>
        <small>${t("These events are stored too, but a webhook gets them only if you select them.")}</small>
        <div class="webhooks-events">${optional.map(name => box(name))}</div>
      </details>`}
    <fieldset>
      <legend>${isCloud ? t("Messages sent from the phone") : t("Live events")}</legend>
      ${!isCloud && html`<small>${t("Live events are never queued or retried.")}</small>`}
      <div class="webhooks-events">${extra.map(name => box(name))}</div>
    </fieldset>`;
}
