// Package cloudclient tests the product's Cloud API routes with a client written for Meta's service. The client is the
// unmodified WhatsApp adapter of the Chat SDK (@chat-adapter/whatsapp), used in a typical bot.
//
// The checks are in js/checks.mjs and run in a Node.js process; [Run] starts and stops the cluster that they use. The
// client and its dependencies are pinned by js/package-lock.json, installed by npm, and used only for testing. They are
// never linked into or shipped with our programs.
package cloudclient
