package router

import (
	"encoding/binary"
	"io"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
)

// elsewhere is a world whose cliente 51 is at another node's peer address.
func elsewhere(address string) *world {
	w := newWorld()
	w.at[51] = account.OwnerLocation{Owner: "n2", Address: address, Placement: "n2", PlacementAddress: address}
	return w
}

// owner is a router that owns cliente 51.
func owner(t *testing.T, change func(*Config)) *running {
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.at[51] = account.OwnerLocation{Owner: "n2", Mine: true}
	return start(t, w, func(c *Config) {
		c.Node = "n2"
		if change != nil {
			change(c)
		}
	})
}

const body = `{"to":"5491100000002","message":"hola"}`

func TestForwardToTheOwner(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	one := start(t, elsewhere(two.peer), nil)
	got := ask(t, "POST", "http://"+one.public+"/send", body, cliente, "Idempotency-Key: mine", "X-Session-Owner: forged")
	if got.code != 200 || got.body != `{"ok":true,"message_id":"3EB0ID"}` {
		t.Errorf("%d %s", got.code, got.body)
	}
	if got.header.Get("X-Session-Owner") != "n2" || got.header.Get("X-Session-Epoch") != "1.7" {
		t.Errorf("headers %v", got.header)
	}
	if m := two.world.session.(*fakeSession).messages(); len(m) != 1 || m[0].Key != "mine" || m[0].Text != "hola" {
		t.Errorf("%+v", m)
	}
}

// What WhatsApp refuses is an answer, by whichever way it comes, and not another node's refusal of this one.
func TestFaultA11RefusalsComeThroughAnyNode(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	session := two.world.session.(*fakeSession)
	one := start(t, elsewhere(two.peer), nil)
	codes := map[error]int{account.ErrNotInGroup: 403, &account.Refusal{Code: 463}: 403, &account.Refusal{Code: 429}: 429,
		&account.Refusal{Code: 479}: 422, account.ErrNotOnWhatsApp: 404}
	for _, way := range []string{"at first", "again"} {
		for err, code := range codes {
			session.mu.Lock()
			session.sendErr, session.sent = err, nil
			session.mu.Unlock()
			got := ask(t, "POST", "http://"+one.public+"/send", body, cliente)
			if got.code != code || len(session.messages()) != 1 {
				t.Errorf("%s: %v: %d %s, tried %d times", way, err, got.code, got.body, len(session.messages()))
			}
		}
		testwait.Eventually(t, "a stream", func() bool { return one.toNodes.Streams(two.peer) })
	}
}

func TestNotTheOwnerDoesNothing(t *testing.T) {
	t.Parallel()
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.at[51] = account.OwnerLocation{Owner: "n3", Address: reservedAddress(t)}
	two := start(t, w, nil)
	got := ask(t, "POST", "http://"+two.peer+"/send", body, cliente)
	if got.code != 421 || got.header.Get("X-Session-Owner") != "n3" {
		t.Errorf("%d %s, owner %q", got.code, got.body, got.header.Get("X-Session-Owner"))
	}
	if w.asked != 0 {
		t.Error("a session was asked for")
	}
}

// stub is a peer that treats its n-th connection as told, the last instruction for ever. Each carries one call, whose frame has come.
func stub(t *testing.T, treat ...func(net.Conn)) (address string, count *atomic.Int64) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	count = new(atomic.Int64)
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			n := int(count.Add(1))
			go func() {
				defer c.Close()
				first := make([]byte, 4096)
				if _, err := c.Read(first); err == nil && first[0] == 'G' { // not an introduction
					_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
					_, _ = c.Read(make([]byte, 4096))
				}
				treat[min(n, len(treat))-1](c)
			}()
		}
	}()
	return l.Addr().String(), count
}

// respond answers the first call of a stream with a status and headers, as HTTP has them.
func respond(text string) func(net.Conn) {
	return func(c net.Conn) { _, _ = c.Write(answerFrame(1, text)) }
}

