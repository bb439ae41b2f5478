// An account's plan: its limits and its suspension. Only operators can change them.
import {request} from "../lib/api.js";
import {formatBytes, formatCount, formatDuration} from "../lib/format.js";
import {useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Async, Button, Card, Dialog, Facts, Field, Form, confirm, toast} from "../lib/ui.js";
import {Suspension} from "./suspension.js";

/** @typedef {import("#api").Plan} Plan */

/**
 * @typedef {object} Limit
 * @property {Exclude<keyof Plan, "suspended" | "suspended_at">} name
 * @property {string} title
 * @property {string} label The title with the unit of the input.
 * @property {string} hint
 * @property {number} unit The API's value for an input of 1.
 * @property {number} min The API's lowest value.
 * @property {number} max The API's highest value.
 * @property {(value: number) => string} format
 * @property {(limit: string) => string} [loss] Says what a lower limit deletes.
 */

/** @type {Limit[]} */
const limits = [{
  name: "retention_seconds", unit: 86400, min: 3600, max: 3650 * 86400, format: formatDuration,
  title: t("Retention"), label: t("Retention (days)"), hint: t("How long messages are kept. It can't exceed the node's retention."),
  loss: limit => t("Messages older than {limit} are deleted, even if no webhook has received them.", {limit}),
}, {
  name: "storage_bytes", unit: 1e6, min: 1e6, max: 2 ** 50, format: formatBytes,
  title: t("Storage"), label: t("Storage (MB)"), hint: t("At this limit, the oldest delivered messages are deleted."),
  loss: limit => t("If the account stores more than {limit}, its oldest delivered messages are deleted.", {limit}),
}, {
  name: "min_send_pace_ms", unit: 1000, min: 0, max: 3600000, format: ms => formatDuration(ms / 1000),
  title: t("Minimum time between messages"), label: t("Minimum time between messages (seconds)"),
  hint: t("The account's settings can only raise it."),
}, {
  name: "max_new_chats_per_day", unit: 1, min: 1, max: 100000, format: formatCount,
  title: t("Maximum new chats per day"), label: t("Maximum new chats per day"), hint: t("The account's settings can only lower it."),
}, {
  name: "transcribe_minutes_per_day", unit: 1, min: 1, max: 100000, format: formatCount,
  title: t("Minutes of transcription per day"), label: t("Minutes of transcription per day"), hint: t("It replaces the node's limit."),
}];

