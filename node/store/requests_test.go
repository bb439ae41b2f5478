package store

import (
	"testing"
	"time"

	"session-manager/node/account"
)

// TestARequestStandsUnderItsKey checks that the next owner finds a request, and what has come of it. The first one under a key stays.
func TestARequestStandsUnderItsKey(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		a, _, _ := paired(t, s, 5, 10, "5491100000001")
		first := account.Send{Key: "k", MessageID: "3EB0", BodyHash: [32]byte{1}}
		for _, request := range []account.Send{first, {Key: "k", MessageID: "other", BodyHash: [32]byte{2}}} {
			if err := a.Sends.PutRequest(ctx, request); err != nil {
				t.Fatal(err)
			}
		}
		next, _ := own(t, s, 5, 20)
		if got, ok, err := next.Sends.StoredSend(ctx, "k"); !ok || err != nil || got != first {
			t.Errorf("%+v, %v", got, err)
		}
		if err := next.Sends.PutResult(ctx, "k", "120363@g.us"); err != nil {
			t.Fatal(err)
		}
		if got, _, err := next.Sends.StoredSend(ctx, "k"); err != nil || got.MessageID != "120363@g.us" ||
			got.BodyHash != first.BodyHash || got.Done {
			t.Errorf("%+v, %v", got, err)
		}
		next.Sends.Finish("k", time.Now())
		if got, _, err := next.Sends.StoredSend(ctx, "k"); err != nil || !got.Done || got.MessageID != "120363@g.us" {
			t.Errorf("in the end: %+v, %v", got, err)
		}
	})
}
