// A log of the changes that this page has seen.
import {formatClock, formatCount} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {html, useEffect, useRef, useState} from "../lib/preact.js";
import {Card, Time} from "../lib/ui.js";
import {stateName} from "./nodes.js";

/** @typedef {import("./nodes.js").Row} Row */

const maxEntries = 100;

/** changes describes the differences between two lists of nodes. @param {Row[]} before @param {Row[]} now */
function changes(before, now) {
  const texts = [], moves = [];
  for (const {name: node, alive, state, owned} of now) {
    const was = before.find(b => b.name === node);
    if (!was && alive) texts.push(t("{node} joined the cluster", {node}));
    else if (was?.alive !== alive) texts.push(alive ? t("{node} is back up", {node}) : t("{node} is down", {node}));
    else if (alive && was.state !== state) texts.push(`${node}: ${stateName(state)}`);
    const delta = owned - (was?.owned ?? 0);
    if (delta) moves.push(`${node} ${delta > 0 ? "+" : "−"}${formatCount(Math.abs(delta))}`);
  }
  for (const {name: node, owned} of before.filter(b => !now.some(n => n.name === b.name))) {
    texts.push(t("{node} left the cluster", {node}));
    if (owned) moves.push(`${node} −${formatCount(owned)}`);
  }
  if (moves.length) texts.push(t("Accounts moved: {moves}", {moves: moves.join(", ")}));
  return texts;
}

/** @param {{rows: Row[]}} props */
export function Activity({rows}) {
  const [entries, setEntries] = useState(/** @type {{id: number, at: number, text: string}[]} */ ([]));
  const before = useRef(rows), count = useRef(0);
  useEffect(() => {
    const added = changes(before.current, rows).map(text => ({id: count.current++, at: Date.now(), text})).reverse();
    before.current = rows;
    if (added.length) setEntries(old => [...added, ...old].slice(0, maxEntries));
  }, [rows]);
  return html`<${Card} title=${t("Activity")}>
    <div id="log" role="log">
      ${entries.length ? html`<ol class="plain cluster-log">
        ${entries.map(e => html`<li key=${e.id}><${Time} value=${e.at} format=${formatClock} /><span class="grow">${e.text}</span></li>`)}
      </ol>` : html`<p class="muted">${t("No activity since you opened this page. Account moves and failovers will appear here.")}</p>`}
    </div>
  <//>`;
}
