// The words of a voice note. They load only on a click, because the audio goes to a provider that may charge for it.
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Button} from "../lib/ui.js";

/** explain rewords an error, but keeps a provider's rejection, which names its cause. @param {import("../lib/api.js").ApiError} e */
function explain(e) {
  if (e.code === "TRANSCRIPTION_OFF") {
    return new Error(t("Transcription is off. It needs a provider on the server, and must be turned on in the account's settings."));
  }
  return e.code === "TRANSCRIPTION_FAILED" && e.retryable ? new Error(t("The transcript isn't available yet. Try again.")) : e;
}

/** @param {import("./attachment.js").Props} props */
export function Transcript({client, message}) {
  const [text, setText] = useState(/** @type {string | null} */ (null));
  const load = () => client.transcript(message).then(setText, e => Promise.reject(explain(e)));

  return html`<div class="inbox-transcript" dir="auto" aria-live="polite">
    ${text === null ? html`<${Button} small onClick=${load}>${t("Transcribe")}<//>` : text || html`<em>${t("No speech was found.")}</em>`}
  </div>`;
}
