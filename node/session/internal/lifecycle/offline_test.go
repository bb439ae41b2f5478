package lifecycle

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
)

// The time of the last connection survives stops, failures and changes of owner, until the account is READY again.
func TestOfflineSince(t *testing.T) {
	now, long := start, start.Add(-20*24*time.Hour)
	var m Machine
	at := func(want time.Time, events ...Event) {
		t.Helper()
		for _, e := range events {
			now = now.Add(time.Minute)
			m.Step(now, e)
		}
		if got := m.Snapshot().OfflineSince; !got.Equal(want) {
			t.Fatalf("after %T: %v, want %v", events[len(events)-1], got, want)
		}
	}
	m = New(now, 3)
	at(long, Begin{}, Recalled{OfflineSince: long}, Ended{Halted{Phone: "+549"}})
	at(long, Restart{}, Elapsed{}, Found{Phone: "+549"}, Dropped{}, Ended{Lost{CodeDisconnected, errors.New("lost")}})
	at(time.Time{}, Elapsed{}, Found{Phone: "+549"}, LoggedIn{Phone: "+549"})
	lost := now.Add(time.Minute)
	at(lost, Ended{Lost{CodeDisconnected, errors.New("lost")}})
	at(lost, Halt{}, Elapsed{})

	m = New(now, 3) // the store is away at first
	at(now.Add(2*time.Minute), Begin{}, Ended{Lost{account.CodeStoreUnavailable, errors.New("away")}})
	at(long, Elapsed{}, Recalled{OfflineSince: long}, Found{Phone: "+549"})

	m = New(now, 3) // nobody has linked it
	at(time.Time{}, Begin{}, Recalled{}, Found{}, Codes{[]string{"a"}})
}
