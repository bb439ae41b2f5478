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

// What a caller is told before the handler answers arrives on a kept connection too, long after the answer before.
func TestKeptConnectionHearsWhatPrecedesAnswers(t *testing.T) {
	t.Parallel()
	const read = time.Second
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, func(c *Config) { c.Limits.Read, c.Limits.Idle = read, time.Minute })
	for name, row := range map[string]struct{ request, want string }{
		"asking first": {"POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n",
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
			answer, err := http.ReadResponse(in, nil)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := io.Copy(io.Discard, answer.Body); err != nil {
				t.Fatal(err)
			}
			time.Sleep(2 * read) // the time for writing that answer is over
			if _, err := io.WriteString(conn, row.request); err != nil {
				t.Fatal(err)
			}
			if line, err := in.ReadString('\n'); !strings.HasPrefix(line, row.want) {
				t.Errorf("%q (%v), want %s", line, err, row.want)
			}
		})
	}
}
