package store_test

import (
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// evaTyped is the national form of Eva's number that WhatsApp doesn't know.
const evaTyped = "541155550001@s.whatsapp.net"

// The addresses under which callers may name Eva.
var (
	evaByPhone = []string{evaTyped, storetest.Eva.PN.String()}
	evaByLID   = []string{storetest.Eva.LID.String()}
)

// learnPair makes a person's pair of LID and phone number known to the device's account.
func learnPair(t *testing.T, device *wastore.Device, p storetest.Person) {
	t.Helper()
	if err := device.LIDs.PutLIDMapping(storetest.Context(t), p.LID, p.PN); err != nil {
		t.Fatal(err)
	}
}

func putOptOut(t *testing.T, a *store.Account, jids []string, source account.OptOutSource) account.OptOut {
	t.Helper()
	entry, err := a.OptOuts.PutOptOut(storetest.Context(t), jids, source)
	if err != nil {
		t.Fatal(err)
	}
	return entry
}

// wantOptedOut checks the owner's view of a person, and that of any other node.
func wantOptedOut(t *testing.T, s *store.Store, a *store.Account, jids []string, want bool) {
	t.Helper()
	_, found, err1 := a.OptOuts.OptOut(storetest.Context(t), jids)
	entries, err2 := s.OptOuts.Entries(storetest.Context(t), a.Guard.Hold.Cliente(), []address.Chat{jids})
	listed := entries[0] != account.OptOut{}
	if err := errors.Join(err1, err2); err != nil || found != want || listed != want {
		t.Errorf("%v: the owner finds %v and other nodes %v, want %v: %v", jids, found, listed, want, err)
	}
}

// wantOptOuts checks an account's whole list, which it reads two entries at a time.
func wantOptOuts(t *testing.T, s *store.Store, c ownership.Cliente, want ...account.OptOut) {
	t.Helper()
	var got []account.OptOut
	for cursor := ""; ; {
		page, next, err := s.OptOuts.OptOuts(storetest.Context(t), c, cursor, 2)
		if err != nil || len(page) > 2 || cursor != "" && len(page) == 0 {
			t.Fatalf("the page after %q is %v: %v", cursor, page, err)
		}
		if got, cursor = append(got, page...), next; next == "" {
			break
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the list is %+v, want %+v", got, want)
	}
}

func TestOptOutMatchesEveryAddressThatTheAccountKnows(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		_, otherDevice, _ := storetest.PairedAccount(t, s, 4, 10, "5491100000004")
		learnPair(t, otherDevice, storetest.Eva)
		for i, c := range []struct{ first, second []string }{{evaByPhone, evaByLID}, {evaByLID, evaByPhone}} {
			cliente := ownership.Cliente(5 + i)
			a, device, _ := storetest.PairedAccount(t, s, cliente, 10, fmt.Sprint("549110000000", cliente))
			wantOptedOut(t, s, a, c.first, false)
			entry := putOptOut(t, a, c.first, account.OptOutByAPI)
			if entry.Phone != "" && entry.LID != "" {
				t.Errorf("%+v reveals a pair that only another account knows", entry)
			}
			wantOptOuts(t, s, cliente, entry)
			wantOptedOut(t, s, a, c.first, true)
			wantOptedOut(t, s, a, c.second, false)
			learnPair(t, device, storetest.Eva)
			wantOptedOut(t, s, a, c.second, true)
			wantOptedOut(t, s, a, []string{storetest.Leo.PN.String(), storetest.Leo.LID.String()}, false)
			if err := a.OptOuts.DeleteOptOut(storetest.Context(t), c.second); err != nil {
				t.Fatal(err)
			}
			wantOptedOut(t, s, a, c.first, false)
		}
	})
}

func TestOptOutsOfOnePersonAreMerged(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		want := putOptOut(t, a, evaByPhone, account.OptOutByAPI)
		if again := putOptOut(t, a, []string{storetest.Eva.PN.String(), evaTyped}, account.OptOutByKeyword); again != want {
			t.Errorf("the other national form changed %+v to %+v", want, again)
		}
		putOptOut(t, a, evaByLID, account.OptOutByKeyword)
		learnPair(t, device, storetest.Eva)
		want.Phone, want.LID = storetest.Eva.PN.User, storetest.Eva.LID.User
		var puts sync.WaitGroup
		for _, jids := range []address.Chat{evaByLID, evaByPhone, evaByLID, evaByPhone} {
			puts.Go(func() {
				if got, err := a.OptOuts.PutOptOut(storetest.Context(t), jids, account.OptOutByKeyword); err != nil || got != want {
					t.Errorf("got %+v, %v; want %+v", got, err, want)
				}
			})
		}
		puts.Wait()
		wantOptOuts(t, s, 5, want)
	})
}

