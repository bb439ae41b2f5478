// Forms and their fields. Inputs are plain elements: give them a name and a defaultValue, or a value and onInput.
import {messageOf} from "./api.js";
import {Button} from "./buttons.js";
import {formatCount} from "./format.js";
import {t} from "./i18n.js";
import {Icon} from "./icons.js";
import {Notice} from "./layout.js";
import {cloneElement, html, useId, useLayoutEffect, useRef, useState} from "./preact.js";

/**
 * Form calls onSubmit with its data. It shows an error above its buttons, and keeps what the user typed.
 * @param {{submit: string, onSubmit: (data: FormData, form: HTMLFormElement) => unknown, onCancel?: () => void, danger?: boolean,
 *   dismiss?: string, class?: string, children?: Children}} props
 */
export function Form({submit, onSubmit, onCancel, danger, dismiss = t("Cancel"), class: extra = "", children, ...rest}) {
  const [{busy, error}, setState] = useState({busy: false, error: ""});

  // In a long form, the error may appear outside the screen.
  const actions = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => {
    if (error) actions.current?.scrollIntoView({block: "nearest"});
  }, [error]);

  /** @param {SubmitEvent} event */
  async function run(event) {
    event.preventDefault();
    if (busy) return;
    const form = /** @type {HTMLFormElement} */ (event.currentTarget);
    setState({busy: true, error: ""});
    try {
      await onSubmit(new FormData(form), form);
      setState({busy: false, error: ""});
    } catch (e) {
      setState({busy: false, error: messageOf(e)});
    }
  }
  return html`<form class="form ${extra}" onSubmit=${run} ...${rest}>
    ${children}
    ${error && html`<${Notice} tone="bad" role="alert">${error}<//>`}
    <div class="form-actions" ref=${actions}>
      ${onCancel && html`<${Button} onClick=${onCancel}>${dismiss}<//>`}
      <${Button} type="submit" kind=${danger ? "danger" : "primary"} busy=${busy}>${submit}<//>
    </div>
  </form>`;
}

/**
 * Field labels its only child, which is an input, a select or a textarea.
 * @param {{label: string, hint?: Children, optional?: boolean, children: import("preact").VNode<any>}} props
 */
export function Field({label, hint, optional, children}) {
  const generated = useId(), id = children.props.id ?? generated;
  return html`<div class="field">
    <label for=${id}>${label}${optional && html` <span class="muted">${t("(optional)")}</span>`}</label>
    ${cloneElement(children, {id, "aria-describedby": hint ? `${id}-hint` : undefined})}
    ${hint && html`<small id="${id}-hint">${hint}</small>`}
  </div>`;
}

/** Checkbox passes its other props to the input. With type="radio", it is a radio button. @param {{label: string, hint?: string}} props */
export function Checkbox({label, hint, ...rest}) {
  return html`<label class="checkbox">
    <input type="checkbox" ...${rest} />
    <span>${label}${hint && html`<small>${hint}</small>`}</span>
  </label>`;
}

/** SearchInput calls onInput with the text. @param {{label: string, value: string, onInput: (text: string) => void}} props */
export function SearchInput({label, value, onInput, ...rest}) {
  return html`<div class="search">
    <${Icon} name="search" />
    <input type="search" aria-label=${label} placeholder=${label} autocomplete="off" value=${value}
      onInput=${(/** @type {{currentTarget: HTMLInputElement}} */ e) => onInput(e.currentTarget.value)} ...${rest} />
  </div>`;
}

/**
 * Segmented is a row of buttons that selects one value, usually of a filter.
 * @param {{label: string, value: string, options: {value: string, label: string, count?: number}[],
 *   onChange: (value: string) => void}} props
 */
export function Segmented({label, value, options, onChange, ...rest}) {
  return html`<div class="segmented" role="group" aria-label=${label} ...${rest}>
    ${options.map(o => html`<button type="button" key=${o.value} aria-pressed=${o.value === value} onClick=${() => onChange(o.value)}>
      ${o.label}${o.count !== undefined && html`<span class="count">${formatCount(o.count)}</span>`}
    </button>`)}
  </div>`;
}
