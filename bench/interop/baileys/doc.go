// Package baileys tests the emulator with a client other than whatsmeow. It runs an unmodified Baileys alongside the
// product and the emulator's phones. The emulator and the product are both built on whatsmeow, so they could share a
// mistake. Baileys was written independently against the real WhatsApp, and is stricter in places.
//
// [Run] first has Baileys pair an account, as other gateways do, and imports it into the product (import.go). No
// message may need to be resent. It then runs the checks in js/checks.mjs in order, each building on the state left by
// the previous ones. The checks for files and other non-text messages are in js/exchange.mjs. They run in a Node.js
// process; this package starts and stops the cluster that they use.
//
// Baileys and its dependencies are pinned by js/package-lock.json, installed by npm, and used only for testing. They
// are never linked into or shipped with our programs, which matters because libsignal is licensed under GPL-3.0.
package baileys
