package eventlog_test

import (
	"reflect"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// TestFirstRequestUnderAKeyIsKept checks that the next owner finds a stored request and its result, and that a second
// request with the same key doesn't replace it.
func TestFirstRequestUnderAKeyIsKept(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		first := account.Send{Key: "k", MessageID: "3EB0", BodyHash: [32]byte{1}}
		for _, request := range []account.Send{first, {Key: "k", MessageID: "other", BodyHash: [32]byte{2}}} {
			if err := a.Sends.PutRequest(ctx, request); err != nil {
				t.Fatal(err)
			}
		}
		next, _ := storetest.Acquire(t, s, 5, 20)
		if got, ok, err := next.Sends.StoredSend(ctx, "k"); !ok || err != nil || !reflect.DeepEqual(got, first) {
			t.Errorf("got %+v, %v", got, err)
		}
		if err := next.Sends.PutResult(ctx, "k", "120363@g.us"); err != nil {
			t.Fatal(err)
		}
		if got, _, err := next.Sends.StoredSend(ctx, "k"); err != nil || got.MessageID != "120363@g.us" ||
			got.BodyHash != first.BodyHash || got.Acked {
			t.Errorf("got %+v, %v", got, err)
		}
		next.Sends.MarkAcked("k", time.Now())
		if got, _, err := next.Sends.StoredSend(ctx, "k"); err != nil || !got.Acked || got.MessageID != "120363@g.us" {
			t.Errorf("after the ack: %+v, %v", got, err)
		}
	})
}

// TestAckIsVisibleWhileItIsWritten reads sends while their acknowledgements move from memory to the database. A retry that saw
// neither would send its message again.
func TestAckIsVisibleWhileItIsWritten(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx := storetest.Context(t)
		a, _ := storetest.Acquire(t, storetest.Open(t, url, "n1"), 5, 10)
		for i := range 10 {
			key := strconv.Itoa(i)
			if err := a.Sends.PutRequest(ctx, account.Send{Key: key, MessageID: key}); err != nil {
				t.Fatal(err)
			}
			a.Sends.MarkAcked(key, time.Now())
			var written atomic.Bool
			var readers sync.WaitGroup
			for range 4 {
				readers.Go(func() {
					for !written.Load() {
						if got, _, err := a.Sends.StoredSend(ctx, key); err != nil || !got.Acked {
							t.Errorf("send %s is not acknowledged: %v", key, err)
							return
						}
					}
				})
			}
			a.Guard.Quiesce()
			written.Store(true)
			readers.Wait()
		}
	})
}
