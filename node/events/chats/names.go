package chats

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"session-manager/node/address"
	"session-manager/node/ownership"
)

// nameSenders adds the sender's profile name to imported messages. Their events lack it, because phones send the names separately, and
// after the latest messages.
func (r Reader) nameSenders(ctx context.Context, c ownership.Cliente, entries map[int64]*entry) error {
	bySender := make(map[string][]*entry)
	for _, e := range entries {
		if e.History && e.Name == nil && !e.FromMe && e.isMessage() {
			bySender[e.From] = append(bySender[e.From], e)
		}
	}
	if len(bySender) == 0 {
		return nil
	}

	senders, err := r.Log.ContactsAt(ctx, c, slices.Collect(maps.Keys(bySender)))
	for _, sender := range senders {
		name, _ := json.Marshal(nilIfEmpty(sender.PushName)) // never fails for a string
		for _, e := range slices.Concat(bySender[sender.Phone+address.PhoneSuffix], bySender[sender.LID]) {
			// A text can't imitate the field, because its quotes are escaped.
			e.payload = bytes.Replace(e.payload, []byte(`"name":null`), append([]byte(`"name":`), name...), 1)
		}
	}
	return err
}
