package local

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/lib/bubble"
)

// stall blocks the writer, as a slow disk does, until release is called.
func stall(a *Authority) (release func()) {
	busy, end := make(chan struct{}), make(chan struct{})
	go func() {
		_ = a.change(a.ctx, func(*draft) error { close(busy); <-end; return nil })
	}()
	<-busy
	return func() { close(end) }
}

// A thousand concurrent writes share one commit.
func TestWritersShareACommit(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := openAuthority(t, t.TempDir())
		commits := func() (n int) {
			if err := a.file.db.View(func(tx *bolt.Tx) error { n = tx.ID(); return nil }); err != nil {
				t.Fatal(err)
			}
			return n
		}
		before, release := commits(), stall(a)
		var all sync.WaitGroup
		for i := range 1000 {
			all.Go(func() { _, _ = a.Put(a.ctx, fmt.Sprint(i), "") })
		}
		synctest.Wait()
		release()
		all.Wait()
		if n := commits() - before; n != 1 {
			t.Errorf("%d commits, want 1", n)
		}
		if r, err := a.Get(t.Context(), "", clientv3.WithPrefix(), clientv3.WithCountOnly()); err != nil || r.Count != 1000 {
			t.Errorf("%v, %v", r, err)
		}
	})
}

// Changes are invisible until they are on disk.
func TestChangeIsInvisibleUntilCommitted(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a := openAuthority(t, t.TempDir())
		release := stall(a)
		go func() { _, _ = a.Put(a.ctx, "a", "") }()
		synctest.Wait()
		if r, err := a.Get(t.Context(), "a"); err != nil || len(r.Kvs) != 0 {
			t.Errorf("%v, %v", r, err)
		}
		release()
		synctest.Wait()
		if r, err := a.Get(t.Context(), "a"); err != nil || len(r.Kvs) != 1 {
			t.Errorf("%v, %v", r, err)
		}
	})
}

// If the disk fails or is full, writes return an error. Reads and renewals continue, and writes work again once the
// disk does.
func TestWritesResumeAfterDiskFailure(t *testing.T) {
	dir := t.TempDir()
	a, ctx := openAuthority(t, dir), testContext(t)
	lease, err := a.Grant(ctx, 60)
	if err != nil {
		t.Fatal(err)
	}
	put(t, a, "before", clientv3.WithLease(lease.ID))
	if err := a.file.db.Close(); err != nil {
		t.Fatal(err)
	}
	obstacle := filepath.Join(database(dir)+".tmp", "x")
	if err := os.MkdirAll(obstacle, 0o700); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		_, err := a.Put(ctx, "lost", "")
		if err == nil || !strings.Contains(err.Error(), dir) || !strings.Contains(err.Error(), "check the free disk") {
			t.Errorf("put: %v", err)
		}
	}
	if r, err := a.Get(ctx, "", clientv3.WithPrefix()); err != nil || len(r.Kvs) != 1 {
		t.Errorf("get: %v, %v", r, err)
	}
	if _, err := a.KeepAliveOnce(ctx, lease.ID); err != nil {
		t.Errorf("renew: %v", err)
	}
	if err := os.RemoveAll(filepath.Dir(obstacle)); err != nil {
		t.Fatal(err)
	}
	after := put(t, a, "after")
	a.Close()
	a = openAuthority(t, dir)
	if r, err := a.Get(ctx, "", clientv3.WithPrefix()); err != nil || len(r.Kvs) != 2 || r.Header.Revision != after {
		t.Errorf("after a restart: %v, %v; want 2 keys at %d", r, err, after)
	}
	if _, err := a.KeepAliveOnce(ctx, lease.ID); err != nil {
		t.Errorf("renew: %v", err)
	}
}

// A lease lives for its whole TTL after the last renewal, whatever the disk does, and for a whole TTL after a restart.
func TestLeaseLastsFullTTL(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		a := openAuthority(t, dir)
		lease, err := a.Grant(t.Context(), 5)
		if err != nil || lease.TTL != 5 {
			t.Fatalf("%v, %v", lease, err)
		}
		put(t, a, "a", clientv3.WithLease(lease.ID))
		wantKey := func(want bool) {
			t.Helper()
			synctest.Wait()
			if r, err := a.Get(t.Context(), "a"); err != nil || (len(r.Kvs) == 1) != want {
				t.Errorf("%v, %v; want key present: %v", r, err, want)
			}
		}
		release := stall(a)
		for range 20 {
			time.Sleep(4 * time.Second)
			if r, err := a.KeepAliveOnce(t.Context(), lease.ID); err != nil || r.TTL != 5 {
				t.Fatalf("%v, %v", r, err)
			}
		}
		release()
		wantKey(true)
		time.Sleep(5*time.Second - time.Millisecond)
		wantKey(true)
		a.Close()
		a = openAuthority(t, dir)
		time.Sleep(5*time.Second - time.Millisecond)
		wantKey(true)
		release = stall(a)
		time.Sleep(time.Second)
		renewed := make(chan error)
		go func() { // must not return before the keys are deleted
			_, err := a.KeepAliveOnce(t.Context(), lease.ID)
			renewed <- err
		}()
		synctest.Wait()
		select {
		case err := <-renewed:
			t.Errorf("the renewal returned before the keys were deleted: %v", err)
		default:
		}
		release()
		if err := <-renewed; !errors.Is(err, rpctypes.ErrLeaseNotFound) {
			t.Errorf("renew: %v", err)
		}
		wantKey(false)
		a.Close()
	})
}

// The file doesn't grow with the number of changes.
func TestFileStaysSmall(t *testing.T) {
	dir := t.TempDir()
	a := openAuthority(t, dir)
	a.file.db.NoSync = true // syncing takes most of the time and has no effect on the size
	for range 3000 {
		put(t, a, "a")
	}
	info, err := os.Stat(database(dir))
	if err != nil || info.Size() > 1<<20 {
		t.Errorf("%d bytes, %v", info.Size(), err)
	}
}
