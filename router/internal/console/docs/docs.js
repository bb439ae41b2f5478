import {operationFilter} from "./filter.js";

// Authenticate requests with the key that this tab signed in with.
const key = sessionStorage.getItem("session-manager.key") ?? localStorage.getItem("session-manager.key");
const api = /** @type {HTMLElement} */ (document.getElementById("api"));
const refused = /** @type {HTMLElement} */ (document.getElementById("refused"));
/** @type {Record<string, string>} */
const headers = key ? {"X-API-Key": key} : {};

// The introduction links to operations. Swagger UI would open those links in a new tab, which may not have the key.
api.addEventListener("click", event => {
  const link = event.target;
  if (!(link instanceof HTMLAnchorElement) || !link.hash.startsWith("#operations-")) return;
  event.preventDefault();

  const toggle = api.querySelector(`${link.hash} .opblock-summary-control`);
  if (!(toggle instanceof HTMLElement)) return; // the reader has hidden its tag, or filtered it out
  if (toggle.ariaExpanded !== "true") toggle.click();
  toggle.scrollIntoView();
  toggle.focus();
});

/**
 * withPathPrefix moves a URL below the path at which a proxy serves this page. The document's own server has to stay "/", because client
 * generators take it as their base URL.
 * @param {string} url
 */
function withPathPrefix(url) {
  const {pathname, search} = new URL(url, location.href);
  return new URL(`.${pathname}${search}`, location.href).href;
}

fetch("key", {headers}).then(response => {
  if (response.status === 401) {
    refused.hidden = false;
    return;
  }
  new MutationObserver(() => { // Swagger UI doesn't label these fields
    for (const field of api.querySelectorAll("textarea:not([aria-label])")) field.setAttribute("aria-label", "Request body");
    for (const field of api.querySelectorAll(".examples-select-element:not([aria-label])")) field.setAttribute("aria-label", "Example");
    api.querySelector(".operation-filter-input")?.setAttribute("placeholder", "Find an operation, such as send image");
  }).observe(api, {childList: true, subtree: true});
  SwaggerUIBundle({
    url: "openapi.yaml",
    domNode: api,
    defaultModelsExpandDepth: -1, // hide the schema list; each route shows its own schemas
    filter: true,
    plugins: [operationFilter],
    tryItOutEnabled: true,
    validatorUrl: null, // don't contact the external validator
    /** @param {{url: string, headers: Record<string, string>, loadSpec?: boolean}} request */
    requestInterceptor(request) {
      if (!request.loadSpec) request.url = withPathPrefix(request.url);
      if (!request.headers["X-API-Key"] && !request.headers.Authorization) Object.assign(request.headers, headers);
      return request;
    },
  });
});
