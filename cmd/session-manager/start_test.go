package main

import (
	"bytes"
	"context"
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

	"session-manager/cmd/session-manager/internal/app"
)

// occupied holds something that a node needs at its start, and returns the flag that names it.
func occupied(t *testing.T, name string) (flag []string, release func()) {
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
	address := free(t) // stays reserved for this test after its release
	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	return []string{name, address}, func() { _ = l.Close() }
}

// onLine calls a function for each line of a log.
type onLine func(line string)

func (f onLine) Write(line []byte) (int, error) { f(string(line)); return len(line), nil }

// A start waits for what another process still uses, and goes on when it is free. If that takes too long, the exit code is one
// after which systemd starts the node again, and the message names the flag.
func TestFaultF24StartWaits(t *testing.T) {
	for _, name := range []string{"--listen", "--peer-listen", "--trusted-listen", "--gossip-listen", "--data"} {
		t.Run(name, func(t *testing.T) {
			flag, release := occupied(t, name)
			defer release()
			free := sync.OnceFunc(release)
			servingAs(t, func(o *app.Options) {
				o.Log = slog.New(slog.NewTextHandler(onLine(func(line string) {
					if strings.Contains(line, "cannot start yet") && strings.Contains(line, name) {
						free()
					}
				}), nil))
			}, flag...)
		})
		t.Run(name+" for too long", func(t *testing.T) {
			flag, release := occupied(t, name)
			defer release()
			args := append([]string{"--listen", "127.0.0.1:0", "--data", t.TempDir(), "--node-name", "n1",
				"--whatsapp-endpoint", "ws://127.0.0.1:1/ws/chat", "--whatsapp-root-key", strings.Repeat("a", 64)}, flag...)
			o := options(t, args...)
			o.Patience = time.Nanosecond
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			var says bytes.Buffer
			if code := ended(streams{io.Discard, &says}, app.Run(ctx, o)); code != 1 || !strings.Contains(says.String(), name) {
				t.Errorf("exit %d, %q; want 1 and %s", code, says.String(), name)
			}
		})
	}
}

// A node without --etcd, and with a store elsewhere, comes back by itself without its data directory.
func TestFaultF22DataDirectoryIsMadeAnew(t *testing.T) {
	store := "sqlite:" + filepath.Join(t.TempDir(), "store.db")
	for range 2 {
		t.Run("start", func(t *testing.T) { serving(t, "--store", store) }) // each with a new directory
	}
}
