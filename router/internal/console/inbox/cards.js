// The structured content of messages: places, contacts, polls, and what businesses and their customers send.
import {request} from "../lib/api.js";
import {formatCount, formatDateTime, formatPhone, formatPrice} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Button, Icon} from "../lib/ui.js";
import {fieldKind} from "./labels.js";
import {WebLink} from "./richtext.js";
import {webAddress} from "./text.js";

/** @import {ChatMessage as Message, MessagePayment as Price} from "#api" */

/**
 * Panel is a box in a bubble. It skips the lines that are empty.
 * @param {{kind?: import("./labels.js").Kind, title?: Children, lines?: Children[], children?: Children}} props
 */
function Panel({kind, title, lines = [], children}) {
  return html`<div class="inbox-panel">
    ${kind && html`<small><${Icon} name=${kind.icon} /> ${kind.label}</small>`}
    ${title && html`<strong dir="auto">${title}</strong>`}
    ${lines.filter(Boolean).map(line => html`<p dir="auto">${line}</p>`)}
    ${children}
  </div>`;
}

/** @param {Price} price */
const priceOf = ({amount, currency = ""}) => amount !== undefined && formatPrice(amount, currency);

/** hostLink links to an address under its host's name, so that a title never hides where it leads. @param {string} [url] */
function hostLink(url) {
  const address = webAddress(url);
  return address && html`<${WebLink} url=${address}>${new URL(address).host}<//>`;
}

/** answersOf returns a form's answers, one per line. @param {string} json */
function answersOf(json) {
  try {
    return Object.entries(JSON.parse(json)).map(([name, value]) => `${name}: ${typeof value === "string" ? value : JSON.stringify(value)}`);
  } catch {
    return [json];
  }
}

/**
 * Cards shows the content that goes above a message's text.
 * @param {{message: Message, cliente: string, linkTo: (address: string) => string, nameOf: (jid: string) => string}} props
 */
export function Cards({message, cliente, linkTo, nameOf}) {
  const {referral, link_preview: preview, location, contacts, poll, choice, form, order, product, payment, event, invite} = message;
  const point = location && `${location.latitude}, ${location.longitude}`;
  const map = location && `https://www.openstreetmap.org/?mlat=${location.latitude}&mlon=${location.longitude}&zoom=16`;
  const times = [event?.starts_at, event?.ends_at].flatMap(time => time ? formatDateTime(time) : []).join(" – ");
  return html`
    ${referral && html`<${Panel} kind=${{icon: "external", label: t("From an ad or a post")}} title=${referral.title}
      lines=${[referral.body, hostLink(referral.source_url)]} />`}
    ${preview && html`<${Panel} title=${preview.title} lines=${[preview.description, hostLink(preview.url)]} />`}
    ${location && html`<${Panel} kind=${fieldKind("location")} title=${location.name || point}
      lines=${[location.address, html`<${WebLink} url=${map}>${t("Open in OpenStreetMap")}<//>`]} />`}
    ${contacts?.map(({name, phone}) => html`<${Panel} kind=${fieldKind("contacts")} title=${name}
      lines=${[phone && html`<a href=${linkTo(phone)}>${formatPhone(phone)}</a>`]} />`)}
    ${poll && html`<${Panel} kind=${fieldKind("poll")} title=${poll.name}>
      <ul class="inbox-options plain ${poll.selectable === 1 ? "" : "multiple"}">
        ${poll.options.map(option => html`<${PollOption} option=${option} votes=${message.poll_votes} nameOf=${nameOf} />`)}
      </ul>
    <//>`}
    ${choice && html`<${Panel} kind=${fieldKind("choice")} title=${choice.title} lines=${[choice.description]} />`}
    ${form && html`<${Panel} kind=${fieldKind("form")} lines=${answersOf(form.response_json)} />`}
    ${order && html`<${Panel} kind=${fieldKind("order")} title=${order.title}
      lines=${[t("Items: {n}", {n: formatCount(order.item_count)}), priceOf(order)]}>
      <${CartItems} message=${message} cliente=${cliente} />
    <//>`}
    ${product && html`<${Panel} kind=${fieldKind("product")} title=${product.title}
      lines=${[product.description, priceOf(product), hostLink(product.url)]} />`}
    ${payment && html`<${Panel} kind=${fieldKind("payment")} title=${priceOf(payment)} />`}
    ${event && html`<${Panel} kind=${fieldKind("event")} title=${event.name}
      lines=${[event.canceled && t("This event was canceled."), times, event.description, hostLink(event.link)]} />`}
    ${invite && html`<${Panel} kind=${fieldKind("invite")} title=${invite.name}
      lines=${[invite.expires_at && t("Valid until {time}", {time: formatDateTime(invite.expires_at)})]} />`}`;
}

/** CartItems waits for a click, because the node has to ask WhatsApp. @param {{message: Message, cliente: string}} props */
function CartItems({message: {id, chat}, cliente}) {
  const [order, setOrder] = useState(/** @type {import("#api").Order | null} */ (null));
  const load = async () => setOrder(await request("GET", `messages/${encodeURIComponent(id)}/order`, {cliente, query: {chat}}));
  if (!order) return html`<${Button} small onClick=${load}>${t("Show items")}<//>`;

  return html`<ul class="plain">${order.items.map(item => html`<li>
    ${formatCount(item.quantity)} × <bdi>${item.name}</bdi>
    ${item.amount !== undefined && html` <span class="muted">${t("{price} each", {price: priceOf(item) || ""})}</span>`}
  </li>`)}</ul>`;
}

/** @param {{option: string, votes: Message["poll_votes"], nameOf: (jid: string) => string}} props */
function PollOption({option, votes = [], nameOf}) {
  const names = votes.filter(vote => vote.options.includes(option)).map(vote => vote.from_me ? t("You") : nameOf(vote.from));
  return html`<li>
    <bdi class="grow">${option}</bdi>
    ${names.length > 0 && html`<small title=${names.join(", ")}>${t("Votes: {n}", {n: formatCount(names.length)})}</small>`}
  </li>`;
}

/** Buttons lists the buttons of a business message. The API can't tap them. @param {{buttons: NonNullable<Message["buttons"]>}} props */
export function Buttons({buttons}) {
  return html`<ul class="inbox-buttons plain">
    ${buttons.map(({title, description, url, phone, code}) => html`<li class="inbox-panel">
      <strong dir="auto">${title}</strong>
      ${[description, hostLink(url), phone, code].filter(Boolean).map(line => html`<small dir="auto">${line}</small>`)}
    </li>`)}
  </ul>`;
}
