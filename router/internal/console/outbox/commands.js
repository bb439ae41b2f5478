// Commands for many outbox items, which the outbox and the batches both offer.
import {request, save} from "../lib/api.js";
import {formatCount} from "../lib/format.js";
import {t} from "../lib/i18n.js";
import {confirm, toast} from "../lib/ui.js";

/**
 * cancelTag cancels a batch's queued items if the user confirms it, and then calls reload.
 * @param {string} cliente @param {string} tag @param {() => unknown} reload
 */
export const cancelTag = (cliente, tag, reload) => confirm({
  title: t("Cancel all messages with this tag?"), text: t("No queued message with the tag “{tag}” will be sent.", {tag}),
  action: t("Cancel messages"), dismiss: t("Keep them"),
  async run() {
    const {canceled} = await request("DELETE", "outbox", {cliente, query: {tag}}).finally(reload);
    toast(t("Messages canceled: {n}", {n: formatCount(canceled)}));
  },
});

/**
 * csvDownloads returns the menu items that download the items that match a filter. Excel's separator depends on the computer's region.
 * @param {string} cliente @param {Record<string, string>} filter
 */
export const csvDownloads = (cliente, filter) => [
  {label: t("Download CSV with commas"), icon: "download", onSelect: () => saveCSV(cliente, filter)},
  {label: t("Download CSV with semicolons"), icon: "download", onSelect: () => saveCSV(cliente, {...filter, separator: "semicolon"})},
];

/** saveCSV downloads the items that match a filter. @param {string} cliente @param {Record<string, string>} filter */
const saveCSV = (cliente, filter) => save(`${filter.tag || "outbox"}.csv`, "outbox", {cliente, query: {...filter, format: "csv"}});
