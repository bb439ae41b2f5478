package lifecycle

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
)

const maxReconnections = 3

var (
	paired        = connInfo{paired: true, opened: true, maxAttempts: maxReconnections}
	unpaired      = connInfo{opened: true, maxAttempts: maxReconnections}
	connLost      = Lost{CodeDisconnected, errors.New("dropped")}
	errNoResponse = errors.New("WhatsApp did not answer a keep-alive")
)

func (f connInfo) after(d time.Duration) connInfo { f.uptime, f.showedQR = d, !f.paired; return f }

// peakConnections returns the maximum number of connections that a session opens within connectionWindow if each one
// reaches READY briefly and then ends with ending. The flags add a constant stream of requests or restarts.
func peakConnections(t *testing.T, m failures, ending Ending, f connInfo, requests, restarts bool) int {
	t.Helper()
	var p pace
	var starts []time.Time
	now := time.Unix(1_000_000, 0)
	peak := 0
	for range 200 {
		now = now.Add(p.wait(now))
		p.record(now)
		starts = append(starts, now)
		n := 0
		for _, at := range starts {
			if now.Sub(at) < connectionWindow {
				n++
			}
		}
		peak = max(peak, n)
		next := m.next(ending, f)
		switch {
		case restarts:
			m = failures{}
		case next.resting && requests && !next.commandOnly:
			now = now.Add(next.ignoreFor + next.connectDelay.Min)
		case next.resting:
			return peak
		default:
			now = now.Add(next.pause.Min + next.connectDelay.Min)
		}
		now = now.Add(f.uptime)
	}
	return peak
}

// Whatever ends its connections, and whatever callers do, a session makes at most 5 logins in 10 s, which leaves a
// sixth for the next owner.
func TestLoginsArePaced(t *testing.T) {
	endings := map[string]Ending{
		"stream error": Lost{CodeStreamError, errors.New("503")}, "515 again": Lost{CodeStreamError, errors.New("515")},
		"store full": Lost{account.CodeStoreUnavailable, errors.New("disk full")}, "drop": connLost,
		"replaced": Replaced{}, "contested": Contested{}, "outdated": Outdated{}, "panic": Broken{CodePanic, errors.New("panic")},
		"ban of a second": Banned{time.Second, errors.New("402")},
		"logout":          Refused{account.DisconnectedLogout, CodeLoggedOut, errors.New("401")}, "pairing": Renewed{},
	}
	for name, ending := range endings {
		for _, f := range []connInfo{paired, paired.after(time.Millisecond), paired.after(time.Second), unpaired, unpaired.after(time.Second)} {
			for _, restarts := range []bool{false, true} {
				if peak := peakConnections(t, failures{}, ending, f, true, restarts); peak > maxConnections {
					t.Errorf("%s, %+v, restarts %v: %d connections in %v", name, f, restarts, peak, connectionWindow)
				}
			}
		}
	}
}

// READY alone resets nothing: pauses grow until a connection has been stable.
func TestOnlyStableConnectionResetsFailures(t *testing.T) {
	var m failures
	if v := m.next(connLost, paired.after(time.Hour)); v.pause.Max > firstBackoff {
		t.Errorf("the first drop waits %v, want at most firstBackoff", v.pause)
	}
	for range 8 {
		m.next(connLost, paired.after(stableAfter-time.Second))
	}
	if v := m.next(connLost, paired.after(stableAfter-time.Second)); v.pause.Min < maxBackoff {
		t.Errorf("got a pause of %v after ten drops, want maxBackoff", v.pause)
	}
	if v := m.next(connLost, paired.after(stableAfter)); v.pause.Max > firstBackoff {
		t.Errorf("got a pause of %v after a stable connection, want at most firstBackoff", v.pause)
	}
	refused := Refused{account.AuthFailure, CodeLoginRefused, errors.New("409")}
	for _, ending := range []Ending{Unrefreshed{errNoResponse}, Replaced{}, Broken{CodePanic, errors.New("panic")}, refused} {
		var m failures
		m.next(ending, paired)
		before := m
		m.next(ending, paired.after(stableAfter-time.Second))
		if m == before || m == (failures{}) {
			t.Errorf("%T is no longer counted after a brief READY", ending)
		}
	}
}

