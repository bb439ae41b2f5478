// The fields for a key's accounts and scopes.
import {t} from "../lib/i18n.js";
import {html, useState} from "../lib/preact.js";
import {Checkbox} from "../lib/ui.js";
import {scopes} from "./scopes.js";

/** accessOf returns the values of AccessFields, or throws an error that says what to correct. @param {FormData} data */
export function accessOf(data) {
  const ids = String(data.get("clientes") ?? "*").split(/[\s,]+/).filter(Boolean);
  if (data.has("clientes") && (!ids.length || ids.some(id => !/^[1-9]\d*$/.test(id)))) {
    throw new Error(t("Enter account IDs separated by commas, such as 51, 52."));
  }
  if (!data.has("scopes")) throw new Error(t("Select at least one scope."));

  return {clientes: [...new Set(ids)].join(","), scopes: data.getAll("scopes").join(",")};
}

/**
 * AccessFields shows its children between the accounts and the scopes.
 * @param {{initial: {clientes: string, scopes: string}, isChatLimited: boolean, children?: Children}} props
 */
export function AccessFields({initial, isChatLimited, children}) {
  const [coversAll, setCoversAll] = useState(initial.clientes === "*");

  /** @param {string} scope */
  const isAvailable = scope => isChatLimited ? scope === "read" || scope === "send" : scope !== "operator" || coversAll;

  return html`
    <fieldset class="stack tight">
      <legend>${t("Accounts")}</legend>
      <${Checkbox} type="radio" name="covers" label=${t("Specific accounts")} checked=${!coversAll} onChange=${() => setCoversAll(false)} />
      <div class="keys-ids" hidden=${coversAll}>
        <input id="key-accounts" name="clientes" required disabled=${coversAll} autocomplete="off" aria-label=${t("Account IDs")}
          placeholder=${t("Account IDs, such as 51, 52")} defaultValue=${initial.clientes.replace("*", "").replaceAll(",", ", ")} />
      </div>
      <${Checkbox} type="radio" name="covers" id="key-all" label=${t("All accounts, including future ones")} checked=${coversAll}
        onChange=${() => setCoversAll(true)} />
    </fieldset>
    ${children}
    <fieldset class="stack tight">
      <legend>${t("Scopes")}</legend>
      ${scopes.map(({name, description}) => html`<${Checkbox} key=${name} name="scopes" value=${name} label=${name} hint=${description}
        defaultChecked=${initial.scopes.split(",").includes(name)} disabled=${!isAvailable(name)} />`)}
    </fieldset>`;
}
