package router

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
)

// Responses that precede the handler, such as 100 Continue, also work on a connection that has been idle past its last
// write deadline.
func TestEarlyResponsesOnAnIdleConnection(t *testing.T) {
	const read = time.Second
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}

	// fasthttp starts a permanent goroutine with its first response, which must happen outside of a bubble.
	fetch(t, "GET", "http://"+start(t, w, nil).public+"/livez", "")

	for name, row := range map[string]struct{ request, want string }{
		"Expect": {"POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n",
			"HTTP/1.1 100"},
		"malformed": {"GET\r\n\r\n", "HTTP/1.1 400"},
	} {
		test := func(t *testing.T) {
			r := newRouter(t, w, func(c *Config) { c.Limits.ReadTimeout = read })
			defer func() { _ = r.Shutdown(t.Context()) }()

			conn, server := net.Pipe()
			var serving sync.WaitGroup
			serving.Go(func() { _ = r.edge.ServeConn(server) })
			defer serving.Wait()
			defer conn.Close()

			in := bufio.NewReader(conn)
			if _, err := io.WriteString(conn, "GET /livez HTTP/1.1\r\nHost: x\r\n\r\n"); err != nil {
				t.Fatal(err)
			}
			resp, err := http.ReadResponse(in, nil)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := io.Copy(io.Discard, resp.Body); err != nil {
				t.Fatal(err)
			}
			time.Sleep(2 * read) // let the first response's write deadline pass
			if _, err := io.WriteString(conn, row.request); err != nil {
				t.Fatal(err)
			}
			if line, err := in.ReadString('\n'); !strings.HasPrefix(line, row.want) {
				t.Errorf("got %q (%v), want %s", line, err, row.want)
			}
		}
		t.Run(name, func(t *testing.T) { bubble.Test(t, test) })
	}
}
