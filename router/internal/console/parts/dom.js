// DOM helpers. Strings are always inserted as text, never as HTML.
import {t} from "./i18n.js";

export const byId = id => document.getElementById(id);

// el creates an element. It omits null and false attributes, and adds on… functions as listeners.
export function el(tag, attributes, ...children) {
  const e = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (typeof value === "function") e.addEventListener(name.slice(2), value);
    else if (value != null && value !== false) e.setAttribute(name, value === true ? "" : value);
  }
  e.append(...children.flat(2).filter(c => c != null && c !== false));
  return e;
}

// setText sets the text only if it changed, so that screen readers don't repeat it.
export function setText(e, text) {
  if (e.textContent !== text) e.textContent = text;
}

let hideTimer = 0;

// notify shows an action's result at the bottom of the page. Errors stay until the next action.
export function notify(text, isError = false) {
  clearTimeout(hideTimer);
  const [target, other] = isError ? [byId("failed"), byId("done")] : [byId("done"), byId("failed")];
  other.textContent = "";
  target.textContent = text;
  if (!isError) hideTimer = setTimeout(() => { target.textContent = ""; }, 6000);
}

// runAction runs work unless the button is already busy. It doesn't disable the button, which would lose the focus.
export async function runAction(b, work) {
  if (b.ariaBusy === "true") return;
  b.ariaBusy = "true";
  byId("failed").textContent = "";
  try {
    await work();
  } catch (e) {
    notify(e.message, true);
  } finally {
    b.ariaBusy = "false";
  }
}

export function button(label, work, attributes) {
  const b = el("button", {type: "button", ...attributes}, label);
  b.addEventListener("click", () => runAction(b, work));
  return b;
}

// form creates a form that calls work on submit.
export function form(attributes, label, work, ...fields) {
  const b = el("button", {class: "main"}, label);
  const f = el("form", attributes, fields, b);
  f.addEventListener("submit", e => {
    e.preventDefault();
    runAction(b, () => work(f.elements));
  });
  return f;
}

export function field(label, input, hint) {
  return el("label", null, el("span", null, label), input, hint && el("small", null, hint));
}

// askConfirm asks the user to confirm a destructive action, and resolves to true if they do.
export function askConfirm(question, consequence, verb) {
  return new Promise(resolve => {
    const close = yes => () => { resolve(yes); d.close(); d.remove(); };
    const d = el("dialog", {"aria-labelledby": "question"},
      el("h2", {id: "question"}, question), el("p", null, consequence),
      el("p", {class: "buttons"}, el("button", {type: "button", autofocus: true, onclick: close(false)}, t("Cancel")),
        el("button", {type: "button", class: "danger", onclick: close(true)}, verb)));
    d.addEventListener("cancel", close(false));
    document.body.append(d);
    d.showModal();
  });
}
