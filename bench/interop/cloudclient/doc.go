// Package cloudclient has the Cloud API's shape judged by a client that was written for Meta's service: the WhatsApp adapter of the Chat
// SDK (@chat-adapter/whatsapp), unmodified, in a bot as its users would write it.
//
// The checks are listed in js/checks.mjs. Node.js runs them in its own process; this package starts what they act on, and ends it. The
// client and its dependencies are pinned by js/package-lock.json, installed by npm, and judges alone: nothing of them is linked into a
// program of ours or shipped with one.
package cloudclient
