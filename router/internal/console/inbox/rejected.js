// A request to send that got an error. Its content isn't stored.
import {causeOf} from "../lib/causes.js";
import {formatCount, formatTime} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Facts, Icon, Time} from "../lib/ui.js";

/** @param {{send: import("#api").RejectedSend}} props */
export function RejectedBubble({send}) {
  return html`<li class="inbox-message out first failed inbox-rejected">
    <div class="inbox-stack">
      <div class="inbox-bubble">
        <strong>${send.code === "OUTCOME_UNKNOWN" ? t("Not confirmed") : t("A message wasn't sent")}</strong>
        <p>${causeOf(send)}</p>
        <details>
          <summary>${t("Request|rejected")}</summary>
          <${Facts} items=${[
            [t("Route|rejected"), send.route], [t("Error code"), send.code], [t("Request ID|rejected"), send.request_id],
            [t("First attempt"), send.count > 1 && formatTime(send.first_at)],
          ]} />
        </details>
        <p class="inbox-meta">
          ${send.count > 1 && html`<span>${t("{n} attempts", {n: formatCount(send.count)})} ·</span>`}
          ${send.sent_by && html`<span class="inbox-key truncate" title=${send.sent_by}>${send.sent_by}</span> ·`}
          <${Time} value=${send.timestamp} format=${formatTime} /><${Icon} name="alert" />
        </p>
      </div>
    </div>
  </li>`;
}
