package store_test

import (
	"slices"
	"testing"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// listPairs returns the phone numbers that Pairs lists in pages.
func listPairs(t *testing.T, s *store.Store, c ownership.Cliente, limit int) (phones []string) {
	t.Helper()
	for from, pages := "", 0; pages == 0 || from != ""; pages++ {
		list, next, err := s.Contacts.Pairs(storetest.Context(t), c, from, limit)
		if err != nil || len(list) > limit || pages > 100 {
			t.Fatalf("%d after %q, %v", len(list), from, err)
		}
		for _, p := range list {
			phones = append(phones, p.Phone)
		}
		from = next
	}
	return phones
}

// TestPairsListsOnlyKnownNumbers checks that an account lists the pairs that were disclosed to it, and the old pairs of
// people who wrote to it. Other pairs stay hidden, even if their numbers are guessed or are in its address book.
func TestPairsListsOnlyKnownNumbers(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 51, 10, "5491100000051")
		_, other, _ := storetest.PairedAccount(t, s, 52, 10, "5491100000052")
		for i, d := range []*wastore.Device{device, other} {
			var pairs []wastore.LIDMapping
			for n := range 20 {
				pairs = append(pairs, wastore.LIDMapping{LID: storetest.LID(20*i + n), PN: storetest.Phone(20*i + n)})
			}
			if err := d.LIDs.PutManyLIDMappings(ctx, pairs); err != nil {
				t.Fatal(err)
			}
		}
		for _, n := range []int{3, 22, 99} { // known to this account, known to the other account, and without a LID
			if err := device.Contacts.PutContactName(ctx, storetest.Phone(n), "first", "full"); err != nil {
				t.Fatal(err)
			}
		}
		_, _, err := device.Contacts.PutPushName(ctx, storetest.Phone(21), "anita")
		if err == nil { // make it a pair from before migration 13
			_, err = s.DB.Exec(ctx, "DELETE FROM known_numbers WHERE lid = $1", storetest.LID(21).User)
		}
		if err != nil {
			t.Fatal(err)
		}
		var want []string
		for n := range 20 {
			want = append(want, storetest.Phone(n).User)
		}
		want = append(want, storetest.Phone(21).User)
		for _, limit := range []int{1, 7, 20, 21, 500} {
			got := listPairs(t, s, 51, limit)
			if slices.Sort(got); !slices.Equal(got, want) {
				t.Errorf("in pages of %d: %q", limit, got)
			}
		}
		for _, c := range []struct {
			names []types.JID
			want  int // index of the pair, or -1 for none
		}{
			{[]types.JID{storetest.LID(3)}, 3}, {[]types.JID{storetest.Phone(3)}, 3}, {[]types.JID{storetest.LID(21)}, 21},
			{[]types.JID{storetest.LID(22)}, -1}, {[]types.JID{storetest.Phone(22)}, -1}, {[]types.JID{storetest.Phone(99)}, -1},
			{[]types.JID{storetest.Phone(500), storetest.Phone(4)}, 4}, {[]types.JID{storetest.Phone(5), storetest.Phone(4)}, 5},
		} {
			var names []string
			for _, name := range c.names {
				names = append(names, name.String())
			}
			p, ok, err := s.Contacts.Pair(ctx, 51, names)
			if err != nil || ok != (c.want >= 0) || ok && (p.Phone != storetest.Phone(c.want).User || p.LID != storetest.LID(c.want).String()) {
				t.Errorf("%q: %+v, %v, %v", names, p, ok, err)
			}
		}
		if p, ok, err := s.Contacts.Pair(ctx, 99, []string{storetest.LID(3).String()}); ok || err != nil {
			t.Errorf("an unknown account has %+v, %v", p, err)
		}
	})
}
