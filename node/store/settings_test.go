package store_test

import (
	"errors"
	"reflect"
	"sync"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

// TestSettings checks that settings can exist before their account does, survive the cleanup of an unpaired account,
// and are deleted when the account is erased. Concurrent changes all take effect, and a rejected change has none.
func TestSettings(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		if _, err := s.Settings.ChangeSettings(ctx, 5, func(set *account.Settings) error {
			set.Proxy, set.Online, set.Watched = "socks5://h:1", true, "1@lid 2@lid"
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		var changes sync.WaitGroup
		for range 8 {
			changes.Go(func() {
				if _, err := s.Settings.ChangeSettings(ctx, 5, func(set *account.Settings) error { set.SendPace++; return nil }); err != nil {
					t.Error(err)
				}
			})
		}
		changes.Wait()
		errRejected := errors.New("wrong")
		if _, err := s.Settings.ChangeSettings(ctx, 5,
			func(set *account.Settings) error { set.SendPace = 0; return errRejected }); !errors.Is(err, errRejected) {
			t.Errorf("a rejected change: %v", err)
		}
		a, hold := storetest.Acquire(t, s, 5, 10)
		if _, err := a.Container.Device(ctx); err != nil {
			t.Fatal(err)
		}
		want := account.Settings{Proxy: "socks5://h:1", SendPace: 8, Online: true, Watched: "1@lid 2@lid"}
		if a.Settings.Settings() != want {
			t.Errorf("the owner of a new account has %+v", a.Settings.Settings())
		}
		if err := s.Eraser.DeleteUnpaired(ctx, 5, hold.Token()); err != nil {
			t.Fatal(err)
		}
		if _, err := a.Container.Device(ctx); err != nil || a.Settings.Settings() != want {
			t.Errorf("without a row, the owner has %+v, %v", a.Settings.Settings(), err)
		}
		b, _, _ := storetest.PairedAccount(t, s, 6, 11, "5491100000001")
		if _, err := s.Settings.ChangeSettings(ctx, 6, func(set *account.Settings) error {
			set.MarkRead, set.Online = true, true
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		if set, err := b.Settings.ReadSettings(ctx); err != nil || !set.MarkRead || !b.Settings.Settings().MarkRead {
			t.Errorf("after a change, the owner has %+v, %v", set, err)
		}
		if _, err := b.Container.Device(ctx); err != nil || !b.Settings.Settings().MarkRead || !b.Settings.Settings().Online {
			t.Errorf("after loading the device, the owner has %+v, %v", b.Settings.Settings(), err)
		}
		if err := s.Eraser.Erase(ctx, 6, b.Guard.Hold.Token()); err != nil {
			t.Fatal(err)
		}
		if set, err := s.Settings.Settings(ctx, 6); err != nil || set != (account.Settings{}) {
			t.Errorf("after a deletion there are %+v, %v", set, err)
		}
	})
}

func TestOwnerLoadsAllSettings(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		rules := account.SendingRules{OutboxPaceMillis: new(0), NewChatsPerDay: 20, OptOutKeywords: "stop\nbaja", OptOutReply: `"Bye"`}
		want := account.Settings{Rules: rules, LinkPreviews: true, PauseBotMinutes: 30}
		for _, c := range []ownership.Cliente{5, 6} { // with and without a device
			if _, err := s.Settings.ChangeSettings(ctx, c, func(set *account.Settings) error { *set = want; return nil }); err != nil {
				t.Fatal(err)
			}
			if got, err := s.Settings.Settings(ctx, c); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("account %d has %+v, %v", c, got, err)
			}
			a, _ := storetest.Acquire(t, s, c, 11)
			if _, err := a.Container.Device(ctx); err != nil || !reflect.DeepEqual(a.Settings.Settings(), want) {
				t.Errorf("the owner of account %d loads %+v, %v", c, a.Settings.Settings(), err)
			}
		}
	})
}
