package local

import (
	"errors"
	"fmt"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// A slow watch gets each revision whole. One that asks for a revision that is too old gets the same error as from etcd after a compaction.
func TestWatchFromTheHistory(t *testing.T) {
	a, ctx := openAuthority(t, t.TempDir()), testContext(t)
	first := put(t, a, "a0")
	w := a.NewWatcher()
	defer w.Close()
	slow := w.Watch(ctx, "a", clientv3.WithPrefix(), clientv3.WithRev(first))
	const size = 1000
	for i := range 2 * minHistoryEvents / size {
		var puts []clientv3.Op
		for k := range size {
			puts = append(puts, clientv3.OpPut(fmt.Sprint("a", k), fmt.Sprint(i)))
		}
		if _, err := a.Txn(ctx).Then(puts...).Commit(); err != nil {
			t.Fatal(err)
		}
	}
	last := put(t, a, "other")
	for revision := first; revision < last; revision++ {
		r := <-slow
		if want := min(size, 1+(revision-first)*size); int64(len(r.Events)) != want || r.Header.Revision != revision {
			t.Fatalf("%d events at %d, want %d at %d", len(r.Events), r.Header.Revision, want, revision)
		}
	}
	// The watch may respond before it has passed the last revision, which has no events for it.
	for reported := int64(0); reported != last; {
		if err := w.RequestProgress(ctx); err != nil {
			t.Fatal(err)
		}
		r, ok := <-slow
		if reported = r.Header.GetRevision(); !ok || ctx.Err() != nil || len(r.Events) != 0 || reported < last-1 || reported > last {
			t.Fatalf("got %d events at %d (watch open: %v), want progress up to %d", len(r.Events), reported, ok, last)
		}
	}
	late := <-w.Watch(ctx, "a", clientv3.WithPrefix(), clientv3.WithRev(first))
	if err := late.Err(); !errors.Is(err, rpctypes.ErrCompacted) || late.CompactRevision <= first {
		t.Errorf("%+v, %v", late, err)
	}
}