// answerFrame returns the frame that answers the call with that number.
func answerFrame(number uint32, text string) []byte {
	status, headers, _ := strings.Cut(text, "\r\n")
	code, err := strconv.Atoi(status[:3])
	if err != nil {
		panic(err)
	}
	answer := append(binary.BigEndian.AppendUint32(make([]byte, 4), number), byte(code>>8), byte(code), 0)
	for line := range strings.SplitSeq(headers, "\r\n") {
		if name, value, ok := strings.Cut(line, ": "); ok {
			answer[10]++
			answer = append(append(answer, byte(len(name))), name...)
			answer = append(append(answer, 0, byte(len(value))), value...)
		}
	}
	answer = append(answer, "{}"...)
	binary.BigEndian.PutUint32(answer, uint32(len(answer)-8))
	return answer
}

func hangUp(net.Conn) {}

func silence(c net.Conn) {
	buf := make([]byte, 1)
	for {
		if _, err := c.Read(buf); err != nil {
			return
		}
	}
}

// The retry table, row by row.
func TestRetryTable(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		name    string
		treat   []func(net.Conn)
		method  string
		path    string
		code    int
		tries   int64 // at least
		exactly bool
	}{
		{name: "421 then served", treat: []func(net.Conn){respond("421 Misdirected"), respond("200 OK")}, path: "/status", code: 200, tries: 2},
		{name: "421 then served, POST", treat: []func(net.Conn){respond("421 Misdirected"), respond("200 OK")}, method: "POST", path: "/send",
			code: 200, tries: 2},
		{name: "503 not started", treat: []func(net.Conn){respond("503 Busy\r\nX-Session-Not-Started: 1"), respond("200 OK")}, method: "POST",
			path: "/send", code: 200, tries: 2},
		{name: "503 of the contract", treat: []func(net.Conn){respond("503 Busy")}, method: "POST", path: "/send", code: 503, tries: 1,
			exactly: true},
		{name: "lost after bytes, GET", treat: []func(net.Conn){hangUp, respond("200 OK")}, path: "/status", code: 200, tries: 2},
		{name: "lost after bytes, POST with a key", treat: []func(net.Conn){hangUp, respond("200 OK")}, method: "POST", path: "/send", code: 200,
			tries: 2},
		{name: "lost after bytes, then too early", treat: []func(net.Conn){hangUp, respond("429 Too Many Requests")}, method: "POST",
			path: "/send", code: 504, tries: 2},
		{name: "lost after bytes, a pairing's step", treat: []func(net.Conn){hangUp}, method: "POST", path: "/passkey/confirm", code: 504,
			tries: 1, exactly: true},
		{name: "always 421", treat: []func(net.Conn){respond("421 Misdirected")}, path: "/status", code: 503, tries: 2},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			address, count := stub(t, row.treat...)
			r := start(t, elsewhere(address), func(c *Config) {
				if c.Limits.Answer = 20 * time.Second; row.code == 503 && !row.exactly {
					c.Limits.Answer = 3 * time.Second // it is tried until the end
				}
			})
			method, text := row.method, body
			if method == "" {
				method, text = "GET", ""
			}
			got := ask(t, method, "http://"+r.public+row.path, text, cliente)
			if got.code != row.code {
				t.Errorf("%d %s, want %d", got.code, got.body, row.code)
			}
			if n := count.Load(); n < row.tries || row.exactly && n != row.tries {
				t.Errorf("%d tries, want %d", n, row.tries)
			}
		})
	}
}

func TestTimeoutIsNeverTriedAgain(t *testing.T) {
	t.Parallel()
	address, count := stub(t, silence)
	r := start(t, elsewhere(address), func(c *Config) { c.Limits.Answer = 3 * time.Second })
	got := ask(t, "POST", "http://"+r.public+"/send", body, cliente)
	if got.code != 504 || !strings.Contains(got.body, "OUTCOME_UNKNOWN") {
		t.Errorf("%d %s", got.code, got.body)
	}
	if count.Load() != 1 {
		t.Errorf("%d tries", count.Load())
	}
}
