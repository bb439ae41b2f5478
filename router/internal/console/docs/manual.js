// The search field of the manual. While it has a query, the results replace the page.

/** @typedef {import("./search.js").Result} Result */

const root = new URL("../../", import.meta.url);

/** @param {string} id */
const element = id => /** @type {HTMLElement} */ (document.getElementById(id));

const query = /** @type {HTMLInputElement} */ (element("query"));
const results = element("search-results");
const status = element("search-status");

/** The search is loaded at its first use, because it needs the text of all pages. @type {ReturnType<typeof loadSearch> | undefined} */
let loading;

async function loadSearch() {
  const response = await fetch(new URL("manual/search.json", root));
  if (!response.ok) throw new Error(`HTTP ${response.status}`);

  const {createSearch} = await import("./search.js");
  return createSearch(await response.json());
}

/** @param {Result} result */
function listItem({url, title, excerpt}) {
  const link = document.createElement("a");
  link.href = new URL(url, root).href;
  link.textContent = title;
  if (link.pathname === location.pathname) link.addEventListener("click", clear); // the browser only scrolls

  const item = document.createElement("li");
  item.append(link, excerpt);
  return item;
}

function clear() {
  query.value = "";
  update();
}

async function update() {
  history.replaceState(query.value, ""); // for the Back button

  const searching = query.value.trim() !== "";
  element("page").hidden = searching;
  element("found").hidden = !searching;
  if (!searching) return;

  scrollTo(0, 0);
  status.textContent = "Searching…";
  try {
    loading ??= loadSearch();
    const search = await loading;
    const found = search(query.value);

    results.replaceChildren(...found.map(listItem));
    status.textContent = found.length ? `Pages for “${query.value}”` : `No page matches “${query.value}”. Most pages are in English.`;
  } catch {
    loading = undefined;
    status.textContent = "The search couldn't be loaded. Press Enter to try again.";
  }
}

query.addEventListener("input", update);

element("search-form").addEventListener("submit", async event => {
  event.preventDefault();
  await update();
  results.querySelector("a")?.focus();
});

query.value ||= history.state ?? ""; // the reader may have typed before this script ran
update();
