package chats

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"go.mau.fi/util/ptr"

	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/ownership"
)

// nameSenders adds the sender's profile name to imported messages. Their events lack it, because phones send the names separately, and
// after the latest messages.
func (r Reader) nameSenders(ctx context.Context, c ownership.Cliente, list []*message.Stored) error {
	bySender := make(map[string][]*message.Stored)
	for _, e := range list {
		if e.History && e.Name == nil && !e.FromMe && e.IsMessage() {
			bySender[e.From] = append(bySender[e.From], e)
		}
	}
	if len(bySender) == 0 {
		return nil
	}

	senders, err := r.Log.ContactsAt(ctx, c, slices.Collect(maps.Keys(bySender)))
	for _, sender := range senders {
		name, _ := json.Marshal(ptr.NonZero(sender.PushName)) // never fails for a string
		for _, e := range slices.Concat(bySender[sender.Phone+address.PhoneSuffix], bySender[sender.LID]) {
			// A text can't imitate the field, because its quotes are escaped.
			e.Entry.Payload = bytes.Replace(e.Entry.Payload, []byte(`"name":null`), append([]byte(`"name":`), name...), 1)
		}
	}
	return err
}
