// The groups of settings. Each has its fields, and a function that converts their values to the API's.
import {language, t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Checkbox, Field} from "../lib/ui.js";

/** @typedef {Required<import("#api").AccountSettings>} Settings */
/**
 * @typedef {object} Section
 * @property {string} id
 * @property {string} title
 * @property {string} description
 * @property {(props: {settings: Settings}) => Children} Fields
 * @property {(data: FormData) => Record<string, unknown>} read
 */

/** @param {FormData} data @param {string} name */
const text = (data, name) => String(data.get(name) ?? "");

/** lines returns the lines of a field that aren't blank. @param {FormData} data @param {string} name */
const lines = (data, name) => text(data, name).split("\n").map(line => line.trim()).filter(Boolean);

/** @param {FormData} data @param {string} name */
const milliseconds = (data, name) => Math.round(Number(data.get(name)) * 1000);

/** @param {string} name @param {string | number | null} value @param {object} [attributes] */
const input = (name, value, attributes) =>
  html`<input id=${name} name=${name} defaultValue=${value ?? ""} autocomplete="off" ...${attributes} />`;

/** @param {string} name @param {string} value @param {object} [attributes] */
const textarea = (name, value, attributes) =>
  html`<textarea id=${name} name=${name} defaultValue=${value} rows="2" dir="auto" ...${attributes}></textarea>`;

/** @param {string} name @param {number} ms */
const seconds = (name, ms) => input(name, ms / 1000, {type: "number", min: 0, max: 3600, step: 0.001, required: true});

/** @param {string} name @param {boolean} value @param {string} label @param {string} [hint] */
const checkbox = (name, value, label, hint) =>
  html`<${Checkbox} id=${name} name=${name} defaultChecked=${value} label=${label} hint=${hint} />`;

/** transcriptionOptions offers common languages, and keeps another one that was set through the API. @param {string} current */
function transcriptionOptions(current = "off") {
  /** @type {Record<string, string>} */
  const labels = {off: t("Don't transcribe"), auto: t("Detect the language")};
  const names = new Intl.DisplayNames(language, {type: "language"});
  return [...new Set(["off", "auto", "ar", "de", "en", "es", "fr", "hi", "id", "it", "pt", "ru", "tr", current])].map(value =>
    html`<option value=${value} defaultSelected=${value === current}>${labels[value] ?? names.of(value)}</option>`);
}

