package server

import (
	"cmp"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// groupMessage identifies the message that a group's receipt is about.
type groupMessage struct {
	group types.JID
	id    string
}

// mergeable returns the message of a queued receipt, and reports whether the receipt can be merged with others.
func mergeable(q *queued) (groupMessage, bool) {
	ok := q.class == "receipt" && !q.raw && !q.by.IsEmpty() && stanza.Text(&q.node, "type") != "retry" && q.node.Content == nil &&
		stanza.JID(&q.node, "recipient").IsEmpty()
	return groupMessage{q.from, q.id}, ok
}

// mergeReceiptsLocked merges the queued receipts for each group message into one that lists the participants. Otherwise a group of 1,000
// would queue 1,000 receipts per message. It runs before the offline preview. Client code shows that the real server merges receipts too,
// but not when.
func (d *device) mergeReceiptsLocked() {
	receipts := make(map[groupMessage][]*queued)
	for _, q := range d.queue {
		if message, ok := mergeable(q); ok {
			receipts[message] = append(receipts[message], q)
		}
	}

	var queue []*queued
	for _, q := range d.queue {
		message, ok := mergeable(q)
		switch all := receipts[message]; {
		case !ok || len(all) == 1:
			queue = append(queue, q)
		case q == all[0]:
			queue = append(queue, mergeReceipts(all))
		}
	}
	d.queue = queue
}

// mergeReceipts returns one receipt for several about the same message. WhatsApp has two forms. If all have one type, the receipt has that
// type, and "key" names the message. Otherwise each user has a type, and "message_id" names the message.
func mergeReceipts(all []*queued) *queued {
	first := all[0]
	kind := stanza.Text(&first.node, "type")
	isMixed := slices.ContainsFunc(all, func(q *queued) bool { return stanza.Text(&q.node, "type") != kind })

	var users []node
	for _, q := range all {
		user := node{Tag: "user", Attrs: attrs{"jid": q.by.ToNonAD(), "t": q.node.Attrs["t"]}}
		if isMixed {
			user.Attrs["type"] = cmp.Or(stanza.Text(&q.node, "type"), "delivery")
		}
		isSame := func(n node) bool { return n.Attrs["jid"] == user.Attrs["jid"] && n.Attrs["type"] == user.Attrs["type"] }
		if !slices.ContainsFunc(users, isSame) { // list each person once, whichever device sent the receipt
			users = append(users, user)
		}
	}

	receipt := node{Tag: "receipt", Attrs: attrs{"from": first.from, "id": first.id, "t": first.node.Attrs["t"]}}
	participants := node{Tag: "participants", Attrs: attrs{"key": first.id}, Content: users}
	if isMixed {
		participants.Attrs = attrs{"message_id": first.id}
	} else if kind != "" {
		receipt.Attrs["type"] = kind
	}
	receipt.Content = []node{participants}
	return &queued{id: first.id, class: first.class, from: first.from, node: receipt}
}
