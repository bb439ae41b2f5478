// Links to the manual. A page is named by its source file, and console_test.go checks that it exists.
import {language} from "./i18n.js";

/** The page that explains each section of the console and each tab of an account. @type {Map<string | undefined, string>} */
const helpPages = new Map([
  ["overview", "router/docs/health.md#problems"],
  ["accounts", "router/docs/console.md#add-an-account"],
  ["webhooks", "router/docs/webhooks.md"],
  ["keys", "router/docs/authentication.md"],
  ["audit", "router/docs/authentication.md#audit-log"],
  ["cluster", "deploy/docs/monitoring.md"],
  ["search", "router/docs/undelivered.md"],
  ["inbox", "router/docs/console.md#read-and-answer-chats"],
  ["outbox", "router/docs/outbox.md"],
  ["batches", "router/docs/reminders.md"],
  ["optouts", "router/docs/bans.md#respect-opt-outs"],
  ["usage", "router/docs/usage.md"],
  ["api", "router/docs/console.md#send-from-your-own-code"],
  ["settings", "router/docs/settings.md"],
  ["plan", "router/docs/plans.md"],
  ["connection", "router/docs/linking.md"],
]);

/** manualURL returns a page's URL. It is relative, so that it works under a path prefix. @param {string} file */
export const manualURL = file => file.replace("router/docs", "manual").replace("deploy/docs", "manual/operator").replace(".md", "");

/** helpURL returns the URL of the page that explains a section or a tab. @param {string} [view] */
export const helpURL = view => manualURL(helpPages.get(view) ?? "router/docs/console.md");

/** The URL of the manual's first page in the user's language. */
export const startURL = manualURL({es: "router/docs/espanol.md", pt: "router/docs/portugues.md"}[language] ?? "router/docs");
