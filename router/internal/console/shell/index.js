// The console's entry point. It signs the user in, and then shows the shell.
import {hasKey, hasStatus, isSignOut, rememberKey, request, setKey} from "../lib/api.js";
import {useLoad, useWindowEvent} from "../lib/hooks.js";
import {language, t} from "../lib/i18n.js";
import {html, render, useState} from "../lib/preact.js";
import {Toasts} from "../lib/toast.js";
import {ErrorState} from "../lib/ui.js";
import {forgetChoices} from "../newbatch/remembered.js";
import {forgetAllBatches} from "../newbatch/unfinished.js";
import {Shell} from "./shell.js";
import {SignIn} from "./signin.js";

/** identify returns the current key's permissions, or null if the key is missing or invalid. @returns {Promise<Me | null>} */
async function identify() {
  try {
    /** @type {import("#api").CurrentKey} */
    const key = await request("GET", "key");
    const all = key.clientes === "*", scopes = key.scopes.split(",");
    return {
      name: key.name, all, accounts: all ? [] : key.clientes.split(","), isChatLimited: Boolean(key.chats),
      isEmulated: Boolean(key.emulator), hasTranscriber: Boolean(key.transcriber), may: scope => scopes.includes(scope),
    };
  } catch (e) {
    if (!hasStatus(e, 401, 403)) throw e;
    setKey("");
    return null;
  }
}

function App() {
  const [me, setMe] = useState(/** @type {Me | null | undefined} */ (undefined));
  const [reason, setReason] = useState("");
  const expired = t("Your API key is no longer valid. Sign in with another key.");
  const start = useLoad(async () => {
    const hadKey = hasKey(), found = await identify();
    if (hadKey && !found) signOut(expired);
    setMe(found);
  }, [], {every: me === undefined ? 2000 : 0});

  /** @param {string} why */
  function signOut(why) {
    setKey("");
    forgetChoices();
    setReason(why);
    setMe(null);
  }

  /** leave signs out, and returns to the start page, because the next key may not allow this one. */
  function leave() {
    signOut("");
    forgetAllBatches();
    location.hash = "#/";
  }

  useWindowEvent("unauthorized", () => me && signOut(expired));
  useWindowEvent("storage", e => isSignOut(e) && leave());

  /** @param {string} key @param {boolean} stay */
  async function signIn(key, stay) {
    setReason("");
    setKey(key);
    const found = await identify();
    if (!found) throw new Error(t("This API key is not valid. Check it, or ask your operator for a new one."));
    if (stay && found.may("operator")) {
      setKey("");
      throw new Error(t("A key with the operator scope can't stay signed in. Clear the checkbox, or use another key."));
    }

    if (stay) rememberKey();
    setMe(found);
  }

  if (me) return html`<${Shell} me=${me} onSignOut=${hasKey() ? leave : null} /><${Toasts} />`;
  if (me === null) return html`<${SignIn} reason=${reason} onSubmit=${signIn} />`;
  return start.error && html`<main class="centered"><${ErrorState} error=${start.error} retry=${start.reload} /></main>`;
}

document.getElementById("starting")?.remove();
document.documentElement.lang = language;
render(html`<${App} />`, /** @type {HTMLElement} */ (document.getElementById("app")));
