package router

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// These tests measure the cost of the request path. Their clients and peers use raw bytes and don't allocate, so only
// the router's allocations are counted.

// rawClient is a keep-alive connection that doesn't allocate.
type rawClient struct {
	net.Conn
	buffer [4096]byte
}

func dialRaw(tb testing.TB, address string) *rawClient {
	tb.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = c.Close() })
	return &rawClient{Conn: c}
}

// roundTrip sends a request and returns the response, which is valid until the next call.
func (w *rawClient) roundTrip(request []byte) ([]byte, error) {
	if _, err := w.Write(request); err != nil {
		return nil, err
	}
	return w.readMessage()
}

var lengthHeader = []byte("Content-Length: ")

// readMessage reads one HTTP message, which must fit in the buffer.
func (w *rawClient) readMessage() ([]byte, error) {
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

// messageEnd returns the length of the HTTP message that starts in b, or 0 if its header is incomplete.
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

// statusBody is an owner's response to GET /status.
const statusBody = `{"cliente_id":51,"connected":true,"state":"READY","status":"READY","reconnection_attempts":0,` +
	`"max_reconnection_attempts":3,"can_send_messages":true,"needs_qr":false,"is_recoverable":false,` +
	`"recommended_action":"Session operational - can send messages","qr_code_base64":null}`

// constantPeer starts a peer that sends the same response to every frame.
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
				if request, err := (&rawClient{Conn: c}).readMessage(); err == nil && bytes.HasPrefix(request, []byte("GET /calls ")) {
					constantStream(c)
				}
			}()
		}
	}()
	return l.Addr().String()
}

// constantStream responds to frames, in the format of package peer.
func constantStream(c net.Conn) {
	if _, err := c.Write([]byte("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")); err != nil {
		return
	}
	resp := append(make([]byte, 8), 0, 200, 3)
	for _, h := range [][2]string{{"Content-Type", "application/json; charset=utf-8"}, {"X-Session-Owner", "n2"}, {"X-Session-Epoch", "1.7"}} {
		resp = append(append(resp, byte(len(h[0]))), h[0]...)
		resp = append(append(resp, 0, byte(len(h[1]))), h[1]...)
	}
	resp = append(resp, statusBody...)
	binary.BigEndian.PutUint32(resp, uint32(len(resp)-8))
	in, out := bufio.NewReader(c), bufio.NewWriter(c)
	for {
		head, err := in.Peek(8)
		if err != nil {
			return
		}
		copy(resp[4:], head[4:])
		if _, err := in.Discard(8 + int(binary.BigEndian.Uint32(head))); err != nil {
			return
		}
		_, _ = out.Write(resp) // an error also fails Flush
		if in.Buffered() > 0 {
			continue
		}
		if out.Flush() != nil {
			return
		}
	}
}

// hotRequests are the most frequent requests, as they arrive through a load balancer.
var hotRequests = map[string][]byte{
	"status": []byte("GET /status HTTP/1.1\r\nHost: 127.0.0.1:3001\r\nUser-Agent: hub/1.0\r\nAccept: */*\r\nX-Cliente-Id: " +
		"51\r\nX-Forwarded-For: 10.0.0.1\r\n\r\n"),
	"send": []byte("POST /send HTTP/1.1\r\nHost: 127.0.0.1:3001\r\nUser-Agent: hub/1.0\r\nAccept: */*\r\nContent-Type: " +
		"application/json\r\nContent-Length: " +
		strconv.Itoa(len(body)) + "\r\nIdempotency-Key: order-7\r\nX-Cliente-Id: 51\r\nX-Forwarded-For: 10.0.0.1\r\n\r\n" + body),
}

// startForwarder starts a router that forwards account 51 to a constantPeer.
func startForwarder(tb testing.TB) *testNode {
	address := constantPeer(tb)
	r := start(tb, ownedBy(address), nil)
	if _, err := dialRaw(tb, r.public).roundTrip(hotRequests["status"]); err != nil {
		tb.Fatal(err)
	}
	testwait.Eventually(tb, "a stream to the peer", func() bool { return r.peerClient.HasStream(address) })
	return r
}

// startLocal starts a router that serves account 51 itself.
func startLocal(tb testing.TB) *testNode {
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true, Epoch: ownership.Token{Generation: 1, Revision: 7}, Placement: "n1",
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
	out, err := testbin.Go("test", "-vet=off", "-v", "-run", "^("+strings.Join(names, "|")+")$", ".").CombinedOutput()
	for _, name := range names {
		if err != nil || !bytes.Contains(out, []byte("--- PASS: "+name+" ")) {
			t.Fatalf("%s did not pass: %v\n%s", name, err, out)
		}
	}
}

// Allocations cause garbage collection, which dominates the p99 latency.
func TestForwardingAllocatesLittle(t *testing.T) {
	skipUnderRace(t)
	r := startForwarder(t)
	for name, request := range hotRequests {
		w := dialRaw(t, r.public)
		n := testing.AllocsPerRun(2000, func() {
			if resp, err := w.roundTrip(request); err != nil || !bytes.HasSuffix(resp, []byte(statusBody)) {
				t.Fatal(err, string(resp))
			}
		})
		if n > 5 {
			t.Errorf("%s: %v allocations, want 5 at most", name, n)
		}
	}
}

func BenchmarkForward(b *testing.B) {
	for _, name := range []string{"status", "send"} {
		b.Run(name, func(b *testing.B) { benchmarkHot(b, startForwarder(b), hotRequests[name]) })
	}
}

func BenchmarkStatus(b *testing.B) { benchmarkHot(b, startLocal(b), hotRequests["status"]) }

// BenchmarkText compares sending a text in the native format and in the Cloud API's.
func BenchmarkText(b *testing.B) {
	cloud := `{"messaging_product":"whatsapp","recipient_type":"individual","to":"5491100000001","type":"text",` +
		`"text":{"preview_url":false,"body":"hola"}}`
	for path, body := range map[string]string{"/send": `{"to":"5491100000001","message":"hola"}`, "/v22.0/51/messages": cloud} {
		b.Run(path, func(b *testing.B) {
			benchmarkHot(b, startLocal(b), fmt.Appendf(nil, "POST %s HTTP/1.1\r\nHost: 127.0.0.1:3001\r\nX-Cliente-Id: 51\r\n"+
				"Content-Length: %d\r\n\r\n%s", path, len(body), body))
		})
	}
}

// benchmarkHot uses many concurrent clients, because a peer stream gets cheaper per request as their number grows.
func benchmarkHot(b *testing.B, r *testNode, request []byte) {
	b.ReportAllocs()
	b.SetParallelism(16)
	b.RunParallel(func(pb *testing.PB) {
		w := dialRaw(b, r.public)
		for pb.Next() {
			if _, err := w.roundTrip(request); err != nil {
				b.Error(err)
				return
			}
		}
	})
}

// BenchmarkServeInMemory measures an owner's response without system calls, so that its instructions can be counted.
func BenchmarkServeInMemory(b *testing.B) {
	r := startLocal(b)
	b.ReportAllocs()
	b.ResetTimer()
	if err := r.Router.edge.ServeConn(&replayConn{request: hotRequests["status"], left: b.N}); err != nil {
		b.Fatal(err)
	}
}
