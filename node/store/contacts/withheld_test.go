package contacts

import (
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/lib/bubble"
)

func TestWithheldPairOutlastsCachedOnes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := NewLIDStore(nil, "")
		pair := wastore.LIDMapping{LID: types.NewJID("1", types.HiddenUserServer), PN: types.NewJID("2", types.DefaultUserServer)}
		s.Withhold(pair)
		s.cache("3", "4")

		time.Sleep(24 * time.Hour)
		if _, ok := s.CachedPhone("3"); ok {
			t.Error("an unused pair is still cached")
		}
		if !s.IsWithheld(pair.LID.String()) {
			t.Error("the withheld pair was lost")
		}
	})
}
