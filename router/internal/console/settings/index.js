// An account's settings. Each section is a form of its own.
import {request} from "../lib/api.js";
import {fullNumber} from "../lib/country.js";
import {useGet} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html, useLayoutEffect, useRef, useState} from "../lib/preact.js";
import {translateReason} from "../lib/reasons.js";
import {Async, Card, Form, Notice, toast} from "../lib/ui.js";
import {phrases} from "./reasons.js";
import {sections} from "./sections.js";

/** @typedef {import("./sections.js").Settings} Settings */

/** @param {TabProps} props */
export default function SettingsTab({cliente, refresh}) {
  // The node's warning covers all settings, so only the latest one is shown, in the section that was saved.
  const [warning, setWarning] = useState({id: "", text: ""});

  /** @param {string} id @param {Settings} saved */
  function onSaved(id, saved) {
    setWarning({id, text: translateReason(saved.warning, phrases)});
    refresh();
  }

  /** @param {Settings} settings */
  const show = settings => html`<div id="settings" class="settings">
    ${sections.map(section => html`<${Section} section=${section} cliente=${cliente} initial=${settings}
      warning=${warning.id === section.id ? warning.text : ""} onSaved=${onSaved} />`)}
  </div>`;
  return html`<${Async} of=${useGet("session/settings", {cliente})}>${show}<//>`;
}

/**
 * Section saves only the fields that the user changed. The others may have been changed elsewhere, and the proxy's password is masked.
 * @param {{section: import("./sections.js").Section, cliente: string, initial: Settings, warning?: string,
 *   onSaved(id: string, saved: Settings): void}} props
 */
function Section({section: {id, title, description, Fields, read}, cliente, initial, warning, onSaved}) {
  const [{settings, version}, setSaved] = useState({settings: initial, version: 0});
  const element = useRef(/** @type {HTMLElement | null} */ (null));
  const before = useRef(/** @type {Record<string, unknown>} */ ({}));
  useLayoutEffect(() => { before.current = read(new FormData(element.current?.querySelector("form") ?? undefined)); }, [version]);

  /** @param {FormData} data */
  async function save(data) {
    const changed = Object.entries(read(data)).filter(([name, value]) => JSON.stringify(value) !== JSON.stringify(before.current[name]));
    const body = Object.fromEntries(changed);
    if (body.expected_phone) body.expected_phone = await fullNumber(cliente, body.expected_phone);

    const saved = await request("PATCH", "session/settings", {cliente, body});
    setSaved({settings: saved, version: version + 1}); // a new version replaces the fields, which then show what the node stored
    if (element.current?.contains(document.activeElement)) element.current.querySelector("button")?.focus();
    toast(t("Settings saved."));
    onSaved(id, saved);
  }
  return html`<section ref=${element}>
    <div><h2>${title}</h2><p class="muted">${description}</p></div>
    <${Card}>
      <${Form} id="settings-${id}" aria-label=${title} submit=${t("Save")} onSubmit=${save}>
        <${Fields} key=${version} settings=${settings} />
        ${warning && html`<${Notice} id="settings-warning" tone="warn" role="status">${warning}<//>`}
      <//>
    <//>
  </section>`;
}
