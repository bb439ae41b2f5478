// Types that all modules share. The API's own types are generated from the OpenAPI document, and are imported from "#api".

/** Anything that a template can show. */
type Children = import("preact").ComponentChildren;

/** The API key that the user signed in with. */
interface Me {
  /** The key's name, or null if this port requires no key. */
  name: string | null;
  /** Whether the key covers all accounts. */
  all: boolean;
  /** The key's accounts. It is empty if the key covers all accounts. */
  accounts: string[];
  /** Whether the key is limited to certain chats. Most routes reject such a key. */
  isChatLimited: boolean;
  /** Whether the node runs with --emulator or --emulator-console, so that the console can play the phones. */
  isEmulated: boolean;
  /** Whether the node has a transcription provider. */
  hasTranscriber: boolean;
  /** Reports whether the key has a scope. */
  may(scope: string): boolean;
}

/** The props of an area's main component. */
interface ViewProps {
  me: Me;
  /** The account's ID, or "" outside an account. */
  cliente: string;
  /** The decoded segments of the URL that follow the view's own name. */
  path: string[];
  /** The parameters that follow "?" in the URL's fragment. */
  query: URLSearchParams;
}

/** The props of an account's tab. */
interface TabProps extends ViewProps {
  /** The account's status, or null if the account doesn't exist yet or the key can't read it. */
  account: import("#api").AccountDetails | null;
  /** Reloads the account's status. */
  refresh(): Promise<void>;
}

/** Swagger UI, which the API reference loads as a classic script. */
declare function SwaggerUIBundle(options: object): void;

/** One sheet of a workbook, a CSV file or pasted cells. */
interface Sheet {
  /** The sheet's name, or "" if its source has no names. */
  name: string;
  /** The cells as the spreadsheet shows them. Empty rows are included, so rows[0] is row 1. */
  rows: string[][];
  /** The same cells, but with all digits of a whole number whose format hides or groups some. Phone numbers are read from here. */
  exact: string[][];
  /** How many rows of an xlsx file were left empty because they are hidden or filtered out. */
  hiddenRows?: number;
  /** The indexes of the hidden columns. */
  hiddenColumns?: number[];
  /** What an xlsx file says about some of the cells, at the same indexes. */
  details?: (CellDetails | undefined)[][];
  /** Whether the workbook was saved with this sheet open. */
  isActive?: boolean;
  /** The encoding of a CSV file that isn't Unicode. */
  encoding?: string;
  /** Why the sheet can't be read. It then has no rows. */
  problem?: string;
}

interface CellDetails {
  /** A date's day, such as "2027-01-04", whatever its format shows. */
  day?: string;
  struck?: boolean;
  /** Whether the cell is empty because its formula has no result. */
  uncalculated?: boolean;
}
