// Package node groups the libraries that a node is made of. It has no code of its own. Package router serves the API, MCP and the
// console on top of these libraries, and cmd/session-manager/internal/app connects everything.
//
// The work is done in six trees:
//
//   - cluster decides which node runs which account.
//   - session runs one WhatsApp account: it connects, sends, receives, imports the phone's history and pauses bots.
//   - store is the database that all nodes share. It holds credentials and events, and rejects writes from a former owner.
//     store/seal encrypts credentials, store/usage limits each account's storage, and store/dump makes backups and accepts a
//     restored one, optionally on hold.
//   - events delivers stored events to streams and webhooks, joins messages into bursts for bots, and lists and searches chats.
//   - outbox sends the messages that callers have queued.
//   - media inspects, converts, buffers, caches, uploads and downloads files.
//
// The trees session, store, events and outbox don't import each other. Each declares the interfaces that it needs, using the types in
// these shared packages:
//
//   - ownership has the rules that give an account exactly one owner, without I/O. DESIGN.md explains them.
//   - account has the commands, states, settings and event types of an account.
//   - address names a chat by all of its addresses.
//   - codes lists the API's error codes.
//   - sendrules declares which rules, such as opt-outs and the pace, apply to each kind of request.
//   - payload converts WhatsApp's messages to the JSON of events.
//   - message reads stored messages, and applies their edits, deletions and reactions.
//   - cloudapi converts events to the format of Meta's Cloud API.
//
// Two features build on the event log and the outbox:
//
//   - batches reports what became of outbox items, and predicts when the queued ones will leave.
//   - chatwoot bridges an account to a Chatwoot help desk.
//
// Package importexport moves accounts from and to other gateways, importexport/topostgres moves a whole store from SQLite to
// Postgres, and lib holds small general-purpose helpers.
//
// Imports run one way, cmd → router → node → ring. The full order is the list in bench/repository/layers_test.go.
package node
