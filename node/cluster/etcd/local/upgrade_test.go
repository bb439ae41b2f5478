package local

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"
)

// Acknowledged changes survive all restarts, upgrades and downgrades. A killed etcd may have left them in its log only.
func TestAcknowledgedChangesSurviveUpgradeAndDowngrade(t *testing.T) {
	testbin.Full(t)
	for name, env := range map[string]string{"written by the authority": "", "written by embedded etcd": "yes"} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			acked := runUntilKilled(t, dir, 300, childEtcd+"="+env)
			t.Parallel() // not earlier; see runUntilKilled
			for range 2 {
				a := openAuthority(t, dir)
				wantAll(t, "authority", a, acked)
				if _, err := a.Delete(testContext(t), "next"); err != nil { // no row has the last revision
					t.Fatal(err)
				}
				acked = append(acked, created{"kept", put(t, a, "kept"), 0})
				deleted := put(t, a, "gone")
				if _, err := a.Delete(testContext(t), "gone"); err != nil {
					t.Fatal(err)
				}
				a.Close()
				withEtcd(t, dir, func(c client) {
					if r, err := c.Get(testContext(t), "gone"); err != nil || len(r.Kvs) != 0 || r.Header.Revision <= deleted {
						t.Errorf("embedded etcd has %v, %v", r, err)
					}
					wantAll(t, "embedded etcd", c, acked)
					if _, err := c.Delete(testContext(t), "kept"); err != nil {
						t.Fatal(err)
					}
				})
				acked = acked[:len(acked)-1]
			}
		})
	}
}

// If a start is interrupted while it converts the data of an embedded etcd, the next one completes the conversion.
func TestInterruptedConversionIsCompleted(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	acked := []created{{key: "a"}}
	withEtcd(t, dir, func(c client) { acked[0].revision = put(t, c, "a") })
	short, cancel := context.WithCancelCause(t.Context())
	cause := errors.New("enough")
	cancel(cause)
	if a, err := Open(short, Config{Dir: dir, Log: quiet}); err == nil {
		a.Close() // it ended before it checked the context
		t.Log("the start was not interrupted")
	} else if !errors.Is(err, cause) || !strings.Contains(err.Error(), dir) {
		t.Error(err)
	}
	a := openAuthority(t, dir)
	wantAll(t, "after a start that ended early", a, acked)
	a.Close()

	for _, step := range []func() error{ // the old directory was moved away, and the new one wasn't in place yet
		func() error { return os.Rename(memberDir(dir), backupDir(dir)) },
		func() error { return os.MkdirAll(databaseDir(stagingDir(dir)), 0o700) },
		func() error { return os.WriteFile(database(stagingDir(dir)), []byte("half"), 0o600) },
	} {
		if err := step(); err != nil {
			t.Fatal(err)
		}
	}
	wantAll(t, "after a start that ended late", openAuthority(t, dir), acked)
	for _, path := range []string{backupDir(dir), stagingDir(dir)} {
		if found, err := exists(path); found || err != nil {
			t.Errorf("%s still exists: %v", path, err)
		}
	}
}

// An embedded etcd can still use the directory after a conversion that failed halfway, because the disk was full or the
// process died after reading the data.
func TestEmbeddedEtcdWorksAfterFailedConversion(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	acked := []created{{key: "a"}}
	withEtcd(t, dir, func(c client) { acked[0].revision = put(t, c, "a") })
	obstacle := filepath.Join(database(stagingDir(dir))+".tmp", "x")
	if err := os.MkdirAll(obstacle, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := replace(dir, newState()); err == nil {
		t.Error("replace succeeded despite the obstacle")
	}
	withEtcd(t, dir, func(c client) { wantAll(t, "after a full disk", c, acked) })
	if _, err := loadDir(testContext(t), Config{Dir: dir, Log: quiet}); err != nil {
		t.Fatal(err)
	}
	withEtcd(t, dir, func(c client) { wantAll(t, "after a crash", c, acked) })
}

// If an embedded etcd dies during its first start, it leaves a log that can't elect a leader.
func TestFailedFirstStartIsDiscarded(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "member", "wal"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "first-start"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		a := openAuthority(t, dir)
		put(t, a, "a")
		a.Close()
	}
	withEtcd(t, dir, func(c client) {
		if r, err := c.Get(testContext(t), "a"); err != nil || len(r.Kvs) != 1 || r.Kvs[0].Version != 2 {
			t.Errorf("%v, %v", r, err)
		}
	})
}

// After a downgrade, the embedded etcd creates a log. If it dies at that moment, the log can't elect a leader.
func TestLogWithoutEntries(t *testing.T) {
	dir := t.TempDir()
	a := openAuthority(t, dir)
	acked := []created{{key: "a", revision: put(t, a, "a")}}
	a.Close()
	metadata, err := proto.Marshal(&etcdserverpb.Metadata{NodeID: new(uint64(1)), ClusterID: new(uint64(1))})
	if err != nil {
		t.Fatal(err)
	}
	w, err := wal.Create(zap.NewNop(), filepath.Join(dir, "member", "wal"), metadata)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	wantAll(t, "afterwards", openAuthority(t, dir), acked)
}

// Only one process at a time can use the directory, whichever release it runs.
func TestDirectoryInUse(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	wantInUse := func(by string) {
		t.Helper()
		_, err := Open(testContext(t), Config{Dir: dir, Log: quiet})
		if !errors.Is(err, ErrDirInUse) || !strings.Contains(err.Error(), dir) {
			t.Errorf("while used by %s: got %v, want ErrDirInUse", by, err)
		}
	}
	a := openAuthority(t, dir)
	wantInUse("another authority")
	if err := os.Remove(filepath.Join(dir, "lock")); err != nil {
		t.Fatal(err)
	}
	wantInUse("a process that locks only the database")
	a.Close()
	withEtcd(t, dir, func(client) { wantInUse("a stand-alone etcd") })
}

func TestDirectoryIsAFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(testContext(t), Config{Dir: file, Log: quiet}); err == nil || !strings.Contains(err.Error(), file) {
		t.Errorf("got %v", err)
	}
}

// The authority doesn't listen on a socket, not even while it converts the data of an embedded etcd. Other users of the
// machine could write ownership keys through it.
func TestAuthorityOpensNoSocket(t *testing.T) {
	dir := t.TempDir()
	withEtcd(t, dir, func(c client) { put(t, c, "a") })
	sockets := func() (n int) {
		files, err := os.ReadDir("/proc/self/fd")
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			if to, err := os.Readlink("/proc/self/fd/" + f.Name()); err == nil && strings.HasPrefix(to, "socket:") {
				n++
			}
		}
		return n
	}
	before := sockets()
	peak := before
	done := make(chan error)
	var a *Authority
	go func() {
		var err error
		a, err = Open(t.Context(), Config{Dir: dir, Log: quiet})
		done <- err
	}()
	for isOpen := false; !isOpen; peak = max(peak, sockets()) {
		select {
		case err := <-done:
			if isOpen = true; err != nil {
				t.Fatal(err)
			}
		case <-time.After(5 * time.Millisecond):
		}
	}
	defer a.Close()
	if peak > before {
		t.Errorf("%d sockets, %d before", peak, before)
	}
}
