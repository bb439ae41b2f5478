package local

import (
	"context"
	"errors"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// A rejected transaction changes nothing. Otherwise a key could remain whose revision the next change uses again.
func TestRejectedTransactionChangesNothing(t *testing.T) {
	a, ctx := openAuthority(t, t.TempDir()), testContext(t)
	last := put(t, a, "a")
	for revision, want := range map[int64]error{last - 1: rpctypes.ErrCompacted, last + 1: rpctypes.ErrFutureRev} {
		_, err := a.Txn(ctx).Then(clientv3.OpPut("b", ""), clientv3.OpGet("a", clientv3.WithRev(revision))).Commit()
		if !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	if r, err := a.Get(ctx, "b"); err != nil || len(r.Kvs) != 0 || r.Header.Revision != last {
		t.Errorf("%v, %v", r, err)
	}
}

// cancelOnCheck is a context that is canceled just after the writer has checked it.
type cancelOnCheck struct {
	context.Context
	cancel context.CancelFunc
}

func (l cancelOnCheck) Err() error {
	defer l.cancel()
	return l.Context.Err()
}

// A caller that gives up during its transaction shares no data with the writer. This is for the race detector.
func TestCancelDuringTransactionHasNoRace(t *testing.T) {
	a := openAuthority(t, t.TempDir())
	for range 100 {
		ctx, cancel := context.WithCancel(t.Context())
		_, _ = kv{a}.Txn(cancelOnCheck{ctx, cancel}, &pb.TxnRequest{})
	}
}

func TestCallsAfterClose(t *testing.T) {
	a, ctx := openAuthority(t, t.TempDir()), testContext(t)
	lease, err := a.Grant(ctx, 60)
	if err != nil {
		t.Fatal(err)
	}
	a.Close()
	for name, call := range map[string]func() error{
		"get":     func() error { _, err := a.Get(ctx, "a"); return err },
		"put":     func() error { _, err := a.Put(ctx, "a", ""); return err },
		"compact": func() error { _, err := a.Compact(ctx, 1); return err },
		"grant":   func() error { _, err := a.Grant(ctx, 60); return err },
		"renew":   func() error { _, err := a.KeepAliveOnce(ctx, lease.ID); return err },
		"revoke":  func() error { _, err := a.Revoke(ctx, lease.ID); return err },
	} {
		if err := call(); !errors.Is(err, rpctypes.ErrStopped) {
			t.Errorf("%s: %v", name, err)
		}
	}
	w := a.NewWatcher()
	defer w.Close()
	for r := range w.Watch(ctx, "a") {
		t.Errorf("watch: %+v", r)
	}
}
