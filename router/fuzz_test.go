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

// asked has the sessions of all clientes, and books whose are asked for.
type asked struct {
	*world
	list []ownership.Cliente
}

func (a *asked) Locate(ownership.Cliente) account.OwnerLocation {
	return account.OwnerLocation{Owner: "n1", Mine: true}
}

func (a *asked) Running(c ownership.Cliente) (account.Session, ownership.Token, bool) {
	a.list = append(a.list, c)
	return a.session, ownership.Token{}, true
}

func (a *asked) Session(_ context.Context, c ownership.Cliente) (account.Session, ownership.Token, error) {
	a.list = append(a.list, c)
	return a.session, ownership.Token{}, nil
}

// once is a connection over which some bytes come, and which keeps the answer.
type once struct {
	repeated
	answer bytes.Buffer
}

func (c *once) Read(b []byte) (int, error) {
	if len(c.request) == 0 {
		return 0, io.EOF
	}
	n := copy(b, c.request)
	c.request = c.request[n:]
	return n, nil
}

func (c *once) Write(b []byte) (int, error) { return c.answer.Write(b) }

// Whatever a caller writes, its key opens the sessions that it is for and no others, and nothing panics. `go test` runs
// the seeds.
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
	w := &asked{world: newWorld()}
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	r := start(f, w.world, func(c *Config) { c.Keys = set })
	r.Open(w)
	f.Fuzz(func(t *testing.T, line, headers string) {
		w.list = nil
		c := &once{}
		c.request = []byte(line + "\r\nHost: x\r\nX-API-Key: " + key + "\r\n" + headers + "\r\n\r\n")
		_ = r.Router.edge.ServeConn(c) // its error says how the connection ended
		for _, c := range w.list {
			if c != 52 {
				t.Errorf("%q %q reaches %s", line, headers, c)
			}
		}
		if c.answer.Len() == 0 {
			return
		}
		answer, err := http.ReadResponse(bufio.NewReader(&c.answer), nil)
		if err != nil {
			t.Fatalf("%q %q is answered by no HTTP: %v", line, headers, err)
		}
		if answer.StatusCode == http.StatusInternalServerError && !strings.HasPrefix(line, "POST") {
			t.Errorf("%q %q panics", line, headers)
		}
	})
}
