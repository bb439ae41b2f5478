package router

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net/http"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// recordingDirectory has a session for every account, and records which ones are requested.
type recordingDirectory struct {
	*fixture
	list []ownership.Cliente
}

func (a *recordingDirectory) Locate(ownership.Cliente) account.OwnerLocation {
	return account.OwnerLocation{Owner: "n1", Mine: true}
}

func (a *recordingDirectory) Running(c ownership.Cliente) (account.Session, ownership.Token, bool) {
	a.list = append(a.list, c)
	return a.session, ownership.Token{}, true
}

func (a *recordingDirectory) Session(
	_ context.Context, c ownership.Cliente, _ ownership.Priority,
) (account.Session, ownership.Token, error) {
	a.list = append(a.list, c)
	return a.session, ownership.Token{}, nil
}

// singleConn is an in-memory connection that delivers its input once and records the response.
type singleConn struct {
	replayConn
	written bytes.Buffer
}

func (c *singleConn) Read(b []byte) (int, error) {
	if len(c.request) == 0 {
		return 0, io.EOF
	}
	n := copy(b, c.request)
	c.request = c.request[n:]
	return n, nil
}

func (c *singleConn) Write(b []byte) (int, error) { return c.written.Write(b) }

// No request reaches an account that its key doesn't allow, and none causes a panic. `go test` runs the seeds.
func FuzzRequest(f *testing.F) {
	for _, seed := range []struct{ line, headers string }{
		{"GET /status HTTP/1.1", "X-Cliente-Id: 52"},
		{"GET /status HTTP/1.1", "X-Cliente-Id: 52\r\nX-Cliente-Id: 51"},
		{"GET /status HTTP/1.1", "x-cliente-id: 51\r\nX-Cliente-Id: 52\r\nCookie: a=b"},
		{"GET /status/ HTTP/1.0", "X-Cliente-Id: 051"},
		{"GET http://x/api/whatsapp/51/status HTTP/1.1", "X-Cliente-Id: 52"},
		{"GET /api/whatsapp/52/../51/status HTTP/1.1", ""},
		{"GET /api/session-manager/sessions/sender_%35%31 HTTP/1.1", "X-Api-Key: another"},
		{"POST /send HTTP/1.1", "X-Cliente-Id: 52\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n{\r\n0\r\nX-Cliente-Id: 51"},
		{"POST /send HTTP/1.1", "X-Cliente-Id: 52\r\nContent-Length: 2\r\nContent-Length: 40"},
		{"PUT /drains/n1 HTTP/1.1", "Authorization: Bearer x"},
		{"HEAD /qr-code HTTP/1.1", "X-Cliente-Id: 52\r\nAccept: text/html\r\nX-Request-Id: \x00"},
	} {
		f.Add(seed.line, seed.headers)
	}
	set, _, key := withKeys(f)
	w := &recordingDirectory{fixture: newFixture()}
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	r := start(f, w.fixture, func(c *Config) { c.Keys = set })
	r.Open(w)
	f.Fuzz(func(t *testing.T, line, headers string) {
		w.list = nil
		c := &singleConn{}
		c.request = []byte(line + "\r\nHost: x\r\nX-API-Key: " + key + "\r\n" + headers + "\r\n\r\n")
		_ = r.Router.edge.ServeConn(c) // the error only describes how the connection ended
		for _, c := range w.list {
			if c != 52 {
				t.Errorf("%q %q reaches %s", line, headers, c)
			}
		}
		if c.written.Len() == 0 {
			return
		}
		resp, err := http.ReadResponse(bufio.NewReader(&c.written), nil)
		if err != nil {
			t.Fatalf("%q %q: invalid HTTP response: %v", line, headers, err)
		}
		if resp.StatusCode == http.StatusInternalServerError && !strings.HasPrefix(line, "POST") {
			t.Errorf("%q %q panics", line, headers)
		}
	})
}
