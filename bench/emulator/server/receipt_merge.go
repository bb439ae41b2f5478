package server

import (
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// mergeReceiptsLocked merges the queued receipts for each group message and receipt type into one that lists the
// participants. Otherwise a group of 1,000 would queue 1,000 receipts per message. It runs before the offline preview.
// Client code shows that the real server merges receipts too, but not when.
func (d *device) mergeReceiptsLocked() {
	type mergeKey struct {
		group    types.JID
		id, kind string
	}
	keyOf := func(q *queued) (mergeKey, bool) {
		key := mergeKey{q.from, q.id, stanza.Text(&q.node, "type")}
		return key, q.class == "receipt" && !q.raw && !q.by.IsEmpty() && key.kind != "retry" && q.node.Content == nil &&
			stanza.JID(&q.node, "recipient").IsEmpty()
	}
	counts := map[mergeKey]int{}
	for _, q := range d.queue {
		if key, ok := keyOf(q); ok {
			counts[key]++
		}
	}
	merged := map[mergeKey]*queued{}
	var queue []*queued
	for _, q := range d.queue {
		key, ok := keyOf(q)
		if !ok || counts[key] < 2 {
			queue = append(queue, q)
			continue
		}
		user := node{Tag: "user", Attrs: attrs{"jid": q.by.ToNonAD(), "t": q.node.Attrs["t"]}}
		if combined := merged[key]; combined != nil {
			people := &combined.node.Content.([]node)[0]
			if all := people.GetChildren(); !slices.ContainsFunc(all, func(n node) bool { return n.Attrs["jid"] == user.Attrs["jid"] }) {
				people.Content = append(all, user) // list each person once, whichever device sent the receipt
			}
			continue
		}
		a := attrs{"from": q.from, "id": q.id, "t": q.node.Attrs["t"]}
		if key.kind != "" {
			a["type"] = key.kind
		}
		combined := &queued{id: q.id, class: q.class, from: q.from, node: node{Tag: "receipt", Attrs: a, Content: []node{
			{Tag: "participants", Attrs: attrs{"key": q.id}, Content: []node{user}},
		}}}
		merged[key] = combined
		queue = append(queue, combined)
	}
	d.queue = queue
}
