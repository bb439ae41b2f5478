// Package chatwoot bridges an account to an API inbox of Chatwoot, a help desk. The bridge has no queue of its own:
//
//	WhatsApp ─► event log ─► webhook delivery ─► Bridge.Deliver ─► Chatwoot's REST API
//	WhatsApp ◄─ outbox ◄─ package router/api/chatwoot ◄─ Chatwoot's callback
//
// Chatwoot doesn't deduplicate messages. So a post is recorded before its first attempt, and each later attempt first looks for it in the
// conversation (post.go).
//
// Start with Bridge.Deliver. setup.go connects an inbox, and client.go makes the requests.
package chatwoot
