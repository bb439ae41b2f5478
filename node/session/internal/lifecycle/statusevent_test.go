package lifecycle

import (
	"testing"
	"time"

	"session-manager/node/account"
)

// Status events report the outages that a client would notice, but not a deploy.
func TestStatusEventDue(t *testing.T) {
	const second = time.Second
	since := time.Unix(1000, 0)
	for name, c := range map[string]struct {
		state   account.State
		last    account.State
		after   time.Duration // since the account went offline
		due     bool
		recheck time.Duration
	}{
		"a failover":               {account.Reconnecting, account.Ready, 2 * second, false, 8 * second},
		"back after a failover":    {account.Ready, account.Ready, 3 * second, false, 0},
		"long outage":              {account.DisconnectedRecoverable, account.Ready, OfflineThreshold, true, 0},
		"still offline":            {account.Reconnecting, account.DisconnectedRecoverable, time.Minute, false, 0},
		"back after a long outage": {account.Ready, account.DisconnectedRecoverable, time.Minute, true, 0},
		"logged out":               {account.DisconnectedLogout, account.Ready, 0, true, 0},
		"banned":                   {account.DisconnectedBanned, account.Ready, 0, true, 0},
		"banned, the next owner":   {account.DisconnectedBanned, account.DisconnectedBanned, 0, false, 0},
		"waiting for pairing":      {account.QRRequired, "", 0, true, 0},
		"scanned":                  {account.Reconnecting, account.QRRequired, time.Minute, false, 0},
		"paired":                   {account.Ready, account.QRRequired, 0, true, 0},
		"stopped":                  {account.NotInitialized, account.Ready, 0, true, 0},
		"WhatsApp unreachable":     {account.Initializing, "", OfflineThreshold, true, 0},
		"a first connection":       {account.Initializing, "", 4 * second, false, 6 * second},
		"retries exhausted":        {account.Error, account.DisconnectedRecoverable, time.Hour, true, 0},
	} {
		s := account.Snapshot{State: c.state, Since: since}
		if due, recheck := StatusEventDue(since.Add(c.after), s, c.last); due != c.due || recheck != c.recheck {
			t.Errorf("%s: due %v, again in %v, want %v, %v", name, due, recheck, c.due, c.recheck)
		}
	}
	for _, s := range []account.Snapshot{{State: account.Initializing, Pending: true}, {State: account.Ready, Ending: true}} {
		if due, _ := StatusEventDue(since, s, ""); due {
			t.Errorf("an event is due for %+v, want none", s)
		}
	}
}

func TestLinkedAccountThatCannotConnectReportsItAfterAnyState(t *testing.T) {
	s := account.Snapshot{State: account.DisconnectedRecoverable, Phone: "+549", Since: start}
	for _, last := range []account.State{account.NotInitialized, account.DisconnectedBanned, account.Error, account.QRRequired} {
		if due, _ := StatusEventDue(start.Add(OfflineThreshold), s, last); !due {
			t.Errorf("the last event stays %s", last)
		}
	}
}

func TestOnlyALongOutageWithAKnownStartIsReported(t *testing.T) {
	for since, want := range map[time.Time]bool{{}: false, start.Add(-9 * time.Second): false, start.Add(-40 * time.Second): true} {
		if got := EndsOutage(start, account.Snapshot{OfflineSince: since}, account.Snapshot{State: account.Ready}); got != want {
			t.Errorf("offline since %v: got %v", since, got)
		}
	}
}
