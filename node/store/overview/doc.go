// Package overview stores what GET /overview needs beyond the accounts' own tables.
//
// Counters keeps hourly numbers of messages, so that no request scans the event log. Nodes records the nodes that ought to be running,
// because etcd forgets a dead node when its lease ends. Problems finds stuck outboxes and limits on new chats.
//
// Nothing here is fenced: no decision depends on these rows, and a former owner's counts are as valid as the current owner's.
package overview