func TestOptOutStaysWithItsLIDWhenTheNumberChangesHands(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		learnPair(t, device, storetest.Eva)
		first := putOptOut(t, a, evaByLID, account.OptOutByKeyword)
		learnPair(t, device, storetest.Person{LID: storetest.Leo.LID, PN: storetest.Eva.PN})
		second := putOptOut(t, a, []string{storetest.Leo.LID.String()}, account.OptOutByKeyword)
		wantOptOuts(t, s, 5, first, second)
		wantOptedOut(t, s, a, evaByLID, true)
	})
}

func TestOptOutSurvivesTheDeletionOfThePersonsData(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		for i, jids := range []address.Chat{evaByPhone, evaByLID} {
			cliente := ownership.Cliente(5 + i)
			a, device, _ := storetest.PairedAccount(t, s, cliente, 10, fmt.Sprint("549110000000", cliente))
			want := putOptOut(t, a, jids, account.OptOutByAPI)
			learnPair(t, device, storetest.Eva)
			for _, erased := range []address.Chat{evaByPhone, {storetest.Leo.PN.String()}} {
				if err := a.Purge.ErasePerson(storetest.Context(t), erased, func([]byte) {}); err != nil {
					t.Fatal(err)
				}
			}
			want.Phone, want.LID = storetest.Eva.PN.User, storetest.Eva.LID.User
			wantOptOuts(t, s, cliente, want)
			wantOptedOut(t, s, a, evaByPhone, true)
			wantOptedOut(t, s, a, evaByLID, true)
		}
	})
}

func TestOptOutsAreListedInPages(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, _ := storetest.Acquire(t, s, 5, 10)
		var want []account.OptOut
		for _, jid := range []string{"91@lid", "92@lid", "93@lid", "10001@s.whatsapp.net", "10002@s.whatsapp.net"} {
			want = append(want, putOptOut(t, a, []string{jid}, account.OptOutByAPI))
			wantOptOuts(t, s, 5, want...)
		}
		if _, err := a.OptOuts.PutOptOut(storetest.Context(t), []string{storetest.GroupJID.String()}, account.OptOutByAPI); !errors.Is(err,
			account.ErrInvalidRecipient) {
			t.Errorf("a group: got %v, want ErrInvalidRecipient", err)
		}
		wantOptOuts(t, s, 5, want...)
		wantOptOuts(t, s, 6)
	})
}

func TestOwnerNeverOverlooksTheOptOutList(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		if a.Settings.MayHaveOptOuts() {
			t.Error("an account without opt-outs reads its list")
		}
		putOptOut(t, a, evaByLID, account.OptOutByAPI)
		if err := a.Settings.Restore(t.Context(), sql.NullString{}); err != nil { // a read that began before the opt-out ends after it
			t.Fatal(err)
		}
		set, err := s.Settings.ChangeSettings(ctx, 5, func(set *account.Settings) error { *set = account.Settings{}; return nil })
		if err != nil || !set.HasOptOuts {
			t.Errorf("resetting the settings returned %+v, %v", set, err)
		}
		wantOptedOut(t, s, a, evaByLID, true)

		next, _ := storetest.Acquire(t, s, 5, 11)
		wantOptedOut(t, s, next, evaByLID, true) // before the device is loaded
		for i, change := range []func() error{
			func() error { return next.Container.SetDesired(ctx, account.Stopped) },
			func() error { return next.Purge.Unlink(ctx, account.Restriction{}) },
		} {
			if err := change(); err != nil {
				t.Fatal(err)
			}
			next, _ = storetest.Acquire(t, s, 5, int64(12+i))
			if _, err := next.Container.Device(ctx); !next.Settings.Settings().HasOptOuts {
				t.Errorf("owner %d has not loaded the flag: %v", i, err)
			}
		}
	})
}

func TestOptOutGainsItsLIDWhenThePairIsLearned(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, firstNumber)
		putOptOut(t, a, evaByPhone, account.OptOutByAPI)
		learnPair(t, device, storetest.Eva)

		list, _, err := s.OptOuts.OptOuts(storetest.Context(t), 5, "", 10)
		if err != nil || len(list) != 1 || list[0].LID != storetest.Eva.LID.User {
			t.Errorf("got %+v, %v", list, err)
		}
	})
}
