// The dialog that creates or edits a webhook.
import {fullNumbers} from "../lib/country.js";
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Dialog, Field, Form} from "../lib/ui.js";
import {BotOptions, readBotOptions} from "./bot.js";
import {EventPicker} from "./events.js";

/** The API's defaults for a new webhook, except for the events: with all of them, a bot would answer its own messages. */
const defaults = {
  url: "", events: ["message"], format: "event", signature: "standard", headers: {}, metadata: {}, ignore: [], timeout_seconds: 0,
  max_attempts: 0,
};

/** @param {string} text */
const linesOf = text => text.split("\n").map(line => line.trim()).filter(Boolean);

/** @param {Record<string, string>} pairs */
const formatPairs = pairs => Object.entries(pairs).map(([name, value]) => `${name}: ${value}`).join("\n");

/** parsePairs parses lines of the form "name: value". @param {string} text */
function parsePairs(text) {
  return Object.fromEntries(linesOf(text).map(line => {
    const [, name, value] = line.match(/^([^:]+):(.*)$/) ?? [];
    if (!name) throw new Error(t("“{line}” isn't of the form “name: value”.", {line}));
    return [name.trim(), value.trim()];
  }));
}

/** @type {Record<string, (text: string) => unknown>} */
const parsers = {
  url: text => text.trim(), signature: String, headers: parsePairs, metadata: parsePairs, ignore: linesOf, timeout_seconds: Number,
  max_attempts: Number,
};

/**
 * WebhookForm calls onSave with only the fields that the user has changed. That keeps another user's concurrent change, and values
 * that don't survive being shown as text.
 * @param {{cliente?: string, webhook?: import("#api").Webhook, onSave: (body: object) => Promise<void>, onClose: () => void}} props
 */
export function WebhookForm({cliente, webhook, onSave, onClose}) {
  const w = webhook ?? defaults;
  const [events, setEvents] = useState(w.events);
  const [changed] = useState(new Set());

  /** @param {FormData} data */
  async function submit(data) {
    if (!events.length) throw new Error(t("Choose at least one event."));
    const fields = Object.entries(parsers).filter(([name]) => changed.has(name) || !webhook && name === "url");
    const body = Object.fromEntries(fields.map(([name, parse]) => [name, parse(String(data.get(name)))]));
    if (body.ignore) body.ignore = await fullNumbers(cliente, linesOf(String(data.get("ignore"))));
    Object.assign(body, readBotOptions(data, changed));
    return onSave(events === webhook?.events ? body : {...body, events});
  }

  /** @param {{target: HTMLInputElement}} e */
  const noteChange = e => changed.add(e.target.name);
  const signatures = [
    w.format !== "cloud" && ["standard", "Standard Webhooks"], ["github", t("With X-Hub-Signature-256")], ["none", t("Unsigned")],
  ].filter(option => option !== false);

  return html`<${Dialog} wide title=${webhook ? t("Edit webhook") : t("Add webhook")} onClose=${onClose}>
    <${Form} submit=${webhook ? t("Save") : t("Add webhook")} onSubmit=${submit} onCancel=${onClose} onInput=${noteChange}
      onInvalidCapture=${(/** @type {{target: Element}} */ e) => e.target.closest("details")?.setAttribute("open", "")}>
      <${Field} label=${t("Endpoint URL")}>
        <input name="url" type="url" required autocomplete="off" placeholder="https://app.example/webhook" defaultValue=${w.url} />
      <//>
      <${EventPicker} chosen=${events} format=${w.format} onChange=${setEvents} />
      <details class="webhooks-options">
        <summary>${t("More options")}</summary>
        <div class="stack">
          <div class="columns">
            <${Field} label=${t("Headers")} hint=${t("One “name: value” per line. Any key that can list this webhook can read them.")}>
              <textarea name="headers" class="mono" rows="2" spellcheck=${false} defaultValue=${formatPairs(w.headers)}></textarea>
            <//>
            <${Field} label=${t("Metadata")} hint=${t("One “name: value” per line. They are copied into every event.")}>
              <textarea name="metadata" class="mono" rows="2" spellcheck=${false} defaultValue=${formatPairs(w.metadata)}></textarea>
            <//>
          </div>
          <${Field} label=${t("Chats to skip")} hint=${t("One chat ID or ending per line. @g.us skips all groups.")}>
            <textarea name="ignore" class="mono" rows="2" spellcheck=${false} defaultValue=${w.ignore.join("\n")}></textarea>
          <//>
          <div class="columns webhooks-limits">
            <${Field} label=${t("Timeout in seconds")}>
              <input name="timeout_seconds" type="number" min="1" max="60" placeholder=${t("Default")}
                defaultValue=${w.timeout_seconds || ""} />
            <//>
            <${Field} label=${t("Maximum attempts")}>
              <input name="max_attempts" type="number" min="1" max="100" placeholder=${t("Default")} defaultValue=${w.max_attempts || ""} />
            <//>
            <${Field} label=${t("Signature")}>
              <select name="signature">
                ${signatures.map(([value, label]) => html`
                  <option value=${value} defaultSelected=${value === w.signature}>${label}</option>`)}
              </select>
            <//>
          </div>
        </div>
      </details>
      ${w.format !== "chatwoot" && html`<${BotOptions} webhook=${w} />`}
    <//>
  <//>`;
}
