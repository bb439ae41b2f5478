// Modal dialogs. The browser traps the focus in them, and returns it when they close.
import {Button} from "./buttons.js";
import {Form} from "./forms.js";
import {t} from "./i18n.js";
import {html, render, useId, useLayoutEffect, useRef} from "./preact.js";

/**
 * Dialog is open for as long as it is rendered. It calls onClose when the user presses Escape or the close button.
 * @param {{title: string, description?: Children, wide?: boolean, onClose: () => void, children?: Children}} props
 */
export function Dialog({title, description, wide, onClose, children, ...rest}) {
  const ref = useRef(/** @type {HTMLDialogElement | null} */ (null)), id = useId();
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  // The close button comes last, so that the first field gets the focus.
  return html`<dialog class="dialog ${wide ? "wide" : ""}" ref=${ref} aria-label=${title} aria-describedby=${description ? id : null}
    onClose=${(/** @type {Event} */ e) => ref.current === e.target && onClose()} ...${rest}>
    <header><h2>${title}</h2>${description && html`<p class="muted" id=${id}>${description}</p>`}</header>
    ${children}
    <${Button} kind="ghost" small icon="close" class="dialog-close" label=${t("Close")} onClick=${onClose} />
  </dialog>`;
}

/**
 * confirm asks before an action, and resolves to whether the user agreed. Cancel has the focus. If run is given, the dialog stays open
 * until run succeeds, and shows its error. dismiss replaces the label "Cancel", for an action that itself cancels something.
 * alternative is a safer action, which closes the dialog.
 * @param {{title: string, text: Children, action: string, danger?: boolean, dismiss?: string, run?: () => unknown,
 *   alternative?: {label: string, run: () => unknown}}} question
 * @returns {Promise<boolean>}
 */
export function confirm({title, text, action, danger = true, dismiss, run, alternative}) {
  return new Promise(resolve => {
    const host = document.body.appendChild(document.createElement("div"));
    const cancel = () => close(false);
    /** @param {boolean} agreed */
    function close(agreed) {
      removeEventListener("hashchange", cancel);
      render(null, host);
      host.remove();
      resolve(agreed);
    }
    async function agree() {
      await run?.();
      close(true);
    }
    addEventListener("hashchange", cancel);
    render(html`<${Dialog} title=${title} role="alertdialog" onClose=${cancel}>
      <${Form} submit=${action} danger=${danger} dismiss=${dismiss} onSubmit=${agree} onCancel=${cancel}>
        <p class="muted">${text}</p>
        ${alternative && html`<div><${Button} onClick=${() => { cancel(); alternative.run(); }}>${alternative.label}<//></div>`}
      <//>
    <//>`, host);
  });
}
