// Reads typed phone numbers in the country of the account's own number, with the rules that the node applies to a batch.
import {ApiError, nullOn, request} from "./api.js";
import {Button} from "./buttons.js";
import {Field} from "./forms.js";
import {useDebounced, useLoad} from "./hooks.js";
import {t} from "./i18n.js";
import {html, useState} from "./preact.js";

export const exampleNumber = t("+54 9 11 0000 0001");

/** missingCountryCode returns an error that counts as a node's rejection, because nothing was sent. */
export const missingCountryCode = () =>
  new ApiError(t("Enter a phone number with its country code, such as {example}.", {example: exampleNumber}), 400);

/** @param {string} cliente @param {import("#api").CheckRecipientsRequest} body @returns {Promise<import("#api").RecipientChecks>} */
const check = (cliente, body) => request("POST", "outbox/check", {cliente, body});

/** accountCountry is undefined for an account that has never had a number, or a key that may not read it. @param {string} cliente */
export const accountCountry = async cliente => (await check(cliente, {to: []}).catch(nullOn(403, 404)))?.account_country;

/**
 * readingsOf returns what a text may mean: no address, one, or a national and a foreign number. Anything but a number without a plus
 * stands for itself.
 * @param {string | undefined} cliente @param {string} text @returns {Promise<string[]>}
 */
export async function readingsOf(cliente, text) {
  if (!/\d/.test(text) || /[+@\p{L}]/u.test(text)) return [text];

  const country = cliente && await accountCountry(cliente);
  if (!cliente || !country) return text.startsWith("(") ? [] : [text];

  const {results} = await check(cliente, {to: [text], default_country: country, allow_unlisted: true});
  const {number, verdict, message = ""} = results[0];
  if (verdict === "ambiguous") return numbersIn(message);
  return number ? [number] : [];
}

/** numbersIn returns the readings that the node's error for an ambiguous number names. @param {string} message */
export const numbersIn = message => [...message.match(/\+\d+/g) ?? []];

/** fullNumber returns a text's only reading, or throws. @param {string | undefined} cliente @param {unknown} typed */
export async function fullNumber(cliente, typed) {
  const text = String(typed ?? "").trim();
  const [first, second] = await readingsOf(cliente, text);
  if (first === undefined) throw missingCountryCode();
  if (second) throw new ApiError(t("{text} may be {first} or {second}. Use the one that you mean.", {text, first, second}), 400);
  return first;
}

/** fullNumbers applies fullNumber to a list. @param {string | undefined} cliente @param {string[]} texts */
export async function fullNumbers(cliente, texts) {
  const numbers = [];
  for (const text of texts) numbers.push(await fullNumber(cliente, text));
  return numbers;
}

/** useReadings follows a text that is being typed. @param {string} cliente @param {string} typed */
export function useReadings(cliente, typed) {
  const text = useDebounced(typed.trim());
  const {data = []} = useLoad(() => readingsOf(cliente, text), [cliente, text]);
  return text === typed.trim() ? data : [];
}

/**
 * NumberField shows how it understands its text, and offers both readings of an ambiguous one. Pass its value to fullNumber.
 * @param {{cliente: string, label: string}} props
 */
export function NumberField({cliente, label, ...rest}) {
  const [text, setText] = useState("");
  const readings = useReadings(cliente, text);
  const [number] = readings;

  const hint = readings.length === 1 && number !== text.trim() ? t("Understood as {number}.", {number})
    : t("Start with + and the country code to be sure.");
  return html`
    <${Field} label=${label} hint=${readings.length > 1 ? t("Which number do you mean?") : hint}>
      <input type="tel" autocomplete="off" placeholder=${exampleNumber} value=${text} ...${rest}
        onInput=${(/** @type {{currentTarget: HTMLInputElement}} */ e) => setText(e.currentTarget.value)} />
    <//>
    ${readings.length > 1 && html`<${Readings} numbers=${readings} onChoose=${setText} />`}`;
}

/** @param {{numbers: string[], onChoose: (number: string) => void}} props */
export function Readings({numbers, onChoose}) {
  return html`<div class="row">${numbers.map(number => html`<${Button} small onClick=${() => onChoose(number)}>${number}<//>`)}</div>`;
}
