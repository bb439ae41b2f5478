// The user's choice of browser notifications, which the browser remembers for each account.
import {useWindowEvent} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useLayoutEffect, useState} from "../lib/preact.js";
import {Button, Checkbox, Dialog, Form} from "../lib/ui.js";
import {Notifier} from "./notifier.js";

/** @import {Inbox} from "./state.js" */

const choices = [
  {value: "off", label: t("Off|notifications")},
  {value: "person", label: t("Chats that need a person"), hint: t("Also new messages in chats where the bot is paused.")},
  {value: "all", label: t("All unanswered messages"), hint: t("For an account without a bot.")},
];

/** Notifications is the button that opens the choice. Notifications appear while it is rendered. @param {{me: Me, inbox: Inbox}} props */
export function Notifications({me, inbox}) {
  const storageKey = `session-manager.notifications.${inbox.client.cliente}`;
  const choice = window.Notification?.permission === "granted" && localStorage.getItem(storageKey) || "off";
  const [isOpen, setOpen] = useState(false);
  useWindowEvent("storage", e => e.key === storageKey && inbox.changed());
  useNotifier(inbox, choice, `${storageKey} ${me.name}`); // different keys may see different chats

  /** @param {FormData} data */
  async function save(data) {
    const chosen = String(data.get("choice"));
    if (chosen !== "off") await askPermission();
    localStorage.setItem(storageKey, chosen);
    close();
  }

  const close = () => setOpen(false);
  return html`
    <${Button} id="notifications" kind="ghost" small icon="bell" onClick=${() => setOpen(true)}>
      ${choice === "off" ? t("Notifications off") : t("Notifications on")}
    <//>
    ${isOpen && html`<${Dialog} title=${t("Notifications")} onClose=${close}
      description=${t("This browser notifies you while the account's inbox is open in a tab.")}>
      <${Form} submit=${t("Save")} onSubmit=${save} onCancel=${close}>
        ${choices.map(c => html`<${Checkbox} type="radio" name="choice" ...${c} defaultChecked=${c.value === choice} />`)}
      <//>
    <//>`}`;
}

/**
 * useNotifier gives the inbox a notifier while this tab holds a lock, so that only one tab notifies. Web Locks need a secure context, but
 * so do notifications.
 * @param {Inbox} inbox @param {string} choice @param {string} lock
 */
function useNotifier(inbox, choice, lock) {
  useLayoutEffect(() => {
    if (choice === "off") return;

    const controller = new AbortController();
    const {signal} = controller;
    navigator.locks?.request(lock, {signal}, async () => {
      if (signal.aborted) return;
      inbox.notifier = new Notifier(inbox, choice === "all");
      inbox.invalidate();
      await new Promise(resolve => signal.addEventListener("abort", resolve));
    }).catch(e => signal.aborted || reportError(e));

    return () => {
      inbox.notifier = null;
      controller.abort();
    };
  }, [inbox, choice, lock]);
}

/** askPermission shows a first notification, or throws an error that says why it can't. */
async function askPermission() {
  if (!isSecureContext) throw new Error(t("Notifications need HTTPS. Ask your operator for a secure address."));
  if (window.Notification && await Notification.requestPermission() !== "granted") {
    throw new Error(t("Allow notifications for this site in your browser's settings."));
  }

  try {
    new Notification(t("Notifications on"));
  } catch { // browsers on phones allow only service workers to notify
    throw new Error(t("This browser can't show notifications. Use one on a computer."));
  }
}
