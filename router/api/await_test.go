package api

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/router/call"
)

// fakeSession is a session whose snapshots a test sets.
type fakeSession struct {
	mu      sync.Mutex // guards the fields below
	snap    account.Snapshot
	changed chan struct{}
	renew   func(s *fakeSession)
}

func newFakeSession(snap account.Snapshot) *fakeSession {
	return &fakeSession{snap: snap, changed: make(chan struct{})}
}

func (s *fakeSession) Snapshot() account.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.snap
}

func (s *fakeSession) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

func (s *fakeSession) set(snap account.Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.snap = snap
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *fakeSession) Do(_ context.Context, command account.Command) error {
	switch command.(type) {
	case *account.SendMessage:
		return account.ErrNotReady
	case *account.RenewQR:
		if s.renew != nil {
			s.renew(s)
		}
	}
	return nil
}
func (s *fakeSession) Wake()                     {}
func (s *fakeSession) ResponseDelivered(string)  {}
func (s *fakeSession) WaitSaved(context.Context) {}

// result is a route's response and how long it took.
type result struct {
	status     int
	body       string
	notStarted string // the NotStarted reason
	took       time.Duration
}

func serve(route string, s account.Session) result {
	return serveFor(context.Background(), route, "", s)
}

func serveFor(ctx context.Context, route, body string, s account.Session) result {
	h := &Handler{MaxReconnections: 3, ReadyWait: 15 * time.Second, QRWait: 4 * time.Second}
	req := &call.Request{Action: &call.Action{Flags: call.Contract}, Cliente: 51, Body: []byte(body)}
	start := time.Now()
	resp := map[string]Owner{
		"status": Show(h.Status), "qr-code": ShowQR(h.QRCode), "qr": ShowQR(h.QR), "hub-session": Show(h.HubSession),
		"front-status": Show(h.FrontStatus), "hub-qr": h.HubQR, "send": h.Send,
	}[route](ctx, req, s)
	return result{resp.Status, string(resp.Body), resp.NotStarted, time.Since(start)}
}

var reads = []string{"status", "qr-code", "qr", "hub-session", "front-status"}

// Reads never report a provisional state, and wait for READY if it is about to follow.
func TestReadsWaitForReady(t *testing.T) {
	for _, route := range reads {
		bubble.Test(t, func(t *testing.T) {
			s := newFakeSession(account.Snapshot{State: account.Initializing, Pending: true, Since: time.Now()})
			go func() {
				time.Sleep(time.Second)
				s.set(account.Snapshot{State: account.Reconnecting, Since: time.Now(), Phone: "+549"})
				time.Sleep(30 * time.Millisecond)
				s.set(account.Snapshot{State: account.Ready, Phone: "+549"})
			}()
			got := serve(route, s)
			want := serve(route, newFakeSession(account.Snapshot{State: account.Ready, Phone: "+549"}))
			if got.notStarted != "" || got.body != want.body || got.status != want.status {
				t.Errorf("%s: %d %s, %v\nwant %d %s", route, got.status, got.body, got.notStarted, want.status, want.body)
			}
		})
	}
}

// After readWait, an unknown state is retried and a known one is reported.
func TestReadsStopWaitingAfterTimeout(t *testing.T) {
	for _, route := range reads {
		bubble.Test(t, func(t *testing.T) {
			if got := serve(route, newFakeSession(account.Snapshot{State: account.Initializing, Pending: true,
				Since: time.Now()})); got.notStarted != reasonPending || got.took != readWait {
				t.Errorf("%s, unknown: %+v", route, got)
			}
			if got := serve(route, newFakeSession(account.Snapshot{State: account.Reconnecting, Since: time.Now()})); got.notStarted != "" ||
				got.took != readWait {
				t.Errorf("%s, reconnecting: %+v", route, got)
			}
			// A long outage and the unpaired states are reported immediately, except that QR routes wait for the first
			// code.
			for _, snap := range []account.Snapshot{
				{State: account.DisconnectedRecoverable, Since: time.Now().Add(-reconnectGrace)}, {State: account.Initializing, Since: time.Now()},
				{State: account.QRRequired, QR: "code"}, {State: account.DisconnectedBanned}, {State: account.Error},
			} {
				took := time.Duration(0)
				if snap.State == account.Initializing && (route == "qr-code" || route == "qr") {
					took = readWait
				}
				if got := serve(route, newFakeSession(snap)); got.notStarted != "" || got.took != took {
					t.Errorf("%s, %s: %+v", route, snap.State, got)
				}
			}
		})
	}
}

