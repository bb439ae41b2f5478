// Loads an area's code when its view is first opened.
import {request} from "./api.js";
import {useLoad} from "./hooks.js";
import {t} from "./i18n.js";
import {html, useErrorBoundary} from "./preact.js";
import {ErrorState, Loading} from "./states.js";

/** Area shows the default export of a directory's index.js, and passes its other props on. @param {{name: string}} props */
export function Area({name, ...props}) {
  const {data: module, error} = useLoad(() => import(`../${name}/index.js`), [name]);
  const [crash] = useErrorBoundary(e => reportError(e));
  // Browsers remember a failed import, so only a reload retries it. The request keeps the page from reloading while the node is down.
  const retry = () => request("GET", "livez").then(() => location.reload());
  if (crash) return html`<${ErrorState} error=${crash} retry=${retry} />`;
  if (error) return html`<${ErrorState} error=${new Error(t("Part of the console couldn't be downloaded."))} retry=${retry} />`;
  return module ? html`<${module.default} ...${props} />` : html`<${Loading} />`;
}