/** @type {Section[]} */
export const sections = [{
  id: "general",
  title: t("General"),
  description: t("How the account is named, and how it connects to WhatsApp."),
  Fields: ({settings: s}) => html`
    <${Field} label=${t("Label")} hint=${t("Helps you recognize this account. It is never sent to WhatsApp.")}>
      ${input("label", s.label, {maxlength: 100})}
    <//>
    <${Field} label=${t("Device name")} hint=${t("The phone shows it under Linked devices. Applies the next time you link a phone.")}>
      ${input("device_name", s.device_name, {maxlength: 50})}
    <//>
    <${Field} label=${t("Proxy")}
      hint=${t("Applies the next time the account connects to WhatsApp. If you edit it, enter the password again.")}>
      ${input("proxy", s.proxy, {placeholder: "socks5://user:password@host:1080", spellcheck: false})}
    <//>
    <${Field} label=${t("Import earlier messages")} hint=${t("Applies the next time you link a phone.")}>
      <select id="history" name="history">
        ${Object.entries({none: t("Don't import"), recent: t("Recent messages"), full: t("Full history")}).map(([value, label]) =>
          html`<option value=${value} defaultSelected=${value === s.history}>${label}</option>`)}
      </select>
    <//>`,
  read: data => ({
    label: text(data, "label") || null,
    device_name: text(data, "device_name") || null,
    proxy: text(data, "proxy").trim() || null,
    history: text(data, "history"),
  }),
}, {
  id: "linking",
  title: t("Staying linked"),
  description: t("WhatsApp unlinks a device that seems unused for about a month."),
  Fields: ({settings: s}) => html`
    ${checkbox("keep_active", s.keep_active, t("Go online for five minutes a day"),
      t("This changes “last seen”, and the phone shows no notifications meanwhile."))}
    ${checkbox("recover_missed", s.recover_missed, t("Recover missed messages when the same number is linked again"))}
    <${Field} label=${t("Allowed number")} optional hint=${t("No other number can be linked. Include the country code.")}>
      ${input("expected_phone", s.expected_phone, {type: "tel"})}
    <//>`,
  read: data => ({
    keep_active: data.has("keep_active"),
    recover_missed: data.has("recover_missed"),
    expected_phone: text(data, "expected_phone").trim() || null,
  }),
}, {
  id: "incoming",
  title: t("Incoming messages and calls"),
  description: t("What the account does automatically."),
  Fields: ({settings: s}) => html`
    ${checkbox("mark_read", s.mark_read, t("Mark incoming messages as read"), t("Senders see blue check marks, and no chat is unread."))}
    ${checkbox("ignore_groups", s.ignore_groups, t("Ignore group messages"), t("They are neither stored nor delivered."))}
    ${checkbox("reject_calls", s.reject_calls, t("Reject incoming calls"))}
    <${Field} label=${t("Reply to rejected calls")} optional hint=${t("Sent to each caller at most once an hour.")}>
      ${textarea("reject_calls_text", s.reject_calls_text, {maxlength: 4096})}
    <//>
    <${Field} label=${t("Voice notes as text")} hint=${t("On request, a voice note is sent to this server's transcription provider.")}>
      <select id="transcription" name="transcription">${transcriptionOptions(s.transcription)}</select>
    <//>`,
  read: data => ({
    mark_read: data.has("mark_read"),
    ignore_groups: data.has("ignore_groups"),
    reject_calls: data.has("reject_calls"),
    reject_calls_text: text(data, "reject_calls_text"),
    transcription: text(data, "transcription"),
  }),
}, {
  id: "bot",
  title: t("Bot"),
  description: t("When your bot leaves a chat to a person."),
  Fields: ({settings: s}) => html`
    <${Field} label=${t("Pause the bot after you reply, in minutes")}
      hint=${t("Applies to replies from the phone and from this console. With 0, the bot is never paused automatically.")}>
      ${input("pause_bot_minutes", s.pause_bot_minutes, {type: "number", min: 0, max: 43200, required: true})}
    <//>
    <${Field} label=${t("Bot replies per chat and hour")} optional
      hint=${t("Stops endless exchanges with other bots. Beyond the limit, the bot is paused for a day and the chat needs a person.")}>
      ${input("bot_turns_per_hour", s.bot_turns_per_hour || null, {type: "number", min: 0, max: 1000, placeholder: t("No limit")})}
    <//>`,
  read: data => ({
    pause_bot_minutes: Number(data.get("pause_bot_minutes")),
    bot_turns_per_hour: Number(data.get("bot_turns_per_hour")) || null,
  }),
}, {
  id: "sending",
  title: t("Sending|settings"),
  description:
    t("WhatsApp may restrict a number that sends too fast or starts too many chats. Up to 50% random jitter is added to each pause."),
  Fields: ({settings: s}) => html`
    <div class="columns">
      <${Field} label=${t("Seconds between all messages")}>${seconds("send_pace_ms", s.send_pace_ms)}<//>
      <${Field} label=${t("Seconds between outbox messages")}>${seconds("outbox_pace_ms", s.outbox_pace_ms)}<//>
    </div>
    <${Field} label=${t("New chats per day")} optional hint=${t("How many chats with new people the account may start in any 24 hours.")}>
      ${input("new_chats_per_day", s.new_chats_per_day, {type: "number", min: 1, max: 100000, placeholder: t("No limit")})}
    <//>
    ${checkbox("link_previews", s.link_previews, t("Allow link previews in Cloud API messages"))}`,
  read: data => ({
    send_pace_ms: milliseconds(data, "send_pace_ms"),
    outbox_pace_ms: milliseconds(data, "outbox_pace_ms"),
    new_chats_per_day: Number(data.get("new_chats_per_day")) || null,
    link_previews: data.has("link_previews"),
  }),
}, {
  id: "hours",
  title: t("Sending hours"),
  description: t("Outside these hours, the outbox holds its messages. Messages that you send directly are not affected."),
  Fields: SendingHours,
  read(data) {
    if (!data.has("has_hours")) return {sending_hours: null};
    const to = text(data, "to").replace("00:00", "24:00");
    return {sending_hours: {from: text(data, "from"), to, timezone: text(data, "timezone").trim(), days: data.getAll("days")}};
  },
}, {
  id: "opt-outs",
  title: t("Opt-outs"),
  description:
    t("A person who sends just a keyword is added to the opt-out list or removed from it. Case, accents and punctuation are ignored."),
  Fields: ({settings: s}) => html`
    <div class="columns">
      <${Field} label=${t("Opt-out keywords")} hint=${t("One per line, such as STOP. A line with commas is one phrase.")}>
        ${textarea("opt_out_keywords", s.opt_out_keywords.join("\n"), {rows: 3})}
      <//>
      <${Field} label=${t("Opt-in keywords")} hint=${t("One per line, such as START.")}>
        ${textarea("opt_in_keywords", s.opt_in_keywords.join("\n"), {rows: 3})}
      <//>
    </div>
    <${Field} label=${t("Reply to an opt-out")} optional hint=${t("Sent once to a person who opts out with a keyword.")}>
      ${textarea("opt_out_reply", s.opt_out_reply, {maxlength: 4096})}
    <//>
    ${checkbox("reply_after_opt_out", s.reply_after_opt_out, t("Allow replies after an opt-out"),
      t("If the person writes again, you can answer by hand for 24 hours."))}`,
  read: data => ({
    opt_out_keywords: lines(data, "opt_out_keywords"),
    opt_in_keywords: lines(data, "opt_in_keywords"),
    opt_out_reply: text(data, "opt_out_reply"),
    reply_after_opt_out: data.has("reply_after_opt_out"),
  }),
}];

