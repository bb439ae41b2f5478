// One message in a conversation.
import {causeOf} from "../lib/causes.js";
import {formatClock, formatExact, formatPhone} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useErrorBoundary} from "../lib/preact.js";
import {Avatar, Button, Icon} from "../lib/ui.js";
import {authorOf} from "./addresses.js";
import {Attachment} from "./attachment.js";
import {Buttons, Cards} from "./cards.js";
import {absence, missedCall, senderName, summary} from "./labels.js";
import {RichText} from "./richtext.js";
import {plainText} from "./text.js";
import {textBelowCards, withCurrentCards} from "./timeline.js";

/** @import {ChatMessage as Message} from "#api" */

/**
 * @typedef {object} Context What the messages of one conversation share.
 * @property {import("./client.js").Client} client
 * @property {(jid: string) => string} nameOf
 * @property {(address: string) => string} linkTo
 * @property {(id: string) => void} goTo
 * @property {(id: string) => void} showDetails
 * @property {import("#api").ChatDelivery[]} failures The deliveries to webhooks that are being retried or have failed for good.
 * @property {((message: Message) => void) | null} reply
 * @property {((message: Message) => void) | null} revoke
 */

const revokeWindow = 60 * 3_600_000; // WhatsApp doesn't delete older messages for everyone

const marks = [
  {icon: "clock", label: t("Pending|message")},
  {icon: "check", label: t("Sent|message")},
  {icon: "checks", label: t("Delivered|message")},
  {icon: "checks", label: t("Read|message")},
  {icon: "checks", label: t("Played|message")},
];

const origins = {
  phone: t("Phone|origin"), person: t("Agent|origin"), api: t("API|origin"), outbox: t("Outbox|origin"), automatic: t("Automatic|origin"),
};

/** originOf says who or what has sent the account's own message. @param {Message} m */
export const originOf = m => m.auto_reply ? t("Automatic reply") : m.origin && (origins[m.origin] ?? m.origin);

/** @param {{onClick: () => void}} props */
export const DetailsButton = ({onClick}) =>
  html`<${Button} kind="ghost" small icon="info" class="inbox-details" label=${t("Message details")} onClick=${onClick} />`;

/** DeliveryMark shows how far the account's own message has come. @param {{message: Message}} props */
export function DeliveryMark({message: {from_me, revoked, ack}}) {
  if (!from_me || revoked || ack === null) return null;
  const {icon, label} = marks[ack] ?? {icon: "alert", label: t("Not delivered")};
  return html`<span class="inbox-mark ${ack < 0 ? "text-bad" : ack >= 3 ? "read" : ""}" title=${label}>
    <${Icon} name=${icon} label=${label} />
  </span>`;
}

/** Summary shows a message in one line. @param {{message: Message}} props */
export function Summary({message}) {
  const {icon, text} = summary(message);
  return html`${icon && html`<${Icon} name=${icon} />`}<bdi class="truncate">${text}</bdi>`;
}

/** @param {{message: Message, quoted?: Message, startsRun: boolean, isTarget: boolean, context: Context}} props */
export function Bubble(props) {
  const {message: m, startsRun, isTarget, context} = props;
  const showsSender = m.is_group && !m.from_me, failed = m.from_me && m.ack === -1;
  const canQuote = !m.revoked && !failed && !missedCall(m);
  const canRevoke = m.from_me && !m.revoked && !failed && Date.now() - Date.parse(m.timestamp) < revokeWindow;
  const classes = [m.from_me ? "out" : "in", startsRun && "first", showsSender && "indented", isTarget && "target", failed && "failed"];
  return html`<li class="inbox-message ${classes.filter(Boolean).join(" ")}" data-id=${m.id}>
    ${showsSender && startsRun && html`<${Avatar} name=${m.name} seed=${authorOf(m)} />`}
    <div class="inbox-stack">
      <div class="inbox-bubble">
        <p class=${showsSender && startsRun ? "inbox-sender" : "visually-hidden"}>
          <bdi class="truncate">${senderName(m)}</bdi>${showsSender && m.name && m.phone && html` <small>${formatPhone(m.phone)}</small>`}
        </p>
        <${Content} ...${props} message=${withCurrentCards(m)} />
        <p class="inbox-meta">
          ${m.origin && html`<span class="inbox-origin">${originOf(m)} ·</span>`}
          ${m.sent_by && html`<span class="inbox-key truncate" title=${m.sent_by}>${m.sent_by}</span> ·`}
          ${m.edited && !m.revoked && html`<span title=${formatExact(m.edited.timestamp)}>${t("Edited")}</span>`}
          ${m.disappears_at && !m.revoked && html`<span title=${formatExact(m.disappears_at)}>${t("Disappearing")}</span>`}
          <time datetime=${m.timestamp} title=${formatExact(m.timestamp)}>${formatClock(m.timestamp)}</time>
          <${DeliveryMark} message=${m} />
          ${!missedCall(m) && html`<${DetailsButton} onClick=${() => context.showDetails(m.id)} />`}
        </p>
      </div>
      ${failed && html`<small class="text-bad" title=${m.error?.message}>
        ${t("Not delivered")}. ${causeOf(m.error ?? {code: "SEND_REFUSED"})}
      </small>`}
      ${!m.revoked && m.reactions.length > 0 && html`<${Reactions} reactions=${m.reactions} nameOf=${context.nameOf} />`}
      <${WebhookFailure} ...${props} />
    </div>
    ${context.reply && canQuote && html`<${Button} kind="ghost" small icon="reply" class="inbox-reply" label=${t("Reply")}
      onClick=${() => context.reply?.(m)} />`}
    ${context.revoke && canRevoke && html`<${Button} kind="ghost" small icon="trash" class="inbox-delete" label=${t("Delete for everyone")}
      onClick=${() => context.revoke?.(m)} />`}
  </li>`;
}

