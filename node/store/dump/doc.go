// Package dump moves data into and out of the store.
//
// Backups copies the whole store, recognizes a copy, and makes a restored one safe to use. Importer and Exporter move
// single accounts from and to another gateway for package importexport. They run in a command, not in an owner, so each
// of their steps locks the account's fence instead of holding a token (transfer.go).
package dump
