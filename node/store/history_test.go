package store

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
)

// TestHistoryChunksSurviveATakeover checks that the next owner gets the announced history chunks of its account, in
// download order and once each.
func TestHistoryChunksSurviveATakeover(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, device, _ := pairedAccount(t, s, 5, 10, "5491100000001")
		b, _, _ := pairedAccount(t, s, 6, 10, "5491100000002")
		chunk := func(id string, priority byte) account.Piece {
			return account.Piece{ID: id, Turn: priority, Announcement: []byte(id)}
		}
		if err := errors.Join(
			a.History.PutPiece(ctx, chunk("names", 3)), a.History.PutPiece(ctx, chunk("first", 1)), a.History.PutPiece(ctx, chunk("first", 1)),
			b.History.PutPiece(ctx, chunk("other", 1)), device.EventBuffer.PutBufferedEvent(ctx, [32]byte{1}, []byte("message"), time.Now()),
		); err != nil || a.History.HasPieces() {
			t.Fatal(err)
		}
		a, _, _ = pairedAccount(t, openStore(t, url, "n2"), 5, 11, "")
		if !a.History.HasPieces() {
			t.Error("the next owner finds no chunks")
		}
		for _, want := range []string{"first", "names"} {
			key, text, err := a.History.NextPiece(ctx, nil)
			if err != nil || string(text) != want {
				t.Fatalf("%q, %v; want %s", text, err, want)
			}
			if err := a.History.TookPiece(ctx, key); err != nil {
				t.Fatal(err)
			}
			if err := a.History.PutPiece(ctx, chunk("first", 1)); err != nil { // repeated
				t.Fatal(err)
			}
		}
		if key, _, err := a.History.NextPiece(ctx, nil); key != nil || err != nil {
			t.Errorf("%q is left, %v", key, err)
		}
	})
}
