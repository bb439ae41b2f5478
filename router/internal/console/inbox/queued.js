// A message that is still in the outbox, or that the outbox couldn't send.
import {causeOf, waitOf} from "../lib/causes.js";
import {formatExact, formatTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Button, Icon} from "../lib/ui.js";
import {DetailsButton} from "./bubble.js";
import {kindOfType} from "./labels.js";
import {RichText} from "./richtext.js";
import {hasFailed} from "./timeline.js";

/** @param {{item: import("#api").OutboxItem, onCancel: ((id: string) => unknown) | null, onDetails: (id: string) => void}} props */
export function ItemBubble({item, onCancel, onDetails}) {
  const {type = "", text, caption, filename} = item.content ?? {};
  const kind = kindOfType(type);
  const failed = hasFailed(item);
  const wait = item.waiting_for === "send_at" ? t("Scheduled") : waitOf(item.waiting_for)?.text;
  return html`<li class="inbox-message out first ${failed ? "failed" : "queued"}" data-id=${item.id}>
    <div class="inbox-stack">
      <div class="inbox-bubble">
        <p class="visually-hidden">${t("You")}</p>
        ${kind && html`<p class="inbox-note"><${Icon} name=${kind.icon} /> <bdi>${filename ?? kind.label}</bdi></p>`}
        ${(text ?? caption) && html`<${RichText} text=${text ?? caption} mentioned=${() => undefined} />`}
        ${!item.content && html`<p class="inbox-note">${t("This message is no longer stored.")}</p>`}
        <p class="inbox-meta">
          <span>${t("Outbox|origin")} ·</span>
          ${item.sent_by && html`<span class="inbox-key truncate" title=${item.sent_by}>${item.sent_by}</span> ·`}
          <time datetime=${item.send_at} title=${formatExact(item.send_at)}>${formatTime(item.send_at)}</time>
          <${Icon} name=${failed ? "alert" : "clock"} />
          <${DetailsButton} onClick=${() => onDetails(item.id)} />
        </p>
      </div>
      ${failed && item.error ? html`<small class="text-bad" title=${item.error.code}>${causeOf(item.error)}</small>`
        : html`<small>${wait}</small>`}
    </div>
    ${onCancel && item.state === "queued" && html`
      <${Button} kind="ghost" small icon="ban" class="inbox-cancel" label=${t("Cancel message")} onClick=${() => onCancel(item.id)} />`}
  </li>`;
}
