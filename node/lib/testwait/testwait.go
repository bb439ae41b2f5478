// Package testwait lets a test wait for a condition instead of sleeping.
package testwait

import (
	"database/sql"
	"net"
	"sync"
	"testing"
	"time"
)

// Timeout is how long a test waits for something that should happen. It is generous because it only delays a failing test, while
// a tight timeout fails a correct one on a busy machine.
const Timeout = time.Minute

// FileTimeout limits a wait that may include the conversion of a file. Converters run at a low priority, so they are slow on a busy
// machine. The node gives such a request 5 minutes.
const FileTimeout = 5*time.Minute + Timeout

// The pause between polls grows with the time already waited, so that costly conditions don't starve the work that they wait for.
const (
	minPause = 5 * time.Millisecond
	maxPause = 50 * time.Millisecond
)

// Eventually polls condition until it returns true, and fails the test after Timeout. The description completes the sentence
// "timed out waiting for ...". Eventually works on the real clock and on the fake clock of a bubble.
func Eventually(t testing.TB, description string, condition func() bool) {
	t.Helper()
	Within(t, Timeout, description, condition)
}

// Within is like Eventually, for work that can take longer than Timeout.
func Within(t testing.TB, timeout time.Duration, description string, condition func() bool) {
	t.Helper()
	start := time.Now()
	for !condition() {
		waited := time.Since(start)
		if waited > timeout {
			t.Fatalf("timed out waiting for %s", description)
		}
		time.Sleep(min(max(waited/2, minPause), maxPause))
	}
}

// Serve runs a server in group, and returns when it accepts connections. Some servers ignore a shutdown that comes before that. The
// test fails if serve returns an error.
func Serve(t testing.TB, group *sync.WaitGroup, l net.Listener, serve func(net.Listener) error) {
	started := make(chan struct{})
	signal := sync.OnceFunc(func() { close(started) })

	group.Go(func() {
		defer signal()
		if err := serve(&watchedListener{Listener: l, onAccept: signal}); err != nil {
			t.Errorf("serving %s: %v", l.Addr(), err)
		}
	})
	<-started
}

// watchedListener calls onAccept at the start of each Accept.
type watchedListener struct {
	net.Listener
	onAccept func()
}

func (l *watchedListener) Accept() (net.Conn, error) {
	l.onAccept()
	return l.Listener.Accept()
}

// CloseDB closes db and waits for the connections that are in use or still opening, which db.Close doesn't. whatsmeow's goroutines outlive
// its client, and their SQLite connections would otherwise create files while the test's directory is being removed.
func CloseDB(t testing.TB, db *sql.DB) {
	t.Helper()
	if err := db.Close(); err != nil {
		t.Errorf("closing the database: %v", err)
	}

	Eventually(t, "the database's connections to close", func() bool { return db.Stats().OpenConnections == 0 })
}
