package lifecycle

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
)

const maxReconnections = 3

var (
	paired   = facts{paired: true, opened: true, maxAttempts: maxReconnections}
	unpaired = facts{opened: true, maxAttempts: maxReconnections}
	dropped1 = Lost{CodeDisconnected, errors.New("dropped")}
	errDeaf  = errors.New("WhatsApp did not answer a keep-alive")
)

func (f facts) after(d time.Duration) facts { f.lasted, f.shown = d, !f.paired; return f }

// peakConnections returns the most connections that a session opens within connectionWindow if each one reaches READY
// briefly and then ends with ending. Requests come all the time, and restarts if set.
func peakConnections(t *testing.T, m misses, ending Ending, f facts, requests, restarts bool) int {
	t.Helper()
	var p pace
	var begun []time.Time
	now := time.Unix(1_000_000, 0)
	most := 0
	for range 200 {
		now = now.Add(p.wait(now))
		p.record(now)
		begun = append(begun, now)
		n := 0
		for _, at := range begun {
			if now.Sub(at) < connectionWindow {
				n++
			}
		}
		most = max(most, n)
		v := m.next(ending, f)
		switch {
		case restarts:
			m = misses{}
		case v.resting && requests && !v.orderOnly:
			now = now.Add(v.ignoreFor + v.late.Least)
		case v.resting:
			return most
		default:
			now = now.Add(v.pause.Least + v.late.Least)
		}
		now = now.Add(f.lasted)
	}
	return most
}

// Whatever ends its connections, and whatever callers do, a session stays below 6 logins in 10 s, and leaves one of
// them to the next owner.
func TestFaultB3LoginsArePaced(t *testing.T) {
	endings := map[string]Ending{
		"stream error": Lost{CodeStreamError, errors.New("503")}, "515 again": Lost{CodeStreamError, errors.New("515")},
		"store full": Lost{account.CodeStoreUnavailable, errors.New("disk full")}, "drop": dropped1,
		"replaced": Replaced{}, "contested": Contested{}, "outdated": Outdated{}, "panic": Broken{CodePanic, errors.New("panic")},
		"ban of a second": Banned{time.Second, errors.New("402")},
		"logout":          Refused{account.DisconnectedLogout, CodeLoggedOut, errors.New("401")}, "pairing": Renewed{},
	}
	for name, ending := range endings {
		for _, f := range []facts{paired, paired.after(time.Millisecond), paired.after(time.Second), unpaired, unpaired.after(time.Second)} {
			for _, restarts := range []bool{false, true} {
				if most := peakConnections(t, misses{}, ending, f, true, restarts); most > maxConnections {
					t.Errorf("%s, %+v, restarts %v: %d connections in %v", name, f, restarts, most, connectionWindow)
				}
			}
		}
	}
}

// READY alone resets nothing: pauses grow until a connection has been steady.
func TestFaultB3OnlyASteadyConnectionForgets(t *testing.T) {
	var m misses
	if v := m.next(dropped1, paired.after(time.Hour)); v.pause.Most > firstBackoff {
		t.Errorf("the first drop waits %v", v.pause)
	}
	for range 8 {
		m.next(dropped1, paired.after(steady-time.Second))
	}
	if v := m.next(dropped1, paired.after(steady-time.Second)); v.pause.Least < maxBackoff {
		t.Errorf("a pause of %v after ten drops", v.pause)
	}
	if v := m.next(dropped1, paired.after(steady)); v.pause.Most > firstBackoff {
		t.Errorf("a pause of %v after a steady connection", v.pause)
	}
	refused := Refused{account.AuthFailure, CodeLoginRefused, errors.New("409")}
	for _, ending := range []Ending{Unrefreshed{errDeaf}, Replaced{}, Broken{CodePanic, errors.New("panic")}, refused} {
		var m misses
		m.next(ending, paired)
		before := m
		m.next(ending, paired.after(steady-time.Second))
		if m == before || m == (misses{}) {
			t.Errorf("%T is forgotten after READY", ending)
		}
	}
}

// While the store fails, a session checks the store often and logs in rarely.
func TestFaultB3StoreFailure(t *testing.T) {
	var looks, logins misses
	away := Lost{account.CodeStoreUnavailable, errors.New("away")}
	var look, login verdict
	for range 10 {
		look = looks.next(away, facts{paired: true})
		login = logins.next(away, paired.after(time.Second))
	}
	if look.pause.Most > maxStoreBackoff || login.pause.Least < maxBackoff {
		t.Errorf("pauses %v and %v", look.pause, login.pause)
	}
}

// Connections that drop while a QR code is shown, or that stop answering, don't lead to ERROR. Three in a row without a
// code do.
func TestFaultD7DropsAtTheQR(t *testing.T) {
	var m misses
	for range 20 {
		for ending, f := range map[Lost]facts{
			dropped1: unpaired.after(time.Second), {CodeDeaf, errDeaf}: unpaired.after(time.Second), {CodeLoginTimeout, errDeaf}: unpaired,
		} {
			if v := m.next(ending, f); v.state != account.Initializing || v.resting {
				t.Fatalf("%+v: %+v", ending, v)
			}
		}
	}
	m = misses{}
	for i := range maxReconnections {
		v := m.next(Lost{account.CodeUnreachable, errDeaf}, unpaired)
		if (v.state == account.Error) != (i == maxReconnections-1) {
			t.Errorf("attempt %d: %+v", i+1, v)
		}
	}
}

// WhatsApp's codes, at a login and at a registration.
func TestFaultA7D9Reasons(t *testing.T) {
	const again, lost, banned, failed = account.DisconnectedRecoverable, account.Initializing, account.DisconnectedBanned, account.AuthFailure
	for _, c := range []struct {
		reason           int
		paired, unpaired account.State
		code             string
	}{
		{400, account.Error, failed, CodeLoginRefused}, {401, account.DisconnectedLogout, failed, ""},
		{402, banned, banned, CodeBanned}, {403, banned, banned, CodeBanned},
		{405, again, again, CodeOutdated}, {406, banned, banned, CodeBanned},
		{409, account.Error, failed, CodeLoginRefused}, {411, account.Error, failed, CodeLoginRefused},
		{415, account.Error, failed, CodeLoginRefused}, {418, account.Error, failed, CodeLoginRefused},
		{413, again, lost, CodeLoginRefused}, {429, again, lost, CodeLoginRefused},
		{500, again, lost, CodeLoginRefused}, {501, again, lost, CodeLoginRefused},
	} {
		for f, want := range map[facts]account.State{paired: c.paired, unpaired: c.unpaired} {
			var m misses
			v := m.next(refusal(c.reason, "the reason", f.paired), f)
			if v.state != want || c.code != "" && v.code != c.code {
				t.Errorf("%d, paired %v: %s %s, want %s", c.reason, f.paired, v.state, v.code, want)
			}
			if forGood := c.reason == 403 || c.reason == 406; forGood != v.orderOnly || forGood != (v.restriction.Code == c.reason) {
				t.Errorf("%d, paired %v: %+v", c.reason, f.paired, v)
			}
		}
	}
	for code, want := range map[string]account.State{"402": banned, "403": banned, "406": banned, "503": again, "": again} {
		var m misses
		if v := m.next(streamError(code, true), paired); v.state != want {
			t.Errorf("stream error %q: %s", code, v.state)
		}
	}
}
