package router

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// What the request path costs. Callers and peers of these tests speak HTTP as bytes, and
// allocate nothing, so that what is counted is the router's own.

// wire is a caller's connection that stands.
type wire struct {
	net.Conn
	buffer [4096]byte
}

func dialWire(tb testing.TB, address string) *wire {
	tb.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = c.Close() })
	return &wire{Conn: c}
}

// ask makes a request and returns the answer, which is gone at the next one.
func (w *wire) ask(request []byte) ([]byte, error) {
	if _, err := w.Write(request); err != nil {
		return nil, err
	}
	return w.answer()
}

var lengthHeader = []byte("Content-Length: ")

// answer reads one message of at most the buffer's size.
func (w *wire) answer() ([]byte, error) {
	for have := 0; have < len(w.buffer); {
		n, err := w.Read(w.buffer[have:])
		if err != nil {
			return nil, err
		}
		have += n
		if end := messageEnd(w.buffer[:have]); end > 0 && have >= end {
			return w.buffer[:end], nil
		}
	}
	return nil, io.ErrShortBuffer
}

// messageEnd is how long the message is, whose head begins b; 0: not known yet.
func messageEnd(b []byte) int {
	head := bytes.Index(b, []byte("\r\n\r\n"))
	if head < 0 {
		return 0
	}
	length := 0
	if at := bytes.Index(b[:head], lengthHeader); at >= 0 {
		for _, digit := range b[at+len(lengthHeader):] {
			if digit < '0' || digit > '9' {
				break
			}
			length = 10*length + int(digit-'0')
		}
	}
	return head + 4 + length
}

// statusAnswer is as an owner gives it.
const statusAnswer = `{"cliente_id":51,"connected":true,"state":"READY","status":"READY","reconnection_attempts":0,` +
	`"max_reconnection_attempts":3,"can_send_messages":true,"needs_qr":false,"is_recoverable":false,` +
	`"recommended_action":"Session operational - can send messages","qr_code_base64":null}`

// constantPeer gives every request the same answer on a stream.
func constantPeer(tb testing.TB) (address string) {
	tb.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				if request, err := (&wire{Conn: c}).answer(); err == nil && bytes.HasPrefix(request, []byte("GET /calls ")) {
					constantStream(c)
				}
			}()
		}
	}()
	return l.Addr().String()
}

// constantStream answers frames, which package peer describes.
func constantStream(c net.Conn) {
	if _, err := c.Write([]byte("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")); err != nil {
		return
	}
	answer := append(make([]byte, 8), 0, 200, 3)
	for _, h := range [][2]string{{"Content-Type", "application/json; charset=utf-8"}, {"X-Session-Owner", "n2"}, {"X-Session-Epoch", "1.7"}} {
		answer = append(append(answer, byte(len(h[0]))), h[0]...)
		answer = append(append(answer, 0, byte(len(h[1]))), h[1]...)
	}
	answer = append(answer, statusAnswer...)
	binary.BigEndian.PutUint32(answer, uint32(len(answer)-8))
	in, out := bufio.NewReader(c), bufio.NewWriter(c)
	for {
		head, err := in.Peek(8)
		if err != nil {
			return
		}
		copy(answer[4:], head[4:])
		if _, err := in.Discard(8 + int(binary.BigEndian.Uint32(head))); err != nil {
			return
		}
		_, _ = out.Write(answer) // where it fails, so does Flush
		if in.Buffered() > 0 {
			continue
		}
		if out.Flush() != nil {
			return
		}
	}
}

// hotRequests are what is asked for most, as a caller behind a load balancer sends it.
var hotRequests = map[string][]byte{
	"status": []byte("GET /status HTTP/1.1\r\nHost: 127.0.0.1:3001\r\nUser-Agent: hub/1.0\r\nAccept: */*\r\nX-Cliente-Id: " +
		"51\r\nX-Forwarded-For: 10.0.0.1\r\n\r\n"),
	"send": []byte("POST /send HTTP/1.1\r\nHost: 127.0.0.1:3001\r\nUser-Agent: hub/1.0\r\nAccept: */*\r\nContent-Type: " +
		"application/json\r\nContent-Length: " +
		strconv.Itoa(len(body)) + "\r\nIdempotency-Key: order-7\r\nX-Cliente-Id: 51\r\nX-Forwarded-For: 10.0.0.1\r\n\r\n" + body),
}

