"use strict";

// Requests go out with the key by which this tab has signed in.
const key = sessionStorage.getItem("session-manager.key");
const api = document.getElementById("api");
const headers = key ? {"X-API-Key": key} : {};

fetch("key", {headers}).then(answer => {
  if (answer.status === 401) {
    document.getElementById("refused").hidden = false;
    return;
  }
  new MutationObserver(() => { // the viewer gives this field no name
    for (const field of api.querySelectorAll("textarea:not([aria-label])")) field.setAttribute("aria-label", "Body of the request");
  }).observe(api, {childList: true, subtree: true});
  SwaggerUIBundle({
    url: "openapi.yaml",
    domNode: api,
    defaultModelsExpandDepth: -1, // the routes show what they need of them
    filter: true,
    tryItOutEnabled: true,
    validatorUrl: null, // it would be another host
    requestInterceptor(request) {
      if (!request.headers["X-API-Key"] && !request.headers.Authorization) Object.assign(request.headers, headers);
      return request;
    },
  });
});
