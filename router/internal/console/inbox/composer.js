// The reply box.
import {rejectionText} from "../lib/causes.js";
import {formatBytes, formatInput} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useLayoutEffect, useRef} from "../lib/preact.js";
import {Button, Checkbox, Icon, Notice} from "../lib/ui.js";
import {Summary} from "./bubble.js";
import {senderName} from "./labels.js";
import {useStore} from "./store.js";

/** On a touch screen, Enter starts a new line, and focusing a field covers half of the screen with a keyboard. */
export const isTouchScreen = () => matchMedia("(pointer: coarse)").matches;

/** @param {{draft: import("./draft.js").Draft, onSend: () => unknown}} props */
export function Composer({draft, onSend}) {
  useStore(draft);
  const field = useRef(/** @type {HTMLTextAreaElement | null} */ (null)), picker = useRef(/** @type {HTMLInputElement | null} */ (null));
  const time = useRef(/** @type {HTMLInputElement | null} */ (null));
  const {text, file, asDocument, quoted, sendAt} = draft.content;
  const isScheduled = sendAt !== undefined;
  useLayoutEffect(() => { if (quoted) field.current?.focus(); }, [quoted]);

  /** @param {Partial<import("./draft.js").Content>} change */
  function edit(change) {
    draft.edit(change);
    field.current?.focus();
  }

  /** @param {Event} e */
  function submit(e) {
    e.preventDefault();
    if (time.current?.reportValidity() === false) return; // Enter bypasses the form's own check
    field.current?.focus();
    if (!draft.empty && !draft.sending) onSend();
  }

  /** @param {KeyboardEvent} e */
  function onKeyDown(e) {
    // Enter also confirms a word in an input method, as for Chinese. Safari marks that only with the key code 229.
    if (e.isComposing || e.keyCode === 229) return;
    if (e.key === "Enter" && !e.shiftKey && !isTouchScreen()) submit(e);
    if (e.key === "Escape" && quoted) edit({quoted: null});
  }

  /**
   * attach takes a pasted or dropped file. Spreadsheets copy a picture along with their text, and then the text is meant.
   * @param {ClipboardEvent & DragEvent} e
   */
  function attach(e) {
    const data = e.clipboardData ?? e.dataTransfer;
    if (!data?.files.length || e.clipboardData?.types.includes("text/plain")) return;
    e.preventDefault();
    edit({file: data.files[0]});
  }

  /** @param {{currentTarget: HTMLInputElement}} e */
  function choose({currentTarget: input}) {
    if (input.files?.length) edit({file: input.files[0]});
    input.value = ""; // so that choosing the same file again counts as a change
  }

  return html`<form class="inbox-composer" id="composer" onSubmit=${submit} onDrop=${attach}>
    ${draft.error && html`<${Failure} draft=${draft} />`}
    ${quoted && html`<div class="inbox-pending">
      <div class="inbox-quote grow">
        <strong class="truncate"><bdi>${senderName(quoted)}</bdi></strong><span class="inbox-line"><${Summary} message=${quoted} /></span>
      </div>
      <${Button} kind="ghost" small icon="close" label=${t("Remove the quotation")} onClick=${() => edit({quoted: null})} />
    </div>`}
    ${file && html`<div class="inbox-pending">
      <div class="inbox-panel inbox-file grow">
        <${Icon} name="attach" /><bdi class="truncate">${file.name}</bdi><small class="nowrap">${formatBytes(file.size)}</small>
      </div>
      <${Checkbox} label=${t("As a document")} checked=${Boolean(asDocument)} onChange=${() => edit({asDocument: !asDocument})} />
      <${Button} kind="ghost" small icon="close" label=${t("Remove the file")} onClick=${() => edit({file: null})} />
    </div>`}
    ${isScheduled && html`<div class="inbox-pending inbox-schedule">
      <label for="send-at" class="nowrap">${t("Send at")}</label>
      <input id="send-at" ref=${time} type="datetime-local" required min=${draft.isRetry ? null : formatInput(Date.now())}
        max="9999-12-31T23:59" value=${sendAt}
        onInput=${(/** @type {{currentTarget: HTMLInputElement}} */ e) => draft.edit({sendAt: e.currentTarget.value})} />
      <${Button} kind="ghost" small icon="close" label=${t("Don't schedule")} onClick=${() => edit({sendAt: undefined})} />
    </div>`}
    <div class="inbox-entry">
      <input type="file" id="attachment" hidden ref=${picker} onChange=${choose} />
      <${Button} kind="ghost" icon="attach" label=${t("Attach a file")} onClick=${() => picker.current?.click()} />
      <div class="inbox-field" data-text=${text}>
        <textarea id="reply" ref=${field} rows="1" dir="auto" value=${text} aria-label=${t("Message")}
          placeholder=${file ? t("Add a caption") : t("Write a message")} onKeyDown=${onKeyDown} onPaste=${attach}
          onInput=${(/** @type {{currentTarget: HTMLTextAreaElement}} */ e) => draft.edit({text: e.currentTarget.value})}></textarea>
      </div>
      ${!isScheduled && html`<${Button} id="send-later" kind="ghost" icon="clock" label=${t("Send later")}
        onClick=${() => edit({sendAt: formatInput(Date.now() + 3_600_000)})} />`}
      <${Button} type="submit" kind="primary" icon=${isScheduled ? "clock" : "send"} label=${isScheduled ? t("Schedule") : t("Send")}
        busy=${draft.sending} />
    </div>
  </form>`;
}

/** Failure says what is known about the last attempt to send a draft. @param {{draft: import("./draft.js").Draft}} props */
function Failure({draft}) {
  const cause = draft.error && rejectionText(draft.error);
  if (!draft.inDoubt) return html`<${Notice} tone="bad" role="alert" title=${t("The message wasn't sent.")}>${cause}<//>`;
  return html`<${Notice} tone="warn" role="alert" title=${t("Couldn't confirm that the message was sent.")}>
    ${draft.isRetry ? t("You can send it again without creating a duplicate.")
      : t("You have changed it, so it will be sent as a new message.")}
    <br /><small>${cause}</small>
  <//>`;
}
