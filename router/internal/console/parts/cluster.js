// The cluster view: nodes, their share of accounts, problems, and a log of changes.
import {button, confirmed, el, say, show} from "./dom.js";
import {ask, every} from "./api.js";
import {count, moment, t} from "./i18n.js";
import {advice} from "./troubleshooting.js";

const states = {ready: "In service", resting: "Resting", draining: "Hands its accounts over", drained: "Drained", full: "Full"};
const most = 100; // maximum log entries

export function cluster(signal, failed) {
  const nodes = new Map(); // by name
  let before = null;
  const health = el("div", {id: "health", role: "status"}, el("p", {class: "empty"}, t("Loading the cluster …")));
  const list = el("ul", {class: "nodes", id: "nodes"});
  const log = el("ol", {class: "log", id: "log"});
  const quiet = el("p", {class: "empty"}, t("Nothing has changed since you opened this page. Moves and failovers appear here."));

  async function refresh() {
    const now = await ask("GET", "cluster");
    now.nodes.push(...lost(before?.nodes ?? [], now.nodes));
    const total = now.nodes.reduce((sum, n) => sum + n.owned, 0);
    diagnose(now, total);
    now.nodes.sort((a, b) => a.name.localeCompare(b.name));
    for (const n of now.nodes) {
      if (!nodes.has(n.name)) {
        nodes.set(n.name, card(n.name, refresh));
        list.append(nodes.get(n.name).element);
      }
      nodes.get(n.name).fill(n, total);
    }
    for (const [name, node] of nodes) {
      if (now.nodes.some(n => n.name === name)) continue;
      node.element.remove();
      nodes.delete(name);
    }
    if (before) changes(before.nodes, now.nodes).forEach(note);
    before = now;
  }

  function diagnose(now, total) {
    const wrong = advice(now), text = JSON.stringify(wrong) + now.nodes.length + total;
    if (health.dataset.shown === text) return;
    health.dataset.shown = text;
    health.className = wrong.length ? "card wrong" : "card well";
    health.replaceChildren(...wrong.length
      ? [el("h2", null, t("What is wrong")), el("dl", null, wrong.map(([what, help]) => [el("dt", null, what), el("dd", null, help)]))]
      : [el("p", null, t("All is well. Nodes: {nodes}. Accounts on them: {n}.", {nodes: now.nodes.length, n: count(total)}))]);
  }

  function note(text) {
    quiet.hidden = true;
    log.prepend(el("li", null, el("time", null, moment(Date.now())), " ", text));
    while (log.children.length > most) log.lastChild.remove();
  }

  every(1000, signal, refresh, failed);
  return el("section", null, el("h1", {tabindex: -1}, t("Cluster")), health, list,
    el("section", {class: "card", "aria-labelledby": "log-title"}, el("h2", {id: "log-title"}, t("What happens")),
      el("div", {role: "log"}, log), quiet));
}

// lost returns the nodes that disappeared without draining. They stay visible until they return or the page reloads.
function lost(before, now) {
  return before.filter(b => !now.some(n => n.name === b.name) && (!b.alive || b.state !== "draining"))
    .map(b => ({...b, alive: false, owned: 0}));
}

// changes describes the differences between two node lists.
function changes(before, now) {
  const texts = [], moves = [];
  for (const n of now) {
    const was = before.find(b => b.name === n.name);
    if (!was) texts.push(t("{node} has joined", {node: n.name}));
    else if (was.alive !== n.alive) texts.push(t(n.alive ? "{node} answers again" : "{node} doesn't answer", {node: n.name}));
    if (was && was.state !== n.state) texts.push(`${n.name}: ${t(states[n.state] ?? n.state)}`);
    const more = n.owned - (was?.owned ?? 0);
    if (more) moves.push(`${n.name} ${more > 0 ? "+" : "−"}${count(Math.abs(more))}`);
  }
  for (const b of before.filter(b => !now.some(n => n.name === b.name))) {
    texts.push(t("{node} is gone", {node: b.name}));
    if (b.owned) moves.push(`${b.name} −${count(b.owned)}`);
  }
  if (moves.length) texts.push(t("Accounts have moved: {moves}", {moves: moves.join(", ")}));
  return texts;
}

function card(name, refresh) {
  const state = el("span", {class: "state"}), address = el("span", {class: "soft"});
  const bar = el("progress", {"aria-label": t("Share of {node}", {node: name})}), share = el("span", {class: "share"});
  const drain = button(t("Drain"), async () => {
    const consequence = t("Its accounts move to other nodes, and it takes none until you undo this. Nothing is lost.");
    if (!await confirmed(t("Drain {node}?", {node: name}), consequence, t("Drain"))) return;
    await ask("PUT", `drains/${encodeURIComponent(name)}`);
    say(t("{node} hands its accounts over.", {node: name}));
    await refresh();
  });
  const undo = button(t("Undo the drain"), async () => {
    await ask("DELETE", `drains/${encodeURIComponent(name)}`);
    say(t("{node} may have accounts again.", {node: name}));
    await refresh();
  });
  const element = el("li", {class: "card"}, el("div", null, el("h2", null, name), state, address), el("div", null, drain, undo),
    el("div", {class: "load"}, bar, share));
  return {element, fill(n, total) {
    show(state, n.alive ? t(states[n.state] ?? n.state) : t("Doesn't answer"));
    state.className = `state ${!n.alive ? "trouble" : n.state === "ready" ? "ready" : "busy"}`;
    show(address, n.address);
    bar.max = Math.max(1, total);
    bar.value = n.owned;
    show(share, t("Accounts: {n}", {n: count(n.owned)}));
    drain.hidden = n.state === "drained" || !n.alive;
    undo.hidden = n.state !== "drained";
  }};
}
