// The cluster view: nodes, their share of accounts, problems, and a log of changes.
import {button, askConfirm, el, notify, setText} from "./dom.js";
import {request, poll} from "./api.js";
import {formatCount, formatTime, t} from "./i18n.js";
import {advice} from "./troubleshooting.js";

const states = {ready: "In service", resting: "Resting", draining: "Draining", drained: "Drained", cutoff: "Isolated", full: "Full"};
const maxLogEntries = 100;

export function cluster(signal, onError) {
  const nodes = new Map(); // by name
  let before = null;
  const health = el("div", {id: "health", role: "status"}, el("p", {class: "empty"}, t("Loading cluster status…")));
  const list = el("ul", {class: "nodes", id: "nodes"});
  const log = el("ol", {class: "log", id: "log"});
  const emptyLog = el("p", {class: "empty"}, t("No activity since you opened this page. Account moves and failovers will appear here."));

  async function refresh() {
    const now = await request("GET", "cluster");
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
    if (before) changes(before.nodes, now.nodes).forEach(addLogEntry);
    before = now;
  }

  function diagnose(now, total) {
    const problems = advice(now), text = JSON.stringify(problems) + now.nodes.length + total;
    if (health.dataset.shown === text) return;
    health.dataset.shown = text;
    health.className = problems.length ? "card unhealthy" : "card healthy";
    health.replaceChildren(...problems.length
      ? [el("h2", null, t("Problems")), el("dl", null, problems.map(([what, help]) => [el("dt", null, what), el("dd", null, help)]))]
      : [el("p", null, t("The cluster is healthy. Nodes: {nodes}. Running accounts: {n}.",
        {nodes: now.nodes.length, n: formatCount(total)}))]);
  }

  function addLogEntry(text) {
    emptyLog.hidden = true;
    log.prepend(el("li", null, el("time", null, formatTime(Date.now())), " ", text));
    while (log.children.length > maxLogEntries) log.lastChild.remove();
  }

  poll(1000, signal, refresh, onError);
  return el("section", null, el("h1", {tabindex: -1}, t("Cluster")), health, list,
    el("section", {class: "card", "aria-labelledby": "log-title"}, el("h2", {id: "log-title"}, t("Activity")),
      el("div", {role: "log"}, log), emptyLog));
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
    if (!was) texts.push(t("{node} joined the cluster", {node: n.name}));
    else if (was.alive !== n.alive) texts.push(t(n.alive ? "{node} is back up" : "{node} is down", {node: n.name}));
    if (was && was.state !== n.state) texts.push(`${n.name}: ${t(states[n.state] ?? n.state)}`);
    const delta = n.owned - (was?.owned ?? 0);
    if (delta) moves.push(`${n.name} ${delta > 0 ? "+" : "−"}${formatCount(Math.abs(delta))}`);
  }
  for (const b of before.filter(b => !now.some(n => n.name === b.name))) {
    texts.push(t("{node} left the cluster", {node: b.name}));
    if (b.owned) moves.push(`${b.name} −${formatCount(b.owned)}`);
  }
  if (moves.length) texts.push(t("Accounts moved: {moves}", {moves: moves.join(", ")}));
  return texts;
}

function card(name, refresh) {
  const state = el("span", {class: "state"}), address = el("span", {class: "soft"});
  const bar = el("progress", {"aria-label": t("Share of accounts on {node}", {node: name})}), share = el("span", {class: "share"});
  const drain = button(t("Drain"), async () => {
    const consequence =
      t("Its accounts will move to other nodes without losing data. It won't accept accounts until you return it to service.");
    if (!await askConfirm(t("Drain {node}?", {node: name}), consequence, t("Drain"))) return;
    await request("PUT", `drains/${encodeURIComponent(name)}`);
    notify(t("Draining {node}…", {node: name}));
    await refresh();
  });
  const undo = button(t("Return to service"), async () => {
    await request("DELETE", `drains/${encodeURIComponent(name)}`);
    notify(t("{node} is back in service.", {node: name}));
    await refresh();
  });
  const element = el("li", {class: "card"}, el("div", null, el("h2", null, name), state, address), el("div", null, drain, undo),
    el("div", {class: "load"}, bar, share));
  return {element, fill(n, total) {
    setText(state, n.alive ? t(states[n.state] ?? n.state) : t("Down"));
    state.className = `state ${!n.alive ? "trouble" : n.state === "ready" ? "ready" : "busy"}`;
    setText(address, n.address);
    bar.max = Math.max(1, total);
    bar.value = n.owned;
    setText(share, t("Accounts: {n}", {n: formatCount(n.owned)}));
    drain.hidden = n.state === "drained" || !n.alive;
    undo.hidden = n.state !== "drained";
  }};
}
