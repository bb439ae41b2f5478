package erased

import (
	"context"
	"slices"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/store/redact"
)

// WithoutAbsent returns the items that name no absent person. jidsOf returns the JIDs that an item names.
func WithoutAbsent[T any](ctx context.Context, m *Marks, items []T, jidsOf func(T) []string) ([]T, error) {
	if m.Latest().IsZero() {
		return items, nil
	}

	var jids []string
	for _, item := range items {
		jids = append(jids, jidsOf(item)...)
	}
	absent, err := m.Absent(ctx, jids...)

	return slices.DeleteFunc(slices.Clone(items), func(item T) bool {
		return slices.ContainsFunc(jidsOf(item), func(jid string) bool { return !absent[jid].IsZero() })
	}), err
}

// Redact does to an event what the erasures since its time would have done. If one would have deleted the event, Redact returns that
// person's JID.
func (m *Marks) Redact(ctx context.Context, in *account.Incoming) (about string, err error) {
	if !m.Latest().After(in.Timestamp) {
		return "", nil
	}

	found, err := m.After(ctx, in.Timestamp, redact.Candidates(in.JSON, in.Payload)...)
	for jid := range found {
		p := address.PersonAt(jid)
		redactor := redact.New(p.Phone, address.User(p.LID))
		payload, isAbout := redactor.RedactEvent(in.JSON)
		if isAbout {
			return jid, nil
		}

		in.JSON = payload
		if in.Payload != nil {
			in.Payload = redactor.RedactMessage(in.Payload)
		}
	}
	return "", err
}