// A wait ends when its session does, so that the request is retried on the next owner.
func TestWaitEndsWhenSessionMoves(t *testing.T) {
	for route, body := range map[string]string{"status": "", "qr-code": "", "qr": "", "hub-session": "", "front-status": "", "hub-qr": "",
		"send": `{"to":"5491100000001","message":"hola"}`} {
		bubble.Test(t, func(t *testing.T) {
			s := newFakeSession(account.Snapshot{State: account.Initializing, Pending: true, Since: time.Now()})
			go func() {
				time.Sleep(100 * time.Millisecond)
				s.set(account.Snapshot{State: account.Initializing, Pending: true, Ending: true})
			}()
			if got := serveFor(context.Background(), route, body, s); got.notStarted != reasonMoved || got.took > time.Second {
				t.Errorf("%s: %+v", route, got)
			}
		})
	}
}

// In a state that needs a QR code, the first request for one starts the pairing and gets the code.
func TestFirstQRRequestStartsPairing(t *testing.T) {
	for _, state := range []account.State{account.DisconnectedLogout, account.AuthFailure} {
		for route, want := range map[string]int{"qr-code": 200, "qr": 200, "hub-qr": 200} {
			bubble.Test(t, func(t *testing.T) {
				s := newFakeSession(account.Snapshot{State: state, LastError: account.ErrorInfo{Code: "LOGGED_OUT",
					Message: "the phone removed this device"}})
				s.renew = func(s *fakeSession) {
					s.set(account.Snapshot{State: state, Pending: true})
					s.renew = nil
					go func() {
						time.Sleep(20 * time.Millisecond)
						s.set(account.Snapshot{State: account.Initializing, Since: time.Now()})
						time.Sleep(300 * time.Millisecond)
						s.set(account.Snapshot{State: account.QRRequired, QR: "code", QRExpires: time.Now().Add(time.Minute)})
					}()
				}
				got := serve(route, s)
				time.Sleep(time.Second)
				if got.notStarted != "" || got.status != want {
					t.Errorf("%s in %s: %d %s, %v, want %d", route, state, got.status, got.body, got.notStarted, want)
				}
			})
		}
	}
}

// POST .../qr fails immediately, with the reason, if no code can be produced.
func TestHubQRFailsImmediatelyWithReason(t *testing.T) {
	cause := account.ErrorInfo{Code: "BANNED", Message: "406: banned"}
	for _, snap := range []account.Snapshot{
		{State: account.DisconnectedBanned, LastError: cause, Phone: "+549"}, {State: account.Error, LastError: cause},
		{State: account.AuthFailure, LastError: cause},
		{State: account.DisconnectedRecoverable, LastError: account.ErrorInfo{Code: account.CodeStoreUnavailable, Message: "406: banned"}},
	} {
		bubble.Test(t, func(t *testing.T) {
			got := serve("hub-qr", newFakeSession(snap))
			code := snap.LastError.Code
			if want := `{"error":true,"code":"QR_GENERATION_FAILED","message":"` + code + `: 406: banned"}`; got.status != 500 ||
				got.body != want || got.took != 0 {
				t.Errorf("%s: %d %s after %v", snap.State, got.status, got.body, got.took)
			}
		})
	}
	bubble.Test(t, func(t *testing.T) {
		got := serve("hub-session", newFakeSession(account.Snapshot{State: account.DisconnectedBanned, LastError: cause}))
		if want := `"status":"error","qr_status":"none"`; !strings.Contains(got.body, want) ||
			!strings.Contains(got.body, `"last_error_code":"BANNED"`) {
			t.Errorf("hub of a banned account: %s", got.body)
		}
	})
}

// A forwarded request has less time than QRWait, and gets the same response when that time ends.
func TestHubQRRespectsForwardedDeadline(t *testing.T) {
	for snap, want := range map[account.Snapshot]int{{State: account.Initializing}: 500, {State: account.Initializing, Pending: true}: 0} {
		bubble.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(context.Background(), 3700*time.Millisecond)
			defer cancel()
			got := serveFor(ctx, "hub-qr", "", newFakeSession(snap))
			if got.took != 3700*time.Millisecond || (got.notStarted == reasonPending) != (want == 0) || want != 0 && got.status != want {
				t.Errorf("%+v: %+v", snap, got)
			}
		})
	}
}

// If WhatsApp is unreachable, the error is returned after qrRetryWait instead of QRWait.
func TestHubQRReportsConnectFailureEarly(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		got := serve("hub-qr", newFakeSession(account.Snapshot{State: account.Initializing,
			LastError: account.ErrorInfo{Code: "CONNECT_FAILED", Message: "connection refused"}, Since: time.Now()}))
		if got.status != 500 || !strings.Contains(got.body, "connection refused") || got.took > qrRetryWait {
			t.Errorf("%d %s after %v", got.status, got.body, got.took)
		}
	})
}