/** @param {Parameters<typeof Bubble>[0]} props */
function WebhookFailure({message: {id}, context}) {
  const states = context.failures.filter(d => d.message_id === id).map(d => d.state);
  const isDead = states.includes("dead");
  return states.length > 0 && html`<button type="button" class="inbox-failure ${isDead ? "dead" : ""}"
    onClick=${() => context.showDetails(id)}>
    <${Icon} name="alert" />${isDead ? t("A webhook didn't accept this message") : t("A webhook has failed, and is being retried")}
  </button>`;
}

/** @param {Parameters<typeof Bubble>[0]} props */
function Content({message: m, quoted, isTarget, context}) {
  // A value from the sender that can't be formatted, such as an impossible date, mustn't take the whole inbox down.
  const [error] = useErrorBoundary();
  const absent = error ? {icon: "alert", label: t("Unsupported message. Open it on the phone.")} : absence(m);
  if (absent) return html`<p class="inbox-note"><${Icon} name=${absent.icon} /> ${absent.label}</p>`;
  const text = textBelowCards(m);
  const mentioned = (/** @type {string} */ digits) => {
    const jid = m.mentions?.find(mention => mention.startsWith(`${digits}@`));
    return jid && context.nameOf(jid);
  };
  return html`
    ${m.forwarded && html`<small class="inbox-note"><${Icon} name="arrow-right" /> ${t("Forwarded")}</small>`}
    ${m.unreadable_edit &&
      html`<small class="inbox-note"><${Icon} name="alert" /> ${t("Only the phone can show the latest edit.")}</small>`}
    ${m.reply_to && html`<${Quote} quote=${m.reply_to} quoted=${quoted} context=${context} />`}
    ${m.media && html`<${Attachment} client=${context.client} message=${m} media=${m.media} />`}
    <${Cards} message=${m} cliente=${context.client.cliente} linkTo=${context.linkTo} nameOf=${context.nameOf} />
    ${text && html`<${RichText} text=${text} mentioned=${mentioned} open=${isTarget} />`}
    ${m.buttons && html`<${Buttons} buttons=${m.buttons} />`}`;
}

/**
 * Quote prefers the stored original, because the text in a reply is whatever the reply's sender claims.
 * @param {{quote: NonNullable<Message["reply_to"]>, quoted?: Message, context: Context}} props
 */
function Quote({quote, quoted, context}) {
  const name = quoted ? senderName(quoted) : quote.sender && context.nameOf(quote.sender);
  return html`<button type="button" class="inbox-quote" disabled=${quote.status} onClick=${() => context.goTo(quote.id)}>
    <strong class="truncate"><bdi>${name}</bdi>${quote.status && ` · ${t("Status update")}`}</strong>
    <span class="inbox-line">
      ${quoted ? html`<${Summary} message=${quoted} />`
        : html`<bdi class="truncate">${plainText(quote.text?.slice(0, 300) ?? "") || t("Earlier message")}</bdi>`}
    </span>
  </button>`;
}

/** @param {{reactions: Message["reactions"], nameOf: Context["nameOf"]}} props */
function Reactions({reactions, nameOf}) {
  return html`<p class="inbox-reactions">${[...new Set(reactions.map(r => r.emoji))].map(emoji => {
    const names = reactions.filter(r => r.emoji === emoji).map(r => r.from_me ? t("You") : nameOf(r.from));
    return html`<span class="truncate" role="img" aria-label="${emoji} ${names.join(", ")}" title=${names.join(", ")}>
      ${emoji}${names.length > 1 && html` <small>${names.length}</small>`}
    </span>`;
  })}</p>`;
}
