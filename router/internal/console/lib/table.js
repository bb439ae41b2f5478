// Tables. On a narrow screen, each row becomes a block of labeled values.
import {Button} from "./buttons.js";
import {t} from "./i18n.js";
import {html} from "./preact.js";

/**
 * @template T
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: T) => Children} cell
 * @property {string} [class] "actions" hides the title and puts the cell at the row's end. "number" aligns it to the right, "nowrap"
 *   keeps it on one line, and "wide-only" hides it on a narrow screen.
 */

/**
 * Table lists rows. The first column names the row. If it contains a link with the class "row-link", the whole row is clickable.
 * @template T
 * @param {{label: string, columns: (Column<T> | false)[], rows: T[], rowKey: (row: T) => string | number}} props
 */
export function Table({label, columns, rows, rowKey, ...rest}) {
  const shown = columns.filter(c => c !== false);
  return html`<div class="table-frame"><table class="table" aria-label=${label} ...${rest}>
    <thead><tr>
      ${shown.map(c => html`<th scope="col" class=${c.class}><span class=${c.class === "actions" ? "visually-hidden" : null}>
        ${c.title}
      </span></th>`)}
    </tr></thead>
    <tbody>
      ${rows.map(row => html`<tr key=${rowKey(row)} data-key=${rowKey(row)}>
        ${shown.map(c => html`<td class=${c.class} data-title=${c.title}><div>${c.cell(row)}</div></td>`)}
      </tr>`)}
    </tbody>
  </table></div>`;
}

/** LoadMore offers the next page of usePages, if there is one. @param {{of: {hasMore: boolean, loadMore: () => unknown}}} props */
export function LoadMore({of}) {
  return of.hasMore ? html`<div class="load-more"><${Button} onClick=${of.loadMore}>${t("Show more")}<//></div>` : null;
}
