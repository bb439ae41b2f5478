package device

import (
	"context"
	"slices"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
)

// PutPairs stores pairs of a LID and a phone number from the phone's history. It withholds those of absent people (package erased).
func (h *History) PutPairs(ctx context.Context, pairs []wastore.LIDMapping) error {
	s, err := h.container.currentStores()
	if err != nil {
		return err
	}

	marks := h.container.parts.Marks
	defer marks.BeginWrite()()
	var jids []string
	for _, pair := range pairs {
		jids = append(jids, plainJIDs(pair.LID, pair.PN)...)
	}
	absent, err := marks.Absent(ctx, jids...)
	if err != nil {
		return err
	}

	var kept []wastore.LIDMapping
	for _, pair := range pairs {
		both := plainJIDs(pair.LID, pair.PN)
		erasedAt := slices.MaxFunc([]time.Time{absent[both[0]], absent[both[1]]}, time.Time.Compare)
		if erasedAt.IsZero() {
			kept = append(kept, pair)
			continue
		}

		s.lids.Withhold(pair)
		if err := marks.Put(ctx, erasedAt, both...); err != nil { // the erasure may have known only one address
			return err
		}
	}
	return s.lids.PutManyLIDMappings(ctx, kept)
}

// IsErased reports whether an erasure makes PutImported skip the event with this time and payload.
func (ib *Inbox) IsErased(ctx context.Context, at time.Time, payload []byte) (bool, error) {
	erasedJID, err := ib.container.parts.Marks.Redact(ctx, &account.Incoming{Timestamp: at, JSON: payload})
	return erasedJID != "", err
}

// applyErasures returns what erasures leave of imported events. It stores the pairs of erased people who have new messages among them.
func (ib *Inbox) applyErasures(ctx context.Context, list []account.Incoming) (kept []account.Incoming, _ error) {
	var jids []string
	for _, in := range list {
		erasedJID, err := ib.container.parts.Marks.Redact(ctx, &in)
		if err != nil {
			return nil, err
		}
		if erasedJID == "" {
			kept = append(kept, in)
			jids = append(jids, in.Chat, in.Sender)
		}
	}

	if s, err := ib.container.currentStores(); err == nil {
		return kept, s.lids.PutWithheld(ctx, jids...)
	}
	return kept, nil
}

// Withhold stops storing a person's names until their pair is stored again, as by their next message.
func (c *Container) Withhold(p address.Person) {
	if s, err := c.currentStores(); err == nil && p.Phone != "" && p.LID != "" {
		lid := types.NewJID(address.User(p.LID), types.HiddenUserServer)
		s.lids.Withhold(wastore.LIDMapping{LID: lid, PN: types.NewJID(p.Phone, types.DefaultUserServer)})
	}
}

// plainJIDs returns JIDs without their devices.
func plainJIDs(jids ...types.JID) []string {
	plain := make([]string, len(jids))
	for i, jid := range jids {
		plain[i] = jid.ToNonAD().String()
	}
	return plain
}
