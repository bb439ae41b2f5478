package router

import (
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
)

// Every port disconnects a client that sends its request byte by byte or doesn't read its responses, with or without
// authentication.
func TestSlowClientsAreDisconnected(t *testing.T) {
	t.Parallel()
	const read = 300 * time.Millisecond
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	quick := func(c *Config) { c.Limits.ReadTimeout, c.Limits.IdleTimeout, c.Limits.UploadSlack = read, 2*read, read }
	open := start(t, w, quick)
	closed, _ := startWithAuth(t, quick)
	post := "POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\n"
	// The subtests mostly wait, so they all start together instead of queueing for -parallel.
	var subtests sync.WaitGroup
	defer subtests.Wait()
	for port, address := range map[string]string{
		"public": open.public, "trusted": open.trusted, "peer": open.peer, "public with keys": closed.public, "peer with a secret": closed.peer,
	} {
		// The server's writes block once the socket buffers are full. Large responses fill them with far less CPU time, but the
		// peer port sets its write deadline only for responses that fit in net/http's buffer.
		unread := "GET /console.css HTTP/1.1\r\nHost: x\r\n\r\n"
		if testbin.All() || strings.HasPrefix(port, "peer") {
			unread = "GET /health HTTP/1.1\r\nHost: x\r\n\r\n"
		}
		for name, row := range map[string]struct{ at, slowly string }{
			"silence":          {"", ""},
			"a head":           {"", post + "X-Slow: " + strings.Repeat("a", 1000)},
			"a body":           {post + "Content-Length: 1000\r\n\r\n", strings.Repeat(" ", 1000)},
			"chunks":           {post + "Transfer-Encoding: chunked\r\n\r\n", strings.Repeat("1\r\n \r\n", 200)},
			"handshake":        {"", "\x00SMP\x01\x0f\xff" + strings.Repeat(" ", 1000)},
			"unread responses": {strings.Repeat(unread, 100_000), strings.Repeat(" ", 2000)},
		} {
			test := func(t *testing.T) {
				conn, err := net.Dial("tcp", address)
				if err != nil {
					t.Fatal(err)
				}
				defer conn.Close()
				started := time.Now()
				_ = conn.SetDeadline(started.Add(2 * time.Minute)) // filling the buffers with responses takes a while
				_, err = io.WriteString(conn, row.at)
				for i := 0; i < len(row.slowly) && err == nil; i++ {
					time.Sleep(10 * time.Millisecond)
					_, err = io.WriteString(conn, row.slowly[i:i+1])
				}
				isOpen := err == nil
				if name != "unread responses" {
					_, err = io.Copy(io.Discard, conn)
					isOpen = errors.Is(err, os.ErrDeadlineExceeded)
				}
				if isOpen || errors.Is(err, os.ErrDeadlineExceeded) {
					t.Errorf("the connection is still open after %v", time.Since(started))
				}
			}
			subtests.Go(func() { t.Run(port+", "+name, test) })
		}
	}
}
