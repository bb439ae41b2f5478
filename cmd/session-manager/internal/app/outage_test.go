package app

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/bench/emulator"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/payload"
	"session-manager/node/store/storetest"
)

type statusEvent struct {
	State, Previous account.State
	OfflineSince    string `json:"offline_since"`
}

// waitForStatuses returns the session.status events once there are at least n, and the last one is READY.
func (f *fixture) waitForStatuses(n int) (all []statusEvent) {
	f.t.Helper()
	testwait.Eventually(f.t, "the status events", func() bool {
		rows, err := f.store.DB.Query(f.ctx, "SELECT payload FROM events WHERE event = 'session.status' ORDER BY sequence")
		all, err = dbutil.ConvertRowFn[statusEvent](func(row dbutil.Scannable) (e statusEvent, err error) {
			return e, row.Scan(dbutil.JSON{Data: &e})
		}).NewRowIter(rows, err).AsList()
		storetest.Must(f.t, err)
		return len(all) >= n && all[len(all)-1].State == account.Ready
	})
	return all
}

func TestOutageWithoutAnOwnerIsReportedWhenItEnds(t *testing.T) {
	withFixture(t, emulator.Options{}, func(t *testing.T, f *fixture) {
		var last account.Snapshot
		_, stop := f.pair()
		f.waitForStatuses(1)
		stop()
		testwait.Eventually(t, "a session to store when it ended", func() bool { // a session doesn't wait for a slow store
			s, stop := f.start()
			f.waitForState(s, account.Ready)
			s.WaitSaved(f.ctx)
			stop()

			entry, _, err := f.store.Accounts.Entry(f.ctx, 51)
			storetest.Must(t, err)
			last = entry.Last
			return !last.OfflineSince.IsZero()
		})
		before := len(f.waitForStatuses(1))

		last.OfflineSince = last.OfflineSince.Add(-40 * time.Second)
		text, err := json.Marshal(last)
		storetest.Must(t, err)
		storetest.Must(t, storetest.ErrorOf(f.store.DB.Exec(f.ctx, "UPDATE states SET snapshot = $1", string(text))))

		_, stop = f.start()
		defer stop()
		since := payload.Time(last.OfflineSince)
		want := []statusEvent{{account.Reconnecting, account.Ready, since}, {account.Ready, account.Reconnecting, since}}
		if got := f.waitForStatuses(before + 2)[before:]; !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}
