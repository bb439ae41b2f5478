package lifecycle

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
)

// The time of the last connection survives stops, failures and changes of owner, until the account is READY again.
func TestOfflineSince(t *testing.T) {
	now, longAgo := start, start.Add(-20*24*time.Hour)
	var m Machine
	expect := func(want time.Time, events ...Event) {
		t.Helper()
		for _, e := range events {
			now = now.Add(time.Minute)
			m.Step(now, e)
		}
		if got := m.Snapshot().OfflineSince; !got.Equal(want) {
			t.Fatalf("after %T: got %v, want %v", events[len(events)-1], got, want)
		}
	}
	m = New(now, 3)
	expect(longAgo, Begin{}, Restored{OfflineSince: longAgo}, Ended{Halted{Phone: "+549"}})
	expect(longAgo, Restart{}, Elapsed{}, Found{Phone: "+549"}, Dropped{}, Ended{Lost{CodeDisconnected, errors.New("lost")}})
	expect(time.Time{}, Elapsed{}, Found{Phone: "+549"}, LoggedIn{Phone: "+549"})
	lost := now.Add(time.Minute)
	expect(lost, Ended{Lost{CodeDisconnected, errors.New("lost")}})
	expect(lost, Halt{}, Elapsed{})

	m = New(now, 3) // the store is unavailable at first
	expect(now.Add(2*time.Minute), Begin{}, Ended{Lost{account.CodeStoreUnavailable, errors.New("away")}})
	expect(longAgo, Elapsed{}, Restored{OfflineSince: longAgo}, Found{Phone: "+549"})

	m = New(now, 3) // an unpaired account
	expect(time.Time{}, Begin{}, Restored{}, Found{}, Codes{[]string{"a"}})
}
