package integration_test

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// TestHistoryChunksSurviveATakeover checks that the next owner gets the announced history chunks of its account, in
// download order and once each.
func TestHistoryChunksSurviveATakeover(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		b, _, _ := storetest.PairedAccount(t, s, 6, 10, "5491100000002")
		chunk := func(id string, priority byte) account.HistoryChunk {
			return account.HistoryChunk{ID: id, Priority: priority, Announcement: []byte(id)}
		}
		if err := errors.Join(
			a.History.PutChunk(ctx, chunk("names", 3)), a.History.PutChunk(ctx, chunk("first", 1)), a.History.PutChunk(ctx, chunk("first", 1)),
			b.History.PutChunk(ctx, chunk("other", 1)), device.EventBuffer.PutBufferedEvent(ctx, [32]byte{1}, []byte("message"), time.Now()),
		); err != nil || a.History.HasChunks() {
			t.Fatal(err)
		}
		a, _, _ = storetest.PairedAccount(t, storetest.Open(t, url, "n2"), 5, 11, "")
		if !a.History.HasChunks() {
			t.Error("the next owner finds no chunks")
		}
		for _, want := range []string{"first", "names"} {
			key, text, err := a.History.NextChunk(ctx, nil)
			if err != nil || string(text) != want {
				t.Fatalf("%q, %v; want %s", text, err, want)
			}
			if err := a.History.MarkChunkDone(ctx, key); err != nil {
				t.Fatal(err)
			}
			if err := a.History.PutChunk(ctx, chunk("first", 1)); err != nil { // repeated
				t.Fatal(err)
			}
		}
		if key, _, err := a.History.NextChunk(ctx, nil); key != nil || err != nil {
			t.Errorf("%q is left, %v", key, err)
		}
	})
}
