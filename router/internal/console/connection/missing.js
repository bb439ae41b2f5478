// The connection tab of an ID that has no account: a free one, or one whose tenant hasn't linked a phone yet.
import {findInvited, setupText} from "../accounts/invited.js";
import {nameOf} from "../lib/accountstate.js";
import {nullOn, request} from "../lib/api.js";
import {useLoad} from "../lib/hooks.js";
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {href, navigate} from "../lib/route.js";
import {Button, Empty, ErrorState, Loading, confirm} from "../lib/ui.js";
import {offerToRevokeKeys} from "../account/leftoverkeys.js";

/** @param {{me: Me, cliente: string}} props */
export function Missing({me, cliente}) {
  const {data: invited, loading, error, reload} = useLoad(async () => me.all ? findInvited(Number(cliente)) : null, [cliente]);
  if (loading) return html`<${Loading} />`;
  if (error) return html`<${ErrorState} error=${error} retry=${reload} />`;

  const link = html`<${Button} kind="primary" href="${href("accounts", cliente, "connection")}?new">${t("Link a phone")}<//>`;
  if (!invited) {
    return html`<${Empty} icon="phone" title=${t("This account doesn't exist yet")} action=${link}>
      ${t("Link a phone to create it. If it needs a proxy, enter that in its settings first.")}
    <//>`;
  }

  const name = nameOf(invited);
  const remove = () => confirm({
    title: t("Delete {name}?", {name}), action: t("Delete account"),
    text: t("This deletes its webhooks, settings and linking URLs. The ID stays in the list while it has an API key or a plan."),
    async run() {
      await request("DELETE", "session", {cliente}).catch(nullOn(404)); // the ID may have only keys or a plan
      if (me.may("operator")) await offerToRevokeKeys(cliente);
      navigate(href("accounts"));
    },
  });
  const actions = me.may("control") && html`<div class="row">${link}<${Button} onClick=${remove}>${t("Delete account")}<//></div>`;
  return html`<${Empty} icon="phone" title=${t("{name} hasn't linked a phone yet", {name})} action=${actions}>${setupText(invited)}<//>`;
}