/** @param {TabProps} props */
export default function PlanTab({me, cliente, account, refresh}) {
  const loaded = useGet("session/plan", {cliente, every: 5000});
  const [edited, setEdited] = useState(/** @type {Plan | null} */ (null));
  const isOperator = me.may("operator");
  const defaults = useDefaults(me, cliente, account, loaded.data);

  /** @param {import("#api").UpdatePlanRequest} body @param {string} done */
  async function change(body, done) {
    await request("PATCH", "session/plan", {cliente, body});
    await Promise.all([loaded.reload(), refresh()]);
    toast(done);
  }

  /** @param {Plan} plan */
  const show = plan => html`<div id="plan" class="plan">
    <${Card} title=${t("Limits")} description=${isOperator ? t("Only operators can change them.") : t("Your provider sets these limits.")}
      actions=${isOperator && html`<${Button} id="edit-plan" icon="edit" onClick=${() => setEdited(plan)}>${t("Edit limits")}<//>`}>
      <${Facts} items=${limits.map(({name, title, format}) => [title, plan[name] ? format(plan[name]) : defaults[name]])} />
    <//>
    ${isOperator && html`<${Suspension} cliente=${cliente} account=${account} plan=${plan} change=${change} />`}
  </div>`;
  return html`
    <${Async} of=${loaded}>${show}<//>
    ${edited && html`<${EditLimits} plan=${edited} account=${account} change=${change} onClose=${() => setEdited(null)} />`}`;
}

/**
 * useDefaults says what applies in place of each limit that a plan doesn't set.
 * @param {Me} me @param {string} cliente @param {TabProps["account"]} account @param {Plan} [plan]
 */
function useDefaults(me, cliente, account, plan) {
  const needsPace = !plan?.min_send_pace_ms && account?.state === "READY" && (me.all || !account.suspended);
  const pace = useGet(needsPace ? "session/limits" : null, {cliente}).data?.send_pace_ms;

  /** @param {number | null | undefined} value @param {Limit["format"]} format */
  const ofNode = (value, format) => account ? t("{value} (default)", {value: value ? format(value) : t("No limit")}) : t("Not set");
  return {
    retention_seconds: ofNode(account?.retention_seconds, formatDuration),
    storage_bytes: ofNode(account?.storage?.limit_bytes, formatBytes),
    min_send_pace_ms: pace === undefined ? t("Not set") : t("Not set (currently {value})", {value: formatDuration(pace / 1000)}),
    max_new_chats_per_day: t("{value} (default)", {value: t("No limit")}),
    transcribe_minutes_per_day: t("The node's limit"),
  };
}

/** inputOf returns a limit in the unit of its input. @param {Plan} plan @param {Limit} limit */
const inputOf = (plan, {name, unit}) => plan[name] ? String(Number((plan[name] / unit).toFixed(4))) : "";

/** parse returns the API's value for an input. Its error uses the units that the user sees. @param {Limit} limit @param {string} text */
function parse({title, unit, min, max, format}, text) {
  if (!text) return null;
  const value = Math.round(Number(text) * unit);
  if (value >= min && value <= max) return value;
  throw new Error(t("{name} must be between {min} and {max}.", {name: title, min: format(min), max: format(max)}));
}

/**
 * boundedByNode lowers the longest retention to the node's, which an account shows unless its plan has a shorter one.
 * @param {Limit} limit @param {Plan} plan @param {TabProps["account"]} account
 */
function boundedByNode(limit, plan, account) {
  const ofNode = limit.name === "retention_seconds" && !plan.retention_seconds && account?.retention_seconds;
  return {...limit, max: ofNode || limit.max};
}

/** lossesOf says what a change can delete. @param {Plan} plan @param {Record<string, number | null>} body */
function lossesOf(plan, body) {
  const losses = limits.flatMap(({name, format, loss}) => {
    const value = body[name];
    return loss && value && value < (plan[name] ?? Infinity) ? loss(format(value)) : [];
  });
  if (body.storage_bytes === null) losses.push(t("If the node's storage limit is lower, the oldest delivered messages may be deleted."));
  return losses;
}

/**
 * EditLimits saves only the limits that the user changed, because the inputs show rounded values.
 * @param {{plan: Plan, account: TabProps["account"], change: import("./suspension.js").Change, onClose(): void}} props
 */
function EditLimits({plan, account, change, onClose}) {
  /** @param {FormData} data */
  async function save(data) {
    const changed = limits.filter(limit => data.get(limit.name) !== inputOf(plan, limit)).map(limit => boundedByNode(limit, plan, account));
    const body = Object.fromEntries(changed.map(limit => [limit.name, parse(limit, String(data.get(limit.name)))]));

    const losses = lossesOf(plan, body);
    const text = [...losses, t("This starts now, and you can't undo it.")].join(" ");
    if (losses.length && !await confirm({title: t("Delete older messages?"), text, action: t("Apply limits")})) return;

    if (changed.length) await change(body, t("Plan saved."));
    onClose();
  }
  return html`<${Dialog} title=${t("Edit limits")} description=${t("Leave a field empty to use the node's default.")} onClose=${onClose}>
    <${Form} id="plan-form" submit=${t("Save")} onSubmit=${save} onCancel=${onClose}>
      ${limits.map(limit => html`<${Field} label=${limit.label} hint=${limit.hint}>
        <input id=${limit.name} name=${limit.name} type="number" step=${limit.unit > 1 ? "any" : 1} defaultValue=${inputOf(plan, limit)} />
      <//>`)}
    <//>
  <//>`;
}
