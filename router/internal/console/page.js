// Entry point: signs the user in and routes the URL fragment to a view.
import {ask, hasKey, pause, useKey} from "./console/api.js";
import {at, el, field, form, show} from "./console/dom.js";
import {language, t} from "./console/i18n.js";
import {accounts} from "./console/accounts.js";

let me = null; // the key's permissions
let view = new AbortController(); // aborts the current view's work

// meet fetches the key's permissions, or shows the sign-in form if the key is missing or invalid.
async function meet() {
  for (;;) {
    try {
      const key = await ask("GET", "key");
      const scopes = key.scopes.split(",");
      me = {...key, all: key.clientes === "*", may: scope => scopes.includes(scope)};
      trouble(null);
      return route();
    } catch (e) {
      if (e.status === 401 || e.status === 403) {
        return signIn(hasKey() ? t("This key is not valid here. Check it, or ask an operator for another one.") : "");
      }
      trouble(e);
    }
    await pause(1000);
  }
}

const trouble = e => show(at("trouble"), e?.message ?? "");

function leave() {
  view.abort();
  view = new AbortController();
}

function signIn(why = "") {
  leave();
  me = null;
  useKey("");
  at("nav").hidden = at("leave").hidden = true;
  const key = el("input", {id: "key", type: "password", required: true, pattern: "\\s*[!-~]+\\s*", autocomplete: "off",
    "aria-describedby": "why"});
  at("main").replaceChildren(el("section", {class: "card login"},
    el("h1", {tabindex: -1}, t("Sign in")), el("p", {id: "why", class: "reason", role: "alert"}, why),
    form({id: "login"}, t("Sign in"), () => { useKey(key.value.trim()); return meet(); },
      field(t("API key"), key, t("An operator makes keys. This one stays in this tab, and goes with it.")))));
  key.focus();
}

// load imports a view on demand. Browsers may cache a failed import, so after a failure it reloads the page once the node responds.
async function load(part, signal) {
  const loaded = await import(`./console/${part}.js`).catch(() => null);
  while (!loaded && !signal.aborted) {
    await pause(1000, signal);
    await ask("GET", "livez", {signal}).then(() => location.reload(), trouble);
  }
  return loaded;
}

// route shows the view that the URL fragment names, or the first one that the key allows.
async function route() {
  if (!me) return;
  leave();
  at("failed").textContent = "";
  const {signal} = view;
  const failed = e => { if (!signal.aborted) trouble(e); };
  const [, place, number] = location.hash.match(/^#\/(\w+)\/?(\d*)$/) ?? [];
  const only = !me.all && !me.clientes.includes(",") ? me.clientes : "";
  const seesAll = me.may("read") && !only;
  const isCluster = place === "cluster" && me.may("operator"), one = only || place === "accounts" && number;
  let shown, name = "accounts";
  if (isCluster || one) {
    const part = await load(isCluster ? "cluster" : "account", signal);
    if (signal.aborted) return;
    if (isCluster) [shown, name] = [part.cluster(signal, failed), "cluster"];
    else shown = part.account(me, signal, failed, one);
  } else if (seesAll) {
    shown = accounts(me, signal, failed);
  } else {
    shown = el("section", {class: "card"}, el("h1", {tabindex: -1}, t("Choose an account")),
      form({class: "inline"}, t("Open"), f => { location.hash = `#/accounts/${f.cliente.value}`; },
        field(t("Account"), el("input", {name: "cliente", type: "number", min: 1, required: true}))));
  }
  at("main").replaceChildren(shown);
  at("to-accounts").hidden = !seesAll;
  at("to-cluster").hidden = !me.may("operator");
  at("nav").hidden = false;
  at("leave").hidden = !hasKey();
  for (const a of at("nav").children) a.ariaCurrent = a.id === `to-${name}` ? "page" : null;
  const title = at("main").querySelector("h1");
  document.title = `${title.textContent} · session-manager`;
  if (place) title.focus({preventScroll: true}); // announce the view to screen readers, except on the start page
  scrollTo(0, 0);
}

document.documentElement.lang = language;
for (const e of document.querySelectorAll("[data-text]")) e.textContent = t(e.dataset.text);
at("skip").addEventListener("click", e => { // keep the fragment, which selects the view
  e.preventDefault();
  at("main").focus();
});
at("leave").addEventListener("click", () => signIn());
addEventListener("hashchange", route);
addEventListener("keyrefused", () => { if (me) signIn(t("This key is not valid any more.")); });
meet();
