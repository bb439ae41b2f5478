// Entry point: signs the user in and routes the URL fragment to a view.
import {request, hasKey, sleep, setKey} from "./console/api.js";
import {byId, el, field, form, setText} from "./console/dom.js";
import {language, t} from "./console/i18n.js";
import {accounts} from "./console/accounts.js";

let me = null; // the key's permissions
let view = new AbortController(); // aborts the current view's work

// authenticate fetches the key's permissions, or shows the sign-in form if the key is missing or invalid.
async function authenticate() {
  for (;;) {
    try {
      const key = await request("GET", "key");
      const scopes = key.scopes.split(",");
      me = {...key, all: key.clientes === "*", may: scope => scopes.includes(scope)};
      showError(null);
      return route();
    } catch (e) {
      if (e.status === 401 || e.status === 403) {
        return signIn(hasKey() ? t("This API key is not valid. Check it, or ask your operator for a new one.") : "");
      }
      showError(e);
    }
    await sleep(1000);
  }
}

const showError = e => setText(byId("banner"), e?.message ?? "");

function closeView() {
  view.abort();
  view = new AbortController();
}

function signIn(reason = "") {
  closeView();
  me = null;
  setKey("");
  byId("nav").hidden = byId("sign-out").hidden = true;
  const key = el("input", {id: "key", type: "password", required: true, pattern: "\\s*[!-~]+\\s*", autocomplete: "off",
    "aria-describedby": "why"});
  byId("main").replaceChildren(el("section", {class: "card login"},
    el("h1", {tabindex: -1}, t("Sign in")), el("p", {id: "why", class: "reason", role: "alert"}, reason),
    form({id: "login"}, t("Sign in"), () => { setKey(key.value.trim()); return authenticate(); },
      field(t("API key"), key, t("Ask your operator for a key. It is stored only until you close this tab.")))));
  key.focus();
}

// load imports a view on demand. Browsers may cache a failed import, so after a failure it reloads the page once the node responds.
async function load(part, signal) {
  const loaded = await import(`./console/${part}.js`).catch(() => null);
  while (!loaded && !signal.aborted) {
    await sleep(1000, signal);
    await request("GET", "livez", {signal}).then(() => location.reload(), showError);
  }
  return loaded;
}

// route shows the view that the URL fragment names, or the first one that the key allows.
async function route() {
  if (!me) return;
  closeView();
  byId("failed").textContent = "";
  const {signal} = view;
  const onError = e => { if (!signal.aborted) showError(e); };
  const [, section, number] = location.hash.match(/^#\/(\w+)\/?(\d*)$/) ?? [];
  const onlyAccount = !me.all && !me.clientes.includes(",") ? me.clientes : "";
  const canList = me.may("read") && !onlyAccount;
  const isCluster = section === "cluster" && me.may("operator"), cliente = onlyAccount || section === "accounts" && number;
  let shown, name = "accounts";
  if (isCluster || cliente) {
    const part = await load(isCluster ? "cluster" : "account", signal);
    if (signal.aborted) return;
    if (isCluster) [shown, name] = [part.cluster(signal, onError), "cluster"];
    else shown = part.account(me, signal, onError, cliente);
  } else if (canList) {
    shown = accounts(me, signal, onError);
  } else {
    shown = el("section", {class: "card"}, el("h1", {tabindex: -1}, t("Open an account")),
      form({class: "inline"}, t("Open"), f => { location.hash = `#/accounts/${f.cliente.value}`; },
        field(t("Account ID"), el("input", {name: "cliente", type: "number", min: 1, required: true}))));
  }
  byId("main").replaceChildren(shown);
  byId("to-accounts").hidden = !canList;
  byId("to-cluster").hidden = !me.may("operator");
  byId("nav").hidden = false;
  byId("sign-out").hidden = !hasKey();
  for (const a of byId("nav").children) a.ariaCurrent = a.id === `to-${name}` ? "page" : null;
  const title = byId("main").querySelector("h1");
  document.title = `${title.textContent} · session-manager`;
  if (section) title.focus({preventScroll: true}); // announce the view to screen readers, except on the start page
  scrollTo(0, 0);
}

document.documentElement.lang = language;
for (const e of document.querySelectorAll("[data-text]")) e.textContent = t(e.dataset.text);
byId("skip").addEventListener("click", e => { // keep the fragment, which selects the view
  e.preventDefault();
  byId("main").focus();
});
byId("sign-out").addEventListener("click", () => signIn());
addEventListener("hashchange", route);
addEventListener("unauthorized", () => { if (me) signIn(t("Your API key is no longer valid. Sign in with another key.")); });
authenticate();
