// Package store opens the database that all nodes share, in Postgres or SQLite. The database holds each account's
// credentials, ratchets and events. It also enforces what etcd decides: a write of an account's state commits only if
// the account's fence still holds the writer's token (see package ownership).
//
// This package only opens the database and connects the parts. Store has the parts that any node may use, and Account
// those that belong to one ownership of one account. Each part is a type in one of these packages, which import only
// those listed before them:
//
//   - database: connections, error classes, and the differences between Postgres and SQLite
//   - seal: encryption of credentials and secrets
//   - fence: fences, heartbeats, and the Guard through which an owner writes
//   - contacts: the people an account knows, and their phone numbers and LIDs
//   - settings: the settings of accounts
//   - optouts: the people who must get no messages from an account
//   - newchats: the chats that an account has started within a day
//   - stories: the recipients of the statuses that an account has posted
//   - outbox: messages that callers have asked to send later
//   - eventlog: events, receipts, sends and files
//   - device: the WhatsApp device, and whatsmeow's stores
//   - migrations: the schema, and which programs may use it
//   - usage: how much each account stores, and its limit
//   - traffic: how many messages each account has sent and received, by day
//   - purge: deletion of accounts, people and expired rows
//   - webhooks: webhooks, their cursors and dead letters
//   - dump: backups, imports and exports
//   - reseal: conversion of a running store to and from encryption
//   - admin: the list of accounts, API keys, the audit log and quarantines
//
// Statements are written for Postgres. Those that enforce a guarantee or are longer than a few lines have a file in
// their package's statements directory, which documents their parameters. An owner's single-statement writes are in
// statements/fenced. The tests of package schema check the statements of all packages, and its sqlite.golden shows
// their translation for SQLite. Package storetest has the fixtures that all tests of the store share.
package store