// forwarding is a router that forwards what is asked of it.
func forwarding(tb testing.TB) *running {
	address := constantPeer(tb)
	r := start(tb, elsewhere(address), nil)
	if _, err := dialWire(tb, r.public).ask(hotRequests["status"]); err != nil {
		tb.Fatal(err)
	}
	testwait.Eventually(tb, "a stream stands", func() bool { return r.toNodes.Streams(address) })
	return r
}

// owning is a router that serves it.
func owning(tb testing.TB) *running {
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true, Epoch: ownership.Token{Generation: 1, Revision: 7}, Placement: "n1",
		PlacementMine: true}
	return start(tb, w, nil)
}

// skipUnderRace skips a test that measures memory, because the race detector allocates. List the test in TestMemoryUseWithoutRaceDetector.
func skipUnderRace(t *testing.T) {
	t.Helper()
	if raceEnabled {
		t.Skip("TestMemoryUseWithoutRaceDetector runs this test")
	}
}

// The tests that measure memory share one build without the race detector.
func TestMemoryUseWithoutRaceDetector(t *testing.T) {
	t.Parallel()
	if !raceEnabled {
		t.Skip("the tests run directly")
	}
	names := []string{"TestForwardingAllocatesLittle", "TestIdleStreamsAreCheap"}
	cmd := exec.Command("go", "test", "-vet=off", "-trimpath", "-v", "-run", "^("+strings.Join(names, "|")+")$", ".")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // like make build, so that the build cache is shared
	out, err := cmd.CombinedOutput()
	for _, name := range names {
		if err != nil || !bytes.Contains(out, []byte("--- PASS: "+name+" ")) {
			t.Fatalf("%s did not pass: %v\n%s", name, err, out)
		}
	}
}

// A forwarded request costs its node few allocations: the collector's work is what makes p99.
func TestForwardingAllocatesLittle(t *testing.T) {
	skipUnderRace(t)
	r := forwarding(t)
	for name, request := range hotRequests {
		w := dialWire(t, r.public)
		n := testing.AllocsPerRun(2000, func() {
			if answer, err := w.ask(request); err != nil || !bytes.HasSuffix(answer, []byte(statusAnswer)) {
				t.Fatal(err, string(answer))
			}
		})
		if n > 5 {
			t.Errorf("%s: %v allocations, want 5 at most", name, n)
		}
	}
}

func BenchmarkForward(b *testing.B) {
	for _, name := range []string{"status", "send"} {
		b.Run(name, func(b *testing.B) { benchmarkHot(b, forwarding(b), hotRequests[name]) })
	}
}

func BenchmarkStatus(b *testing.B) { benchmarkHot(b, owning(b), hotRequests["status"]) }

// A text in the shape of the Cloud API costs little more than one by the product's own.
func BenchmarkText(b *testing.B) {
	cloud := `{"messaging_product":"whatsapp","recipient_type":"individual","to":"5491100000001","type":"text",` +
		`"text":{"preview_url":false,"body":"hola"}}`
	for path, body := range map[string]string{"/send": `{"to":"5491100000001","message":"hola"}`, "/v22.0/51/messages": cloud} {
		b.Run(path, func(b *testing.B) {
			benchmarkHot(b, owning(b), fmt.Appendf(nil, "POST %s HTTP/1.1\r\nHost: 127.0.0.1:3001\r\nX-Cliente-Id: 51\r\n"+
				"Content-Length: %d\r\n\r\n%s", path, len(body), body))
		})
	}
}

// benchmarkHot has several callers at once: a stream is the cheaper the more there are.
func benchmarkHot(b *testing.B, r *running, request []byte) {
	b.ReportAllocs()
	b.SetParallelism(16)
	b.RunParallel(func(pb *testing.PB) {
		w := dialWire(b, r.public)
		for pb.Next() {
			if _, err := w.ask(request); err != nil {
				b.Error(err)
				return
			}
		}
	})
}

// BenchmarkAnswer is what an owner's answer costs without the kernel: its instructions can be counted.
func BenchmarkAnswer(b *testing.B) {
	r := owning(b)
	b.ReportAllocs()
	b.ResetTimer()
	if err := r.Router.edge.ServeConn(&repeated{request: hotRequests["status"], left: b.N}); err != nil {
		b.Fatal(err)
	}
}
