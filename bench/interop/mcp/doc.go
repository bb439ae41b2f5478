// Package mcp tests POST /mcp with the protocol's official TypeScript and Python clients, and with its conformance suite.
//
// Each client holds a conversation through HAProxy while the account's owner is killed, twice. The programs in js and python only pass
// tool calls to their client, so that conversation.go defines the steps once for both. "make mcp-clients" installs the clients and calls
// [Run]. They are pinned by version and hash, and are used only for testing.
//
// Each client also signs in with OAuth (oauth.go).
package mcp
