package integration_test

import (
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	devicestore "session-manager/node/store/device"
	"session-manager/node/store/storetest"
)

// TestTimersSurviveATakeover checks that the next owner gets the disappearing-message timers of an account's chats. The
// latest timer wins, whatever the order of arrival and the chat's address. A new device starts without timers, and
// erasing an account deletes them.
func TestTimersSurviveATakeover(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		const phone, lid, other = "5491100000002@s.whatsapp.net", "900000000002@lid", "5491100000003@s.whatsapp.net"
		noon := time.UnixMicro(1_800_000_000_000_000)
		put := func(chat string, seconds uint32, at time.Time) {
			t.Helper()
			if err := a.Timers.PutTimer(storetest.Context(t), chat, account.ChatTimer{Seconds: seconds, SetAt: at}); err != nil {
				t.Fatal(err)
			}
		}
		put(phone, 86400, noon)
		put(lid, 604800, noon.Add(time.Minute))
		put(lid, 0, noon.Add(time.Second)) // an older change that arrives late
		put(other, 86400, noon)
		put(other, 0, noon.Add(time.Second))
		check := func(a *store.Account, when string) {
			t.Helper()
			if got := a.Timers.Timer(phone, lid); got.Seconds != 604800 || !got.SetAt.Equal(noon.Add(time.Minute)) {
				t.Errorf("%s: %+v", when, got)
			}
			if got := a.Timers.Timer(other); got.Seconds != 0 || got.SetAt.IsZero() {
				t.Errorf("%s, turned off: %+v", when, got)
			}
			if got := a.Timers.Timer("unknown@lid"); got != (account.ChatTimer{}) {
				t.Errorf("%s, unknown: %+v", when, got)
			}
		}
		check(a, "immediately")

		next, _, hold := storetest.PairedAccount(t, s, 5, 20, "5491100000001")
		check(next, "after a takeover")

		if err := next.Purge.Unlink(storetest.Context(t), account.Restriction{}); err != nil {
			t.Fatal(err)
		}
		device, err := next.Container.Device(storetest.Context(t))
		if err != nil {
			t.Fatal(err)
		}
		storetest.PairAs(t, device, "5491100000009")
		if got := next.Timers.Timer(phone, lid); got != (account.ChatTimer{}) {
			t.Errorf("another phone has %+v", got)
		}
		if err := next.Timers.PutTimer(storetest.Context(t), phone, account.ChatTimer{Seconds: 86400, SetAt: noon}); err != nil {
			t.Fatal(err)
		}
		if err := s.Eraser.Erase(storetest.Context(t), ownership.Cliente(5), hold.Token()); err != nil {
			t.Fatal(err)
		}
		if n := storetest.Column(t, s, "SELECT count(*) FROM timers"); n[0] != "0" {
			t.Errorf("%s timers are left after the account was erased", n[0])
		}
	})
}

// TestTimersInMemoryAreBounded checks that an account caches the timers that were set last.
func TestTimersInMemoryAreBounded(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	if _, err := s.DB.Exec(storetest.Context(t), `INSERT INTO timers (cliente, chat, seconds, set_at)
		WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i + 1 < $1)
		SELECT 5, 'chat ' || i, 1, (i + 10) * 1000000 FROM n`, devicestore.MaxTimers); err != nil {
		t.Fatal(err)
	}
	a, _, _ := storetest.PairedAccount(t, s, 5, 11, "5491100000001")
	if err := a.Timers.PutTimer(storetest.Context(t), "new",
		account.ChatTimer{Seconds: 1, SetAt: time.Unix(devicestore.MaxTimers+10, 0)}); err != nil {
		t.Fatal(err)
	}
	chats := storetest.Column(t, s, "SELECT chat FROM timers")
	cached := len(slices.DeleteFunc(chats, func(chat string) bool { return a.Timers.Timer(chat).Seconds == 0 }))
	newest, oldest := a.Timers.Timer("new"), a.Timers.Timer("chat 0")
	if cached != devicestore.MaxTimers || newest.Seconds != 1 || oldest.Seconds != 0 {
		t.Errorf("%d timers, the new one %+v, the oldest %+v", cached, newest, oldest)
	}
}
