// The options of a webhook that serves a bot.
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Checkbox, Field} from "../lib/ui.js";

/** readBotOptions returns the options whose fields the user has changed. @param {FormData} data @param {Set<string>} changed */
export function readBotOptions(data, changed) {
  const burst = {quiet_seconds: Number(data.get("quiet_seconds")), max_seconds: Number(data.get("max_seconds"))};
  return {
    ...["burst", ...Object.keys(burst)].some(name => changed.has(name)) && {burst: data.has("burst") ? burst : null},
    ...changed.has("unless_bot_paused") && {unless_bot_paused: data.has("unless_bot_paused")},
    ...changed.has("groups") && {groups: data.has("groups") ? "addressed" : "all"},
  };
}

/** @param {{webhook: Partial<import("#api").Webhook>}} props */
export function BotOptions({webhook: w}) {
  const [hasBursts, setBursts] = useState(Boolean(w.burst));
  return html`<details class="webhooks-options" id="bot-options" open=${Boolean(w.burst || w.unless_bot_paused || w.groups)}>
    <summary>${t("Options for a bot")}</summary>
    <div class="stack">
      <${Checkbox} name="unless_bot_paused" defaultChecked=${w.unless_bot_paused} label=${t("Skip chats in which the bot is paused")} />
      <${Checkbox} name="groups" defaultChecked=${w.groups === "addressed"}
        label=${t("Skip group messages that don't mention or reply to the account")} />
      ${w.format === "event" && html`<${Checkbox} name="burst" checked=${hasBursts} onInput=${() => setBursts(!hasBursts)}
        label=${t("Collect a person's messages into bursts")} hint=${t("The webhook gets message.burst instead of message.")} />`}
      ${hasBursts && html`<div class="columns">
        <${Field} label=${t("Seconds of silence that end a burst")}>
          <input name="quiet_seconds" type="number" min="1" max="300" required defaultValue=${w.burst?.quiet_seconds ?? 3} />
        <//>
        <${Field} label=${t("Longest wait in seconds")}>
          <input name="max_seconds" type="number" min="1" max="300" required defaultValue=${w.burst?.max_seconds ?? 20} />
        <//>
      </div>`}
    </div>
  </details>`;
}
