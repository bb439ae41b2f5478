package local

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"
)

// Acknowledged changes survive all restarts, upgrades and downgrades. A killed etcd may have left them in its log only.
func TestAllReleasesHaveWhatOneWasToldOf(t *testing.T) {
	for name, env := range map[string]string{"this release": "", "the one before": "yes"} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			told := killed(t, dir, 300, childEtcd+"="+env)
			for range 2 {
				a := started(t, dir)
				wantAll(t, "this release", a, told)
				if _, err := a.Delete(deadline(t), "next"); err != nil { // no row has the last revision
					t.Fatal(err)
				}
				told = append(told, created{"kept", put(t, a, "kept"), 0})
				deleted := put(t, a, "gone")
				if _, err := a.Delete(deadline(t), "gone"); err != nil {
					t.Fatal(err)
				}
				a.Close()
				whole(t, dir, func(c client) {
					if r, err := c.Get(deadline(t), "gone"); err != nil || len(r.Kvs) != 0 || r.Header.Revision <= deleted {
						t.Errorf("the release before has %v, %v", r, err)
					}
					wantAll(t, "the release before", c, told)
					if _, err := c.Delete(deadline(t), "kept"); err != nil {
						t.Fatal(err)
					}
				})
				told = told[:len(told)-1]
			}
		})
	}
}

// If a start is interrupted while it converts the data of an earlier release, the next one completes it.
func TestTakingUpIsCutShort(t *testing.T) {
	dir := t.TempDir()
	told := []created{{key: "a"}}
	whole(t, dir, func(c client) { told[0].revision = put(t, c, "a") })
	short, cancel := context.WithCancelCause(t.Context())
	enough := errors.New("enough")
	cancel(enough)
	if a, err := Open(short, Config{Dir: dir, Log: quiet}); err == nil {
		a.Close() // it ended before it checked the context
		t.Log("the start was not cut short")
	} else if !errors.Is(err, enough) || !strings.Contains(err.Error(), dir) {
		t.Error(err)
	}
	a := started(t, dir)
	wantAll(t, "after a start that ended early", a, told)
	a.Close()

	for _, step := range []func() error{ // the old directory was moved away, and the new one wasn't in place yet
		func() error { return os.Rename(memberDir(dir), former(dir)) },
		func() error { return os.MkdirAll(databaseDir(fresh(dir)), 0o700) },
		func() error { return os.WriteFile(database(fresh(dir)), []byte("half"), 0o600) },
	} {
		if err := step(); err != nil {
			t.Fatal(err)
		}
	}
	wantAll(t, "after a start that ended late", started(t, dir), told)
	for _, path := range []string{former(dir), fresh(dir)} {
		if there, err := exists(path); there || err != nil {
			t.Errorf("%s stays: %v", path, err)
		}
	}
}

// An upgrade that failed half-way can be taken back, if the disk was full or the process died after reading the data.
func TestReleaseBeforeGoesOnAfterAHalfUpgrade(t *testing.T) {
	dir := t.TempDir()
	told := []created{{key: "a"}}
	whole(t, dir, func(c client) { told[0].revision = put(t, c, "a") })
	obstacle := filepath.Join(database(fresh(dir))+".tmp", "x")
	if err := os.MkdirAll(obstacle, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := replace(dir, newState()); err == nil {
		t.Error("the obstacle is none")
	}
	whole(t, dir, func(c client) { wantAll(t, "after a full disk", c, told) })
	if _, err := takeUp(deadline(t), Config{Dir: dir, Log: quiet}); err != nil {
		t.Fatal(err)
	}
	whole(t, dir, func(c client) { wantAll(t, "after a death", c, told) })
}

// If the first start of an earlier release dies before its etcd is ready, it leaves a log that can't elect a leader.
func TestFirstStartThatDied(t *testing.T) {
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "member", "wal"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "first-start"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		a := started(t, dir)
		put(t, a, "a")
		a.Close()
	}
	whole(t, dir, func(c client) {
		if r, err := c.Get(deadline(t), "a"); err != nil || len(r.Kvs) != 1 || r.Kvs[0].Version != 2 {
			t.Errorf("%v, %v", r, err)
		}
	})
}

// After a downgrade, the earlier release creates a log. If it dies at that moment, the log can't elect a leader.
func TestLogWithoutEntries(t *testing.T) {
	dir := t.TempDir()
	a := started(t, dir)
	told := []created{{key: "a", revision: put(t, a, "a")}}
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
	wantAll(t, "afterwards", started(t, dir), told)
}

// Only one process at a time can use the directory, whichever release it runs.
func TestDirectoryInUse(t *testing.T) {
	dir := t.TempDir()
	refused := func(by string) {
		t.Helper()
		_, err := Open(deadline(t), Config{Dir: dir, Log: quiet})
		if !errors.Is(err, ErrDirInUse) || !strings.Contains(err.Error(), dir) {
			t.Errorf("beside %s: %v", by, err)
		}
	}
	a := started(t, dir)
	refused("another authority")
	if err := os.Remove(filepath.Join(dir, "lock")); err != nil {
		t.Fatal(err)
	}
	refused("somebody who has the database alone")
	a.Close()
	whole(t, dir, func(client) { refused("a stand-alone etcd") })
}

func TestDirectoryIsAFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(deadline(t), Config{Dir: file, Log: quiet}); err == nil || !strings.Contains(err.Error(), file) {
		t.Errorf("got %v", err)
	}
}

// TestFaultC4LoneAuthorityHasNoPort checks that the authority doesn't listen, not even while it converts the data of an earlier release:
// other users of the machine could write owners.
func TestFaultC4LoneAuthorityHasNoPort(t *testing.T) {
	dir := t.TempDir()
	whole(t, dir, func(c client) { put(t, c, "a") })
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
	most := before
	done := make(chan error)
	var a *Authority
	go func() {
		var err error
		a, err = Open(t.Context(), Config{Dir: dir, Log: quiet})
		done <- err
	}()
	for isOpen := false; !isOpen; most = max(most, sockets()) {
		select {
		case err := <-done:
			if isOpen = true; err != nil {
				t.Fatal(err)
			}
		case <-time.After(5 * time.Millisecond):
		}
	}
	defer a.Close()
	if most > before {
		t.Errorf("%d sockets, %d before", most, before)
	}
}
