// Package baileys imports accounts from gateways that are built on Baileys. It reads the multi-file auth state, which
// has a directory for each account with creds.json and one file per key and ratchet, and converts it to rows of
// whatsmeow's tables. Start at Open.
//
//	source.go      finding and retiring the accounts under a directory
//	folder.go      the files of one account, by kind
//	creds.go       creds.json: the device itself
//	conversion.go  producing rows, and tracking damaged files
//	keys.go        pre-keys, app state keys, tokens and LID mappings
//	address.go     the Signal address of a ratchet file
//	session.go     sessions with one device
//	senderkey.go   sender keys of groups
//	value.go       bytes and numbers, which Baileys writes in several forms
//
// The import skips app-state-sync-version-*, so that the whole address book is fetched after the first login (Baileys
// doesn't store the names). It also skips the caches device-list-* and sender-key-memory-*.
package baileys
