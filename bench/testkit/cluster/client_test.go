package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
	"session-manager/node/lib/testwait"
)

// fakeServer starts a server that uses the handlers in order, and repeats the last one. It returns the URL and a
// request counter.
func fakeServer(t *testing.T, handlers ...func(http.ResponseWriter, *http.Request)) (string, *atomic.Int32) {
	t.Helper()
	var n atomic.Int32
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		handlers[min(int(n.Add(1)), len(handlers))-1](w, r)
	}))
	t.Cleanup(s.Close)
	return s.URL, &n
}

func respond(status int, body string) func(http.ResponseWriter, *http.Request) {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("X-Session-Owner", "node2")
		w.Header().Set("X-Session-Epoch", "1-7")
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}

func TestClientDecodesEveryErrorFormat(t *testing.T) {
	for _, tt := range []struct {
		status             int
		body               string
		code, state, shown string
	}{
		{400, `{"error":true,"code":"MISSING_HEADER","message":"Header X-Cliente-Id es requerido"}`, "MISSING_HEADER", "",
			"GET /qr-code: 400 MISSING_HEADER Header X-Cliente-Id es requerido"},
		{409, `{"ok":false,"error":"QR_NOT_REQUIRED","message":"no","current_state":"READY"}`, "QR_NOT_REQUIRED", "READY",
			"GET /qr-code: 409 QR_NOT_REQUIRED READY no"},
		{409, `{"error":"QR not available","state":"READY","can_send_messages":false}`, "QR not available", "READY",
			"GET /qr-code: 409 QR not available READY"},
		{502, `<html>bad gateway</html>`, "", "", "GET /qr-code: 502 <html>bad gateway</html>"},
	} {
		url, _ := fakeServer(t, respond(tt.status, tt.body))
		_, err := cluster.NewClient(url).QRCode(withTimeout(t, testwait.Timeout), 51)
		var apiErr *cluster.APIError
		if !errors.As(err, &apiErr) || apiErr.Status != tt.status || apiErr.Code != tt.code || apiErr.State != tt.state ||
			err.Error() != tt.shown {
			t.Errorf("%s: got %v", tt.body, err)
		}
	}
}

func TestStatusNamesTheOwner(t *testing.T) {
	url, _ := fakeServer(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Cliente-Id") != "51" || r.URL.Path != "/status" {
			respond(400, "{}")(w, r)
			return
		}
		respond(200, `{"cliente_id":51,"state":"READY","can_send_messages":true,"needs_qr":false,"reconnection_attempts":0}`)(w, r)
	})
	s, err := cluster.NewClient(url).Status(withTimeout(t, testwait.Timeout), 51)
	if err != nil || s.State != "READY" || s.Owner != "node2" || s.Epoch != "1-7" || !s.CanSend || s.Cliente != 51 {
		t.Fatalf("%+v, %v", s, err)
	}
}

func TestClientSkipsNodeThatIsDown(t *testing.T) {
	port, err := ports.Reserve(ports.Loopback) // so that no other process listens there
	if err != nil {
		t.Fatal(err)
	}
	defer port.Close()
	down := "http://" + port.Address()
	up, n := fakeServer(t, respond(200, `{"owner":null,"epoch":null,"placement":"node1","vouched_by":null}`))
	client := cluster.NewClient(down, up)
	for range 4 {
		if o, err := client.Owner(withTimeout(t, testwait.Timeout), 51); err != nil || o.Owner != "" || o.Placement != "node1" {
			t.Fatalf("%+v, %v", o, err)
		}
	}
	if n.Load() != 4 {
		t.Fatalf("got %d requests, want 4", n.Load())
	}
	_, err = cluster.NewClient(down).ClusterInfo(withTimeout(t, testwait.Timeout))
	if !cluster.NotExecuted(err) {
		t.Fatalf("NotExecuted(%v) = false, want true for a refused connection", err)
	}
}

func TestWaitReadyReportsLastState(t *testing.T) {
	ctx, end := context.WithCancelCause(withTimeout(t, testwait.Timeout))
	reconnecting := respond(200, `{"state":"RECONNECTING"}`)
	url, _ := fakeServer(t, respond(503, `{"error":true,"code":"OWNER_UNAVAILABLE","message":"x"}`), reconnecting,
		func(w http.ResponseWriter, r *http.Request) { // the previous poll has seen the state
			end(errors.New("waited long enough"))
			<-r.Context().Done()
		})
	_, err := cluster.NewClient(url).WaitReady(ctx, 51)
	if err == nil || !strings.Contains(err.Error(), "account 51 READY: waited long enough; last seen: RECONNECTING at node2") {
		t.Fatalf("got %v", err)
	}
}

func TestWaitFailoverRejectsQRCodeAndFormerOwner(t *testing.T) {
	url, _ := fakeServer(t, respond(200, `{"state":"RECONNECTING"}`), respond(200, `{"state":"QR_REQUIRED","needs_qr":true}`))
	if _, err := cluster.NewClient(url).WaitFailover(withTimeout(t, testwait.Timeout), 51, "node1"); !errors.Is(err, cluster.ErrNeededQR) {
		t.Fatalf("got %v", err)
	}
	url, _ = fakeServer(t, respond(200, `{"state":"READY"}`))
	if _, err := cluster.NewClient(url).WaitFailover(withTimeout(t, 200*time.Millisecond), 51, "node2"); err == nil {
		t.Fatal("WaitFailover accepted READY at the former owner")
	}
}

func TestSendUntilRetriesWithSameKey(t *testing.T) {
	var keys []string
	recordKey := func(handler func(http.ResponseWriter, *http.Request)) func(http.ResponseWriter, *http.Request) {
		return func(w http.ResponseWriter, r *http.Request) {
			keys = append(keys, r.Header.Get("Idempotency-Key"))
			handler(w, r)
		}
	}
	url, _ := fakeServer(t, recordKey(respond(503, "{}")), recordKey(respond(409, `{"error":true,"code":"SESSION_NOT_READY"}`)),
		recordKey(respond(200, `{"ok":true,"message_id":"ID"}`)))
	sent, tries, err := cluster.NewClient(url).SendUntil(withTimeout(t, testwait.Timeout), 51, cluster.Message{To: "1", Text: "x", Key: "k"})
	if err != nil || tries != 3 || sent.MessageID != "ID" || fmt.Sprint(keys) != "[k k k]" {
		t.Fatalf("%+v after %d tries, keys %v, %v", sent, tries, keys, err)
	}
	url, n := fakeServer(t, respond(422, `{"error":true,"code":"KEY_REUSED"}`))
	if _, _, err := cluster.NewClient(url).SendUntil(withTimeout(t, testwait.Timeout), 51, cluster.Message{Key: "k"}); err == nil ||
		n.Load() != 1 {
		t.Fatalf("a permanent error was tried %d times, want 1: %v", n.Load(), err)
	}
	if _, _, err := cluster.NewClient(url).SendUntil(context.Background(), 51, cluster.Message{}); err == nil {
		t.Fatal("SendUntil accepted a message without a key")
	}
}
