// Package eventlog stores each account's events in an ordered log, together with its sends, files and open questions.
//
// Start with Log. Only the owner appends to it, and it guarantees that no sequence number is used twice, even after a
// statement with an unknown outcome. Sends, Files, Questions and MessageReader are the owner's other parts.
//
// Store reads the logs of all accounts from any node. It also runs two background writers, which store acknowledgements
// (acks.go) and receipts (receipts.go) of many accounts in one statement.
package eventlog
