package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/lib/testwait"
	"session-manager/router/keys"
)

// occupy takes the port or directory that the named flag configures. It returns the arguments that make a node need it,
// and a function that releases it.
func occupy(t *testing.T, name string) (flag []string, release func()) {
	t.Helper()
	if name == "--data" {
		dir := t.TempDir()
		lock, err := os.Create(filepath.Join(dir, "lock"))
		if err == nil {
			err = syscall.Flock(int(lock.Fd()), syscall.LOCK_EX)
		}
		if err != nil {
			t.Fatal(err)
		}
		return []string{name, dir}, func() { _ = lock.Close() }
	}
	address := freeAddress(t) // stays reserved for this test after its release
	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	return []string{name, address}, func() { _ = l.Close() }
}

// onLine is a writer that calls a function for each log line.
type onLine func(line string)

func (f onLine) Write(line []byte) (int, error) { f(string(line)); return len(line), nil }

// A starting node waits for a port or directory that another process still holds. If that takes too long, it exits with
// a code after which systemd restarts it, and the message names the flag.
func TestStartupWaitsForBusyResources(t *testing.T) {
	testbin.Full(t)
	for _, name := range []string{"--listen", "--peer-listen", "--trusted-listen", "--gossip-listen", "--data"} {
		t.Run(name, func(t *testing.T) {
			flag, release := occupy(t, name)
			defer release()
			releaseOnce := sync.OnceFunc(release)
			startNodeWith(t, func(o *app.Options) {
				o.Log = slog.New(slog.NewTextHandler(onLine(func(line string) {
					if strings.Contains(line, "cannot start yet") && strings.Contains(line, name) {
						releaseOnce()
					}
				}), nil))
			}, flag...)
		})
		t.Run(name+" times out", func(t *testing.T) {
			flag, release := occupy(t, name)
			defer release()
			o := parseOptions(t, nodeArgs(t, flag...)...)
			o.StartupTimeout = time.Nanosecond
			ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
			defer cancel()
			var errOut bytes.Buffer
			if code := reportExit(streams{io.Discard, &errOut}, app.Run(ctx, o)); code != 1 || !strings.Contains(errOut.String(), name) {
				t.Errorf("exit %d, %q; want 1 and %s", code, errOut.String(), name)
			}
		})
	}
}

// A start that fails must also stop the background work that has begun, such as watching the file of API keys.
func TestFailedStartExitsWithItsError(t *testing.T) {
	store := filepath.Join(t.TempDir(), "store.db")
	if err := os.WriteFile(store, bytes.Repeat([]byte("no database "), 100), 0o600); err != nil {
		t.Fatal(err)
	}
	keyFile := filepath.Join(t.TempDir(), "keys")
	if _, err := keys.Create(keyFile, "hub", true, nil); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	defer cancel()
	err := app.Run(ctx, parseOptions(t, nodeArgs(t, "--store", "sqlite:"+store, "--api-keys-file", keyFile)...))
	if _, ok := errors.AsType[app.ConfigError](err); !ok || ctx.Err() != nil {
		t.Errorf("got %v, want a configuration error before the test's timeout (%v)", err, ctx.Err())
	}
}

// A node without --etcd whose store is elsewhere recovers from the loss of its data directory without operator action.
func TestLostDataDirectoryIsRecreated(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	store := "sqlite:" + filepath.Join(t.TempDir(), "store.db")
	for range 2 {
		// Each start gets a new data directory, and the second one waits out the first one's lease.
		t.Run("start", func(t *testing.T) { startNodeProcess(t, "--store", store, "--data", t.TempDir(), "--lease-ttl", "5s") })
	}
}
