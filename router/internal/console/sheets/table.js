// The limits and the result that all file formats share.

/** The limits on rows and columns apply to each sheet, up to its last cell that isn't empty. */
export const limits = {bytes: 5_000_000, unpackedBytes: 50_000_000, rows: 10_000, columns: 100};

/** @typedef {"bytes"|"unpacked"|"rows"|"columns"|"empty"|"password"|"format"|"encoding"|"quotes"|"formula"|"damaged"} Reason */

/** Rejection says why a file can't be read. read.js turns it into a translated message. */
export class Rejection extends Error {
  /** @param {Reason} reason @param {{sheet?: string, row?: number, format?: string}} [details] */
  constructor(reason, details = {}) {
    super(reason);
    this.details = details;
  }
}

/** @typedef {{reason: Reason, details: Rejection["details"]}} Failure An error in a form that the worker can post. */
/** @typedef {Sheet & {failure?: Failure}} ParsedSheet */
/** @typedef {{usual?: string, chosen?: string}} Encodings For a CSV file that isn't Unicode: the country's, and the user's choice. */

/** @param {unknown} error @returns {Failure} */
export const failureOf = error =>
  error instanceof Rejection ? {reason: /** @type {Reason} */ (error.message), details: error.details} : {reason: "damaged", details: {}};

/** Table collects the cells of a sheet. */
export class Table {
  /** @type {string[][]} */
  #shown = [];
  /** @type {string[][]} */
  #exact = [];
  /** @type {CellDetails[][]} */
  #details = [];
  #width = 0;

  /** @param {string} name */
  constructor(name) {
    this.name = name;
  }

  /** set stores a cell. Positions start at 1. @param {number} row @param {number} column @param {string} shown */
  set(row, column, shown, exact = shown) {
    if (!shown.trim()) return;
    if (!(row >= 1 && column >= 1)) throw new Rejection("damaged");
    if (row > limits.rows) throw new Rejection("rows", {sheet: this.name, row});
    if (column > limits.columns) throw new Rejection("columns", {sheet: this.name, row});

    (this.#shown[row - 1] ??= [])[column - 1] = shown.trim().normalize();
    (this.#exact[row - 1] ??= [])[column - 1] = exact.trim().normalize();
    this.#width = Math.max(this.#width, column);
  }

  /** describe stores a cell's details. @param {number} row @param {number} column @param {CellDetails} details */
  describe(row, column, details) {
    if (row > limits.rows || column > limits.columns || !Object.values(details).some(Boolean)) return;
    (this.#details[row - 1] ??= [])[column - 1] = details;
  }

  /** @param {number} row */
  hasRow(row) {
    return Boolean(this.#shown[row - 1]);
  }

  /** toSheet returns the cells in rows of equal length. @returns {Sheet} */
  toSheet() {
    /** @param {string[][]} rows */
    const fill = rows => Array.from(rows, row => Array.from({length: this.#width}, (_, i) => row?.[i] ?? ""));
    return {name: this.name, rows: fill(this.#shown), exact: fill(this.#exact), details: this.#details};
  }
}
