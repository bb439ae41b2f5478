// Package baileys reads the accounts of gateways that are built on Baileys, from its multi-file auth state: a directory for each account,
// with creds.json and a file for each key and ratchet. It gives them out as rows of whatsmeow's tables.
//
//	source.go       the accounts under a directory, and their end there
//	folder.go       which file is what
//	creds.go        creds.json: the device itself
//	conversion.go   the rows of one account, and which files are damaged
//	keys.go         files with one key or name each
//	address.go      whose ratchet a file has
//	session.go      ratchets with one device
//	senderkey.go    ratchets of groups
//	value.go        bytes and numbers, which Baileys writes in several forms
//
// Left out are app-state-sync-version-*, so that the address book is fetched whole after the first login (Baileys doesn't store the names),
// and what is only a cache: device-list-* and sender-key-memory-*.
package baileys
