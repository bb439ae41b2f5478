// A message's state at each webhook.
import {sentence} from "../lib/format.js";
import {useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {translateReason} from "../lib/reasons.js";
import {Async, Badge, Button, toast} from "../lib/ui.js";

/** @import {ChatDelivery as Delivery} from "#api" */

/** The tone, label and explanation of each state. */
const states = {
  waiting: ["info", t("Queued|details"), t("The endpoint hasn't accepted it yet.")],
  retrying: ["warn", t("Retrying|delivery"), t("It will be sent again automatically.")],
  dead: ["bad", t("Failed|delivery"), t("It is no longer retried. Fix the endpoint, and then resend it.")],
  done: ["good", t("Done|delivery"), t("The endpoint accepted it, unless the webhook's settings skipped it at that time.")],
  excluded: ["neutral", t("Excluded|delivery"), t("The webhook's current settings skip this message.")],
  unknown: ["neutral", t("Unknown|delivery"), t("The webhook was added after this message, or its settings can't be read.")],
};

/** The explanation for each setting that skips a message. @type {Record<string, string | undefined>} */
const exclusions = {
  events: t("The webhook doesn't subscribe to this event."),
  groups: t("The webhook skips group messages that don't address the account."),
  unless_bot_paused: t("The bot was paused in this chat."),
  history: t("The webhook skips messages from the phone's history."),
  ignore: t("The webhook ignores this chat."),
};

/** @param {{client: import("./client.js").Client, message: import("#api").ChatMessage}} props */
export function Deliveries({client, message}) {
  const loaded = useLoad(() => client.deliveries(message.chat, message.id), [message.id], {every: 3000});

  /** @param {Delivery} d */
  async function resend(d) {
    await client.resend(d);
    toast(t("Queued again. If it returns to Failed, the endpoint still rejects it."));
    await loaded.reload();
  }

  /** @param {Delivery} d */
  function row(d) {
    const [tone, label, usual] = states[d.state];
    const text = exclusions[d.excluded_by ?? ""] ?? usual;
    const isHeld = !d.active && (d.state === "waiting" || d.state === "retrying");
    return html`<li key=${d.webhook_id}>
      <div class="row">
        <${Badge} tone=${tone}>${label}<//><span class="grow break">${d.url || d.webhook_id}</span>
        ${d.state === "dead" && html`<${Button} small onClick=${() => resend(d)}>${t("Resend")}<//>`}
      </div>
      <p class="muted break">
        ${d.reason && `${sentence(translateReason(d.reason))}. `}${isHeld ? t("The webhook is paused or disabled.") : text}
      </p>
    </li>`;
  }

  return html`<section class="stack tight">
    <h3>${t("Webhooks")}</h3>
    <${Async} of=${loaded}>${(/** @type {Delivery[]} */ list) => list.length
      ? html`<ul class="plain inbox-deliveries" aria-live="polite">${list.map(row)}</ul>`
      : html`<p class="muted">${t("This account has no webhooks of its own.")}</p>`}
    <//>
  </section>`;
}
