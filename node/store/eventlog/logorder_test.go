package eventlog_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// TestReaderMissesNoLateEvent checks that a reader that follows the listener misses nothing, even if inserts keep
// timing out and then succeed later. No event appears below a sequence that was already read, and each event is stored
// once.
func TestReaderMissesNoLateEvent(t *testing.T) {
	t.Parallel()
	const writers, losses = 3, 60
	s, ctx := storetest.Open(t, storetest.NewPostgres(t), "n1"), storetest.Context(t)
	a, _, e := storetest.RecordedAccount(t, s, 5, 10)
	if _, err := s.DB.Exec(ctx, `CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql AS
			'BEGIN PERFORM pg_sleep(random() * 0.01); RETURN NEW; END';
		CREATE TRIGGER delay BEFORE INSERT ON events FOR EACH ROW EXECUTE FUNCTION delay()`); err != nil {
		t.Fatal(err)
	}
	var writing, late sync.WaitGroup
	var lost, events atomic.Int64
	insert := func(identity string) func(context.Context, account.Event) (bool, error) {
		return func(_ context.Context, event account.Event) (bool, error) {
			type result struct {
				rows int64
				err  error
			}
			results := make(chan result, 1)
			late.Go(func() {
				rows, err := a.Log.Insert(ctx, event, identity)
				results <- result{rows, err}
			})
			select {
			case got := <-results:
				return got.rows > 0, got.err
			case <-time.After(rand.N(20 * time.Millisecond)):
				lost.Add(1)
				return false, context.DeadlineExceeded
			}
		}
	}
	for w := range writers {
		writing.Go(func() {
			for ; lost.Load() < losses && ctx.Err() == nil; events.Add(1) {
				identity := fmt.Sprint(w, "/", events.Load())
				for ctx.Err() == nil {
					if _, err := a.Log.Append(ctx, account.Event{Name: "e", Payload: []byte("{}")}, insert(identity)); err == nil {
						break
					}
				}
			}
		})
	}
	written := make(chan struct{})
	go func() {
		defer close(written)
		writing.Wait()
		late.Wait()
	}()
	var read []string
	after := int64(0)
	for more := true; more; {
		select {
		case <-written:
			more = false
			e.WaitFor(t, "the end of the log", func() bool {
				return storetest.Column(t, s, "SELECT MAX(sequence) FROM events")[0] == fmt.Sprint(e.Last())
			})
		case <-e.Changed:
		}
		announced := e.Last()
		page, err := a.Log.Events(ctx, after, 10_000)
		if err != nil {
			t.Fatal(err)
		}
		for _, event := range page {
			if event.Sequence <= announced {
				after = event.Sequence
				read = append(read, fmt.Sprint(after))
			}
		}
	}
	stored := storetest.Column(t, s, "SELECT sequence FROM events ORDER BY sequence")
	if int64(len(stored)) != events.Load() || !slices.Equal(read, stored) {
		t.Errorf("appended %d events, stored %d and read %d:\n%q\n%q", events.Load(), len(stored), len(read), stored, read)
	}
}
