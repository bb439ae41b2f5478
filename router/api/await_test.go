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

// scripted is a session that a test moves from one snapshot to the next.
type scripted struct {
	mu      sync.Mutex // guards what follows
	now     account.Snapshot
	changed chan struct{}
	renew   func(s *scripted)
}

func newScripted(now account.Snapshot) *scripted {
	return &scripted{now: now, changed: make(chan struct{})}
}

func (s *scripted) Snapshot() account.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now
}

func (s *scripted) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

func (s *scripted) to(now account.Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = now
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *scripted) Do(_ context.Context, command account.Command) error {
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
func (s *scripted) Wake()                   {}
func (s *scripted) Answered(string)         {}
func (s *scripted) Written(context.Context) {}

// served is an answer of a route, and how long it took.
type served struct {
	status int
	body   string
	again  string // why nothing was done
	took   time.Duration
}

func serve(route string, s account.Session) served {
	return serveFor(context.Background(), route, "", s)
}

func serveFor(ctx context.Context, route, body string, s account.Session) served {
	h := &Handler{MaxReconnections: 3, ReadyWait: 15 * time.Second, QRWait: 4 * time.Second}
	q := &call.Call{Action: &call.Action{Is: call.Contract}, Cliente: 51, Body: []byte(body)}
	begun := time.Now()
	a := map[string]Owner{
		"status": Show(h.Status), "qr-code": ShowQR(h.QRCode), "qr": ShowQR(h.QR), "hub-session": Show(h.HubSession),
		"front-status": Show(h.FrontStatus), "hub-qr": h.HubQR, "send": h.Send,
	}[route](ctx, q, s)
	return served{a.Status, string(a.Body), a.NotStarted, time.Since(begun)}
}

var reads = []string{"status", "qr-code", "qr", "hub-session", "front-status"}

// No read tells a state that is a guess: it waits for what is known, and for READY where that is near.
func TestFaultA2ReadsWait(t *testing.T) {
	for _, route := range reads {
		bubble.Test(t, func(t *testing.T) {
			s := newScripted(account.Snapshot{State: account.Initializing, Pending: true, Since: time.Now()})
			go func() {
				time.Sleep(time.Second)
				s.to(account.Snapshot{State: account.Reconnecting, Since: time.Now(), Phone: "+549"})
				time.Sleep(30 * time.Millisecond)
				s.to(account.Snapshot{State: account.Ready, Phone: "+549"})
			}()
			got := serve(route, s)
			want := serve(route, newScripted(account.Snapshot{State: account.Ready, Phone: "+549"}))
			if got.again != "" || got.body != want.body || got.status != want.status {
				t.Errorf("%s: %d %s, %v\nwant %d %s", route, got.status, got.body, got.again, want.status, want.body)
			}
		})
	}
}

// A state that nobody knows in time is not told, and one that does not come to READY is told in time.
func TestFaultA2ReadsEnd(t *testing.T) {
	for _, route := range reads {
		bubble.Test(t, func(t *testing.T) {
			if got := serve(route, newScripted(account.Snapshot{State: account.Initializing, Pending: true,
				Since: time.Now()})); got.again != isPending || got.took != readWait {
				t.Errorf("%s, unknown: %+v", route, got)
			}
			if got := serve(route, newScripted(account.Snapshot{State: account.Reconnecting, Since: time.Now()})); got.again != "" ||
				got.took != readWait {
				t.Errorf("%s, on its way: %+v", route, got)
			}
			// What has been away for long, needs a QR, or is unpaired, is told at once; but a first code is about to come.
			for _, now := range []account.Snapshot{
				{State: account.DisconnectedRecoverable, Since: time.Now().Add(-fresh)}, {State: account.Initializing, Since: time.Now()},
				{State: account.QRRequired, QR: "code"}, {State: account.DisconnectedBanned}, {State: account.Error},
			} {
				took := time.Duration(0)
				if now.State == account.Initializing && (route == "qr-code" || route == "qr") {
					took = readWait
				}
				if got := serve(route, newScripted(now)); got.again != "" || got.took != took {
					t.Errorf("%s, %s: %+v", route, now.State, got)
				}
			}
		})
	}
}

// A wait ends with its session, so that the request goes on at the successor.
func TestFaultF8WaitEndsWithItsSession(t *testing.T) {
	for route, body := range map[string]string{"status": "", "qr-code": "", "qr": "", "hub-session": "", "front-status": "", "hub-qr": "",
		"send": `{"to":"5491100000001","message":"hola"}`} {
		bubble.Test(t, func(t *testing.T) {
			s := newScripted(account.Snapshot{State: account.Initializing, Pending: true, Since: time.Now()})
			go func() {
				time.Sleep(100 * time.Millisecond)
				s.to(account.Snapshot{State: account.Initializing, Pending: true, Ending: true})
			}()
			if got := serveFor(context.Background(), route, body, s); got.again != hasMoved || got.took > time.Second {
				t.Errorf("%s: %+v", route, got)
			}
		})
	}
}

// Whoever is told that a QR is needed gets one, or "not yet", at the first request for it.
func TestFaultA13FirstRequest(t *testing.T) {
	for _, state := range []account.State{account.DisconnectedLogout, account.AuthFailure} {
		for route, want := range map[string]int{"qr-code": 200, "qr": 200, "hub-qr": 200} {
			bubble.Test(t, func(t *testing.T) {
				s := newScripted(account.Snapshot{State: state, LastError: account.ErrorInfo{Code: "LOGGED_OUT",
					Message: "the phone removed this device"}})
				s.renew = func(s *scripted) {
					s.to(account.Snapshot{State: state, Pending: true})
					s.renew = nil
					go func() {
						time.Sleep(20 * time.Millisecond)
						s.to(account.Snapshot{State: account.Initializing, Since: time.Now()})
						time.Sleep(300 * time.Millisecond)
						s.to(account.Snapshot{State: account.QRRequired, QR: "code", QRExpires: time.Now().Add(time.Minute)})
					}()
				}
				got := serve(route, s)
				time.Sleep(time.Second)
				if got.again != "" || got.status != want {
					t.Errorf("%s in %s: %d %s, %v, want %d", route, state, got.status, got.body, got.again, want)
				}
			})
		}
	}
}

// POST .../qr says at once why no code comes.
func TestFaultA8NoQRAtOnce(t *testing.T) {
	why := account.ErrorInfo{Code: "BANNED", Message: "406: banned"}
	for _, now := range []account.Snapshot{
		{State: account.DisconnectedBanned, LastError: why, Phone: "+549"}, {State: account.Error, LastError: why}, {State: account.AuthFailure,
			LastError: why},
		{State: account.DisconnectedRecoverable, LastError: account.ErrorInfo{Code: account.CodeStoreUnavailable, Message: "406: banned"}},
	} {
		bubble.Test(t, func(t *testing.T) {
			got := serve("hub-qr", newScripted(now))
			code := now.LastError.Code
			if want := `{"error":true,"code":"QR_GENERATION_FAILED","message":"` + code + `: 406: banned"}`; got.status != 500 ||
				got.body != want || got.took != 0 {
				t.Errorf("%s: %d %s after %v", now.State, got.status, got.body, got.took)
			}
		})
	}
	bubble.Test(t, func(t *testing.T) {
		got := serve("hub-session", newScripted(account.Snapshot{State: account.DisconnectedBanned, LastError: why}))
		if want := `"status":"error","qr_status":"none"`; !strings.Contains(got.body, want) ||
			!strings.Contains(got.body, `"last_error_code":"BANNED"`) {
			t.Errorf("hub of a banned account: %s", got.body)
		}
	})
}

// Who asked another node first is answered within what that one leaves, and as here.
func TestFaultD4NoQRYetOverTheHop(t *testing.T) {
	for now, want := range map[account.Snapshot]int{{State: account.Initializing}: 500, {State: account.Initializing, Pending: true}: 0} {
		bubble.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(context.Background(), 3700*time.Millisecond)
			defer cancel()
			got := serveFor(ctx, "hub-qr", "", newScripted(now))
			if got.took != 3700*time.Millisecond || (got.again == isPending) != (want == 0) || want != 0 && got.status != want {
				t.Errorf("%+v: %+v", now, got)
			}
		})
	}
}

// No way to WhatsApp: the reason is told within secondChance, not after the time that a QR may take.
func TestFaultD5ReasonAtOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		got := serve("hub-qr", newScripted(account.Snapshot{State: account.Initializing,
			LastError: account.ErrorInfo{Code: "CONNECT_FAILED", Message: "connection refused"}, Since: time.Now()}))
		if got.status != 500 || !strings.Contains(got.body, "connection refused") || got.took > secondChance {
			t.Errorf("%d %s after %v", got.status, got.body, got.took)
		}
	})
}
