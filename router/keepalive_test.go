package router

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
)

// Responses that precede the handler, such as 100 Continue, also work on a connection that has been idle past its last
// write deadline.
func TestEarlyResponsesOnAnIdleConnection(t *testing.T) {
	t.Parallel()
	const read = time.Second
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, func(c *Config) { c.Limits.ReadTimeout, c.Limits.IdleTimeout = read, time.Minute })
	for name, row := range map[string]struct{ request, want string }{
		"Expect": {"POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n",
			"HTTP/1.1 100"},
		"malformed": {"GET\r\n\r\n", "HTTP/1.1 400"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			conn, err := net.Dial("tcp", r.public)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			_ = conn.SetDeadline(time.Now().Add(testwait.Timeout))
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
		})
	}
}
