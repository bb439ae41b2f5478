// Package groups runs the commands that read, create and change groups and communities.
//
// Service has one method per command. Package groupchat builds the queries and parses the responses; this package sends them, resolves the
// people that a caller names, and translates WhatsApp's error codes (query.go). Creating a group and changing its members can be retried
// under an idempotency key (package keyed).
package groups
