// Package cloud answers requests in the shape of Meta's WhatsApp Cloud API, so that software written for it works here once its address is
// changed. This is not Meta's service. The package only translates: each request becomes a call of an action that callers have anyway, and
// no part of it knows a session.
//
//	path.go         which paths are of this shape
//	cloud.go        Desk: from a request to the action, and back
//	errors.go       refusals as Meta's clients read them
//	fields.go       a request's JSON, which software writes in many ways
//	messages.go     messages, and their answer
//	kinds.go        what each type of them becomes; cards.go and interactive.go have the long ones
//	log.go          messages that are named by their ID alone: read marks and replies
//	media.go        files by their IDs
//	number.go       the account as a phone number, and what set-up programs look at
package cloud
