package store

import (
	"maps"
	"testing"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
)

// A batch lookup hides the same numbers as single lookups, with and without the cache, and after a takeover.
func TestBatchLookupReturnsOnlyKnownNumbers(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		_, informed, _ := pairedAccount(t, s, 51, 10, phoneNumber(9001).User)
		_, other, _ := pairedAccount(t, s, 52, 10, phoneNumber(9002).User)
		const people = 2*contacts.MaxLookupBatch + 1
		all, known := make([]types.JID, people), make(map[types.JID]types.JID)
		var pairs []wastore.LIDMapping
		for i := range all {
			all[i] = lidNumber(i + 1)
			if i%2 == 0 { // no account knows the numbers of the others
				known[all[i]] = phoneNumber(i + 1)
				pairs = append(pairs, wastore.LIDMapping{LID: all[i], PN: phoneNumber(i + 1)})
			}
		}
		if err := informed.LIDs.PutManyLIDMappings(ctx, pairs); err != nil {
			t.Fatal(err)
		}
		if err := other.LIDs.PutLIDMapping(ctx, lidNumber(1), phoneNumber(1)); err != nil { // both accounts know this pair
			t.Fatal(err)
		}
		check := func(when string, lids any, want map[types.JID]types.JID) {
			t.Helper()
			got, err := lids.(*contacts.LIDStore).GetManyPNsForLIDs(ctx, all)
			if err != nil || !maps.Equal(got, want) {
				t.Errorf("%s: %d numbers, want %d, %v", when, len(got), len(want), err)
			}
		}
		one := map[types.JID]types.JID{lidNumber(1): phoneNumber(1)}
		check("informed", informed.LIDs, known)
		check("other account", other.LIDs, one)
		informed.LIDs.(*contacts.LIDStore).ClearCaches()
		other.LIDs.(*contacts.LIDStore).ClearCaches()
		check("informed, without the cache", informed.LIDs, known)
		check("other account, without the cache", other.LIDs, one)
		next := openStore(t, url, "n2")
		for c, want := range map[ownership.Cliente]map[types.JID]types.JID{51: known, 52: one} {
			_, device, _ := pairedAccount(t, next, c, 20, "")
			check("after a takeover", device.LIDs, want)
		}
	})
}
