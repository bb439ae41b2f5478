// The form that chooses a batch's rows, text and times.
import {formatCount, formatInput} from "../lib/format.js";
import {useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useMemo, useState} from "../lib/preact.js";
import {Button, Card, Checkbox, Field, Form, Loading, Notice} from "../lib/ui.js";
import {readFile, readPasted} from "../sheets/read.js";
import {dateColumns, dayNames} from "./dates.js";
import {Select, Source, Template} from "./fields.js";
import {makePlan} from "./plan.js";
import {countries, encodings, guessCountry, guessEncoding, guessLocale, localesWith, zone} from "./regions.js";
import {rememberChoices, rememberedDraft, rememberedLead, rememberedRoles} from "./remembered.js";
import {leadOf, timesFor} from "./sendday.js";
import {badField, cellOf, filled, guessHeader, guessName, guessPhone, isPhone, markStruck, maxHeaderRow, tableOf} from "./table.js";
import {warningsOf} from "./warnings.js";

/** @typedef {ReturnType<typeof newDraft>} Draft The user's choices. Columns are names, and times are datetime-local values. */
/** @typedef {import("./fields.js").Edit} Edit */

/** In the form, an empty column is remembered or guessed, and this one means none. No column's name has braces. */
const none = "{}";

/** The choices that belong to one sheet. While they are empty, they are guessed. */
const guessed = {header: "", phone: "", name: ""};

/** The country and the locale are guessed too, but stay when the sheet is replaced. */
const newDraft = () => ({
  ...guessed, sheet: "", encoding: "", locale: "", country: "", filterColumn: "", filterValue: "", allowSeveral: false,
  text: "", sendAt: "", expiresAt: "", tag: "",
});

/** @param {string} cliente @param {Draft} [resumed] @param {Partial<Draft>} [corrected] @returns {Draft} */
function firstDraft(cliente, resumed, corrected) {
  if (!resumed) return {...newDraft(), ...rememberedDraft(cliente), ...corrected};
  return {...newDraft(), ...resumed, name: resumed.name || none, filterColumn: resumed.filterColumn || none};
}

/**
 * rolesOf returns the columns that the user chose, or chose last time, or that are likely.
 * @param {string} cliente @param {import("./table.js").Table} table @param {Draft} draft
 */
function rolesOf(cliente, table, draft) {
  const usual = {phone: guessPhone(table), name: guessName(table), filterColumn: "", ...rememberedRoles(cliente, table)};
  const column = (/** @type {keyof usual} */ role) => table.columns.find(name => name === (draft[role] || usual[role])) ?? "";
  return {phone: column("phone"), name: column("name"), filterColumn: column("filterColumn")};
}

/**
 * otherValues lists the values that the filter leaves out. The rarest come first, because they may be other spellings of the chosen one.
 * @param {string[]} values @param {Draft} draft
 */
function otherValues(values, {filterColumn, filterValue}) {
  const counts = new Map();
  for (const value of filterColumn ? values : []) {
    if (value !== filterValue) counts.set(value, (counts.get(value) ?? 0) + 1);
  }

  const listed = [...counts].sort((a, b) => a[1] - b[1]).map(([value, n]) => `${value || t("Empty|cell")} (${formatCount(n)})`);
  return listed.slice(0, 20).join(", ") + (listed.length > 20 ? ", …" : "");
}

/** withDefaults fills in the times and the name. A text that says "today" must not leave on the next day. @param {Draft} draft */
function withDefaults(draft) {
  const sendAt = draft.sendAt || formatInput(Date.now());
  const day = sendAt.slice(0, 10);
  return {...draft, sendAt, expiresAt: draft.expiresAt || `${day}T23:59`, tag: draft.tag.trim() || day};
}

/** validate throws if the form can't be sent. @param {Draft} draft @param {string[]} columns @param {Partial<Draft>} [existing] */
function validate({text, sendAt, expiresAt}, columns, existing) {
  const field = badField(text, columns);
  if (field) throw new Error(t("The text has {field}, which isn't a column. Use the buttons below the text.", {field}));
  if (!text.trim()) throw new Error(t("Write the text."));

  const start = new Date(sendAt).getTime();
  const now = Date.now();
  if (start < now - 120_000 && sendAt !== existing?.sendAt) throw new Error(t("That time has passed. Clear it to send the text now."));
  if (start > now + 90 * 86_400_000) throw new Error(t("A batch can start at most 90 days from now."));
  if (new Date(expiresAt).getTime() <= Math.max(start, now)) throw new Error(t("The expiry must be in the future, and after the start."));
}

