package contacts

import (
	"context"

	wastore "go.mau.fi/whatsmeow/store"
)

// Withhold keeps an erased person's pair in memory instead of storing it. GetPNForLID finds it, so that an opt-out or a new message in
// the same import still gets their number.
func (s *LIDStore) Withhold(pair wastore.LIDMapping) {
	s.withheld.Put(pair.LID.ToNonAD().String(), pair)
	s.withheld.Put(pair.PN.ToNonAD().String(), pair)
}

// IsWithheld reports whether a JID's pair was withheld, and hasn't been stored since.
func (s *LIDStore) IsWithheld(jid string) bool {
	_, ok := s.withheld.Get(jid)
	return ok
}

// PutWithheld stores the withheld pairs of these JIDs.
func (s *LIDStore) PutWithheld(ctx context.Context, jids ...string) error {
	var pairs []wastore.LIDMapping
	for _, jid := range jids {
		if pair, ok := s.withheld.Get(PlainJID(jid)); ok {
			pairs = append(pairs, pair)
		}
	}
	return s.PutManyLIDMappings(ctx, pairs)
}
