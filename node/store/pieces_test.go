package store

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
)

// TestPiecesWaitForTheNextOwner checks that announcements of pieces are kept for the next owner, in download order,
// once each, and only for their own account.
func TestPiecesWaitForTheNextOwner(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		a, device, _ := paired(t, s, 5, 10, "5491100000001")
		b, _, _ := paired(t, s, 6, 10, "5491100000002")
		piece := func(id string, turn byte) account.Piece {
			return account.Piece{ID: id, Turn: turn, Announcement: []byte(id)}
		}
		if err := errors.Join(
			a.History.PutPiece(ctx, piece("names", 3)), a.History.PutPiece(ctx, piece("first", 1)), a.History.PutPiece(ctx, piece("first", 1)),
			b.History.PutPiece(ctx, piece("other", 1)), device.EventBuffer.PutBufferedEvent(ctx, [32]byte{1}, []byte("message"), time.Now()),
		); err != nil || a.History.HasPieces() {
			t.Fatal(err)
		}
		a, _, _ = paired(t, open(t, url, "n2"), 5, 11, "")
		if !a.History.HasPieces() {
			t.Error("the next owner finds none")
		}
		for _, want := range []string{"first", "names"} {
			key, text, err := a.History.NextPiece(ctx, nil)
			if err != nil || string(text) != want {
				t.Fatalf("%q, %v; want %s", text, err, want)
			}
			if err := a.History.TookPiece(ctx, key); err != nil {
				t.Fatal(err)
			}
			if err := a.History.PutPiece(ctx, piece("first", 1)); err != nil { // repeated
				t.Fatal(err)
			}
		}
		if key, _, err := a.History.NextPiece(ctx, nil); key != nil || err != nil {
			t.Errorf("%q is left, %v", key, err)
		}
	})
}
