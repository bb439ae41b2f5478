package main

import (
	"context"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"session-manager/node/lib/testwait"
)

func TestSystemdIsNotifiedOfReadinessLivenessAndStop(t *testing.T) {
	path := filepath.Join(t.TempDir(), "notify")
	socket, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	t.Setenv("NOTIFY_SOCKET", path)
	t.Setenv("WATCHDOG_USEC", strconv.FormatInt((30*time.Millisecond).Microseconds(), 10))
	t.Setenv("WATCHDOG_PID", strconv.Itoa(os.Getpid()))
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	notifySystemd(ctx, slog.New(slog.DiscardHandler))
	expect := func(want string) {
		t.Helper()
		if err := socket.SetReadDeadline(time.Now().Add(testwait.Timeout)); err != nil {
			t.Fatal(err)
		}
		for text := make([]byte, 99); ; {
			n, err := socket.Read(text)
			if err != nil {
				t.Fatalf("systemd did not receive %s: %v", want, err)
			}
			if string(text[:n]) == want {
				return
			}
		}
	}
	expect("READY=1")
	expect("WATCHDOG=1")
	expect("WATCHDOG=1")
	stop()
	expect("STOPPING=1")
}