// While the store fails, a session checks the store often and logs in rarely.
func TestStoreFailureIsProbedOftenButLoginsBackOff(t *testing.T) {
	var probes, logins failures
	unavailable := Lost{account.CodeStoreUnavailable, errors.New("away")}
	var probe, login decision
	for range 10 {
		probe = probes.next(unavailable, connInfo{paired: true})
		login = logins.next(unavailable, paired.after(time.Second))
	}
	if probe.pause.Max > maxStoreBackoff || login.pause.Min < maxBackoff {
		t.Errorf("got pauses of %v between store checks and %v between logins", probe.pause, login.pause)
	}
}

// Connections that drop while a QR code is shown, or that stop responding, don't lead to ERROR. Three in a row without
// a code do.
func TestDropsDuringPairingDoNotLeadToError(t *testing.T) {
	var m failures
	for range 20 {
		for ending, f := range map[Lost]connInfo{
			connLost: unpaired.after(time.Second), {CodeUnresponsive, errNoResponse}: unpaired.after(time.Second),
			{CodeLoginTimeout, errNoResponse}: unpaired,
		} {
			if v := m.next(ending, f); v.state != account.Initializing || v.resting {
				t.Fatalf("%+v: %+v", ending, v)
			}
		}
	}
	m = failures{}
	for i := range maxReconnections {
		v := m.next(Lost{account.CodeUnreachable, errNoResponse}, unpaired)
		if (v.state == account.Error) != (i == maxReconnections-1) {
			t.Errorf("attempt %d: %+v", i+1, v)
		}
	}
}

func TestRejectionCodesMapToStates(t *testing.T) {
	const recoverable, initializing = account.DisconnectedRecoverable, account.Initializing
	const banned, failed = account.DisconnectedBanned, account.AuthFailure
	for _, c := range []struct {
		reason           int
		paired, unpaired account.State
		code             string
	}{
		{400, account.Error, failed, CodeLoginRefused}, {401, account.DisconnectedLogout, failed, ""},
		{402, banned, banned, CodeBanned}, {403, banned, banned, CodeBanned},
		{405, recoverable, recoverable, CodeOutdated}, {406, banned, banned, CodeBanned},
		{409, account.Error, failed, CodeLoginRefused}, {411, account.Error, failed, CodeLoginRefused},
		{415, account.Error, failed, CodeLoginRefused}, {418, account.Error, failed, CodeLoginRefused},
		{413, recoverable, initializing, CodeLoginRefused}, {429, recoverable, initializing, CodeLoginRefused},
		{500, recoverable, initializing, CodeLoginRefused}, {501, recoverable, initializing, CodeLoginRefused},
	} {
		for f, want := range map[connInfo]account.State{paired: c.paired, unpaired: c.unpaired} {
			var m failures
			v := m.next(loginError(c.reason, "the reason", f.paired), f)
			if v.state != want || c.code != "" && v.code != c.code {
				t.Errorf("%d, paired %v: %s %s, want %s", c.reason, f.paired, v.state, v.code, want)
			}
			if permanent := c.reason == 403 || c.reason == 406; permanent != v.commandOnly || permanent != (v.restriction.Code == c.reason) {
				t.Errorf("%d, paired %v: %+v", c.reason, f.paired, v)
			}
		}
	}
	for code, want := range map[string]account.State{"402": banned, "403": banned, "406": banned, "503": recoverable, "": recoverable} {
		var m failures
		if v := m.next(streamError(code, true), paired); v.state != want {
			t.Errorf("stream error %q: %s", code, v.state)
		}
	}
}
