// Suspending and resuming an account, and the banner of a suspended one.
import {nameOf} from "../lib/accountstate.js";
import {request} from "../lib/api.js";
import {formatDateTime} from "../lib/format.js";
import {useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Button, Card, Notice, confirm} from "../lib/ui.js";

/** @typedef {(body: import("#api").UpdatePlanRequest, done: string) => Promise<void>} Change */

const effects = [
  t("The account stays linked and keeps receiving, but sends nothing."),
  t("Its queued messages and webhooks wait, and its API keys lose most of their access."),
].join(" ");

/** Losses says when a suspension begins to lose something. @param {{losses: import("#api").SuspensionLosses}} props */
function Losses({losses: {outbox_at, events_at}}) {
  return html`<span class="plan-losses">
    ${outbox_at && html`<span>${t("First queued message expires: {time}", {time: formatDateTime(outbox_at)})}</span>`}
    ${events_at && html`<span>${t("Messages that arrive meanwhile are deleted from: {time}", {time: formatDateTime(events_at)})}</span>`}
    ${!outbox_at && !events_at && t("Nothing expires during the suspension.")}
  </span>`;
}

/** SuspendedBanner appears above all tabs of a suspended account. @param {{me: Me, cliente: string}} props */
export function SuspendedBanner({me, cliente}) {
  const plan = useGet(me.isChatLimited ? null : "session/plan", {cliente, every: 5000}).data;
  return html`<${Notice} id="suspended" tone="bad" role="status" title=${t("This account is suspended.")}>
    ${t("It still receives messages, but sends none, and its webhooks wait.")}
    ${!me.all && ` ${t("Contact your provider to resume it.")}`}
    ${plan && html`<${Losses} losses=${plan.losses} />`}
  <//>`;
}

/** @param {Pick<TabProps, "cliente" | "account"> & {plan: import("#api").Plan, change: Change}} props */
export function Suspension({cliente, account, plan, change}) {
  const name = nameOf(account ?? {cliente_id: Number(cliente)});

  async function suspend() {
    const {losses} = await request("GET", "session/plan", {cliente});
    const text = account ? html`${effects}<${Losses} losses=${losses} />`
      : t("No account has this ID, so the suspension applies only to a future one.");
    confirm({
      title: t("Suspend {name}?", {name}), action: t("Suspend account"), text,
      run: () => change({suspended: true}, t("Account suspended.")),
    });
  }

  function resume() {
    confirm({
      title: t("Resume {name}?", {name}), action: t("Resume account"), danger: false,
      text: t("Queued messages that haven't expired are sent, webhooks get the events that have waited, and API keys work again."),
      run: () => change({suspended: false}, t("Account resumed.")),
    });
  }

  const button = plan.suspended
    ? html`<${Button} id="resume" kind="primary" icon="play" onClick=${resume}>${t("Resume account")}<//>`
    : html`<${Button} id="suspend" icon="pause" onClick=${suspend}>${t("Suspend account")}<//>`;
  const state = plan.suspended_at ? t("Suspended since {time}", {time: formatDateTime(plan.suspended_at)}) : t("Not suspended");
  return html`<${Card} title=${t("Suspension")} description=${state} actions=${button}>
    <p class="muted">${t("A suspension stops all sending without unlinking the phone, for example while an invoice is unpaid.")}</p>
  <//>`;
}