/**
 * @param {{me: Me, cliente: string, resumed?: Draft, corrected?: Partial<Draft>, onPlan: (plan: import("./plan.js").Plan) => void}} props
 */
export function BatchForm({me, cliente, resumed, corrected, onPlan}) {
  const [source, setSource] = useState(/** @type {File | string} */ (""));
  const [draft, setDraft] = useState(() => firstDraft(cliente, resumed, corrected));
  const change = (/** @type {Partial<Draft>} */ changes) => setDraft(old => ({...old, ...changes}));

  const usualCountry = useLoad(() => guessCountry(cliente), [cliente]);
  const country = draft.country || (usualCountry.data ?? "");
  const locale = draft.locale || guessLocale(country);
  const usualEncoding = guessEncoding(country);

  const file = source instanceof File ? source : null;
  const {data: sheets = [], error, loading} = useLoad(async () => {
    if (!source) return [];
    return source instanceof File ? readFile(source, locale, {usual: usualEncoding, chosen: draft.encoding}) : readPasted(source);
  }, [source, file && locale, file && usualEncoding, draft.encoding]);
  const sheet = sheets.find(({name}) => name === draft.sheet) ?? sheets.find(({isActive}) => isActive) ?? sheets.at(0);
  const header = sheet ? Number(draft.header || guessHeader(sheet)) : 0;
  const table = useMemo(() => sheet ? tableOf(sheet, header) : {columns: [], rows: [], hidden: []}, [sheet, header]);
  const {columns, rows} = table;
  const roles = rolesOf(cliente, table, draft);
  const {phone, filterColumn} = roles;

  const dates = useMemo(() => dateColumns(table, locale), [table, locale]);
  const dayColumn = dates.find(({name}) => name === filterColumn);
  const days = dayNames(dayColumn);
  const values = rows.map(row => days.get(row.row) ?? cellOf(row, columns, filterColumn));
  const selected = rows.filter((_, i) => !filterColumn || values[i] === draft.filterValue);

  const dayOf = (/** @type {string} */ value) => dayColumn?.days.get(rows[values.indexOf(value)]?.row);
  const chosenDay = dayOf(draft.filterValue);
  const isExisting = Boolean(resumed ?? corrected);

  /** chooseValue moves a new batch's times with its day. The first choice leaves a typed time alone. @param {string} filterValue */
  function chooseValue(filterValue) {
    const day = dayOf(filterValue);
    const usualLead = draft.sendAt === rememberedDraft(cliente).sendAt ? rememberedLead(cliente) : undefined;
    const lead = chosenDay && draft.sendAt ? leadOf(draft.sendAt, chosenDay) : usualLead;
    change({filterValue, ...day && lead !== undefined && !isExisting ? timesFor(draft, day, lead) : {}});
  }

  async function submit() {
    const complete = withDefaults({...draft, ...roles, country, locale});
    validate(complete, columns, resumed ?? corrected);

    // With a number among the column names, the text's fields are a person's cells. A correction doesn't change the usual hour.
    const sendAt = isExisting ? rememberedDraft(cliente).sendAt : draft.sendAt;
    const lead = chosenDay ? leadOf(draft.sendAt, chosenDay) : undefined;
    if (!columns.some(isPhone)) rememberChoices(cliente, {...draft, sendAt}, roles, columns, lead);

    const warnings = warningsOf(table, selected, dates, complete);
    const plan = await makePlan(cliente, {columns, rows: markStruck({columns, rows: selected}, complete)}, complete, me.isEmulated);
    onPlan({...plan, otherValues: otherValues(values, complete), sheetName: sheet?.name ?? "", warnings});
  }

  /** @param {File | string} next */
  function replace(next) {
    if (source) change({...guessed, sheet: "", encoding: ""});
    setSource(next);
  }

  /** @param {keyof Draft} name @param {Partial<Draft>} [reset] The choices that depend on this one. */
  const choice = (name, reset) =>
    ({name, value: draft[name], onChange: (/** @type {string} */ value) => change({...reset, [name]: value})});
  /** @param {keyof Draft} name */
  const input = name => ({name, value: draft[name], onInput: (/** @type {Edit} */ e) => change({[name]: e.currentTarget.value})});
  const pairs = (/** @type {string[]} */ names) => names.map(name => [name, name]);
  const labeled = columns.map(name => [name, table.hidden.some(other => other === name) ? t("{name} (hidden)", {name}) : name]);

  const fileChoices = html`
    ${sheets.length > 1 && html`
      <${Select} label=${t("Sheet")} ...${choice("sheet", guessed)} value=${sheet?.name} options=${pairs(sheets.map(s => s.name))} />`}
    ${(sheet?.encoding || error?.cause === "encoding") && html`<${Select} label=${t("Encoding")} ...${choice("encoding", guessed)}
      value=${sheet?.encoding ?? draft.encoding} options=${encodings} hint=${t("Change it if letters look wrong.")} />`}`;

  if (usualCountry.loading) return html`<${Loading} />`;
  if (!sheet || sheet.problem) {
    const problem = error?.message ?? sheet?.problem;
    return html`<${Card} title=${t("1. Recipients")}>
      ${resumed && html`<${Notice}>${t("Choose the same sheet again. Messages that are already in the batch won't be repeated.")}<//>`}
      ${source && loading ? html`<${Loading} />` : html`<${Source} onChange=${replace} />`}
      ${problem && html`<${Notice} tone="bad" role="alert">${problem}<//>`}
      ${fileChoices}
    <//>`;
  }

  const headers = sheet.rows.slice(0, maxHeaderRow).map((cells, i) => [i + 1, `${i + 1}: ${filled(cells).join(", ").slice(0, 60)}`]);
  const yearEnd = new Date(new Date().getFullYear(), 11, 31).toLocaleDateString(locale, {calendar: "gregory", numberingSystem: "latn"});
  const count = t("Rows: {selected} of {total}", {selected: formatCount(selected.length), total: formatCount(rows.length)});
  return html`<${Form} id="batch-form" autocomplete="off" submit=${t("Preview messages")} onSubmit=${submit}>
    <${Card} title=${t("1. Recipients")} description=${`${file?.name ?? t("Pasted cells")} · ${count}`}
      actions=${html`<${Button} id="batch-replace" small onClick=${() => replace("")}>${t("Replace|sheet")}<//>`}>
      <div class="columns">
        ${fileChoices}
        <${Select} label=${t("Row with the column names")} ...${choice("header", guessed)} value=${header}
          options=${[[0, t("None|row")], ...headers]} />
        ${(sheet.name || dates.length > 0) && html`<${Select} label=${t("Format of dates and numbers")} ...${choice("locale")}
          value=${locale} options=${localesWith(locale, guessLocale(country))} hint=${t("December 31 is {date}.", {date: yearEnd})} />`}
        <${Select} label=${t("Phone column")} ...${choice("phone")} value=${phone} options=${labeled} />
        <${Select} label=${t("Name column")} hint=${t("Shown in the results.")} ...${choice("name")} value=${roles.name || none}
          options=${[[none, t("None|row")], ...labeled]} />
        <${Select} label=${t("Country")} hint=${t("For numbers without a country code.")} ...${choice("country")} value=${country}
          options=${countries} />
        <${Select} label=${t("Send to")} ...${choice("filterColumn", {filterValue: ""})} value=${filterColumn || none}
          options=${[[none, t("All rows")], ...columns.map(name => [name, t("Rows where {name} is…", {name})])]} />
        ${filterColumn && html`<${Select} label=${filterColumn} ...${choice("filterValue")} onChange=${chooseValue}
          options=${pairs(filled([...new Set(values)]))} />`}
      </div>
      ${Boolean(sheet.hiddenRows) && html`<${Notice}>${t("Hidden rows, which get no message: {count}.", {count: sheet.hiddenRows})}<//>`}
      <${Checkbox} name="allowSeveral" label=${t("Allow several different messages to one number")} checked=${draft.allowSeveral}
        onChange=${(/** @type {Edit} */ e) => change({allowSeveral: e.currentTarget.checked})} />
    <//>
    <${Card} title=${t("2. Message")}>
      ${corrected?.text === "" && html`<${Notice}>${t("This browser doesn't know this batch's text. Write it again.")}<//>`}
      <${Template} text=${draft.text} columns=${columns} example=${selected[0]} onChange=${choice("text").onChange} />
    <//>
    <${Card} title=${t("3. When")} description=${t("Time zone: {zone}", {zone})}><div class="columns">
      <${Field} label=${t("Send at")} optional hint=${t("If empty, as soon as possible.")}>
        <input type="datetime-local" max="9999-12-31T23:59" ...${input("sendAt")} />
      <//>
      <${Field} label=${t("Send until")} optional hint=${t("Unsent messages are then dropped. If empty, the end of that day.")}>
        <input type="datetime-local" max="9999-12-31T23:59" ...${input("expiresAt")} />
      <//>
      <${Field} label=${t("Batch name")} optional><input maxlength="128" placeholder=${withDefaults(draft).tag} ...${input("tag")} /><//>
    </div><//>
  <//>`;
}
