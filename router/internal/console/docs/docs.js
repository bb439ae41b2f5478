"use strict";

// Authenticate requests with the key that this tab signed in with.
const key = sessionStorage.getItem("session-manager.key") ?? localStorage.getItem("session-manager.key");
const api = /** @type {HTMLElement} */ (document.getElementById("api"));
const refused = /** @type {HTMLElement} */ (document.getElementById("refused"));
/** @type {Record<string, string>} */
const headers = key ? {"X-API-Key": key} : {};

fetch("key", {headers}).then(response => {
  if (response.status === 401) {
    refused.hidden = false;
    return;
  }
  new MutationObserver(() => { // Swagger UI doesn't label these fields
    for (const field of api.querySelectorAll("textarea:not([aria-label])")) field.setAttribute("aria-label", "Request body");
    for (const field of api.querySelectorAll(".examples-select-element:not([aria-label])")) field.setAttribute("aria-label", "Example");
  }).observe(api, {childList: true, subtree: true});
  SwaggerUIBundle({
    url: "openapi.yaml",
    domNode: api,
    defaultModelsExpandDepth: -1, // hide the schema list; each route shows its own schemas
    filter: true,
    tryItOutEnabled: true,
    validatorUrl: null, // don't contact the external validator
    /** @param {{headers: Record<string, string>}} request */
    requestInterceptor(request) {
      if (!request.headers["X-API-Key"] && !request.headers.Authorization) Object.assign(request.headers, headers);
      return request;
    },
  });
});