const weekday = new Intl.DateTimeFormat(language, {weekday: "short"});
const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
  .map((value, i) => ({value, label: weekday.format(new Date(2024, 0, 1 + i))})); // that year began on a Monday

/** @param {{settings: Settings}} props */
function SendingHours({settings: {sending_hours: saved}}) {
  const [isLimited, setLimited] = useState(saved !== null);
  /** @type {{from: string, to: string, timezone: string, days?: string[] | null}} */
  const hours = saved ?? {from: "09:00", to: "20:00", timezone: new Intl.DateTimeFormat().resolvedOptions().timeZone};
  const time = {type: "time", required: true};
  return html`
    <${Checkbox} id="has_hours" name="has_hours" label=${t("Send from the outbox only at certain hours")} checked=${isLimited}
      onInput=${() => setLimited(!isLimited)} />
    ${isLimited && html`
      <div class="settings-hours">
        <${Field} label=${t("From|time")}>${input("from", hours.from, time)}<//>
        <${Field} label=${t("Until|time")}>${input("to", hours.to.replace("24:00", "00:00"), time)}<//>
        <${Field} label=${t("Time zone")}>${input("timezone", hours.timezone, {list: "timezones", required: true})}<//>
      </div>
      <datalist id="timezones">${Intl.supportedValuesOf("timeZone").map(zone => html`<option value=${zone} />`)}</datalist>
      <fieldset>
        <legend>${t("Days")}</legend>
        <div class="settings-days">
          ${days.map(d => html`<${Checkbox} name="days" ...${d} defaultChecked=${hours.days?.includes(d.value) ?? true} />`)}
        </div>
      </fieldset>`}`;
}
