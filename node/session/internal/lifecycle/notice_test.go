package lifecycle

import (
	"testing"
	"time"

	"session-manager/node/account"
)

// Events report what a client would notice, and no deploy.
func TestNotice(t *testing.T) {
	const second = time.Second
	begun := time.Unix(1000, 0)
	for name, c := range map[string]struct {
		state account.State
		last  account.State
		after time.Duration // since the account went offline
		due   bool
		again time.Duration
	}{
		"a failover":               {account.Reconnecting, account.Ready, 2 * second, false, 8 * second},
		"back from it":             {account.Ready, account.Ready, 3 * second, false, 0},
		"away for long":            {account.DisconnectedRecoverable, account.Ready, Absence, true, 0},
		"still away":               {account.Reconnecting, account.DisconnectedRecoverable, time.Minute, false, 0},
		"back at last":             {account.Ready, account.DisconnectedRecoverable, time.Minute, true, 0},
		"logged out":               {account.DisconnectedLogout, account.Ready, 0, true, 0},
		"banned":                   {account.DisconnectedBanned, account.Ready, 0, true, 0},
		"banned, the next owner":   {account.DisconnectedBanned, account.DisconnectedBanned, 0, false, 0},
		"to be paired":             {account.QRRequired, "", 0, true, 0},
		"scanned":                  {account.Reconnecting, account.QRRequired, time.Minute, false, 0},
		"paired":                   {account.Ready, account.QRRequired, 0, true, 0},
		"stopped":                  {account.NotInitialized, account.Ready, 0, true, 0},
		"no way to WhatsApp":       {account.Initializing, "", Absence, true, 0},
		"a first connection":       {account.Initializing, "", 4 * second, false, 6 * second},
		"failing until it is over": {account.Error, account.DisconnectedRecoverable, time.Hour, true, 0},
	} {
		s := account.Snapshot{State: c.state, Since: begun}
		if due, again := Notice(begun.Add(c.after), s, c.last); due != c.due || again != c.again {
			t.Errorf("%s: due %v, again in %v, want %v, %v", name, due, again, c.due, c.again)
		}
	}
	for _, s := range []account.Snapshot{{State: account.Initializing, Pending: true}, {State: account.Ready, Ending: true}} {
		if due, _ := Notice(begun, s, ""); due {
			t.Errorf("%+v is told", s)
		}
	}
}
