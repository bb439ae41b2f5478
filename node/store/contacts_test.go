package store_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waServerSync"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	wastore "go.mau.fi/whatsmeow/store"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

func anyContact(*account.KnownContact) bool { return true }

// listContacts returns all contacts of an account, read in pages.
func listContacts(t *testing.T, s *store.Store, c ownership.Cliente, limit int, filter func(*account.KnownContact) bool) (all []string) {
	t.Helper()
	for after, pages := "", 0; ; pages++ {
		list, next, err := s.Contacts.Contacts(storetest.Context(t), c, after, limit, filter)
		if err != nil || len(list) > limit || pages > 100 {
			t.Fatalf("page %d of %d has %d: %v", pages, limit, len(list), err)
		}
		for _, p := range list {
			all = append(all, strings.Join([]string{p.Phone, p.LID, p.Name, p.PushName, p.BusinessName}, "|"))
		}
		if next == "" {
			return all
		}
		after = next
	}
}

// TestPersonWithTwoAddressesIsOneContact checks that a phone number and a LID form one contact if the account knows
// that they belong together, at any page size.
func TestPersonWithTwoAddressesIsOneContact(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9001).User)
		_, other, _ := storetest.PairedAccount(t, s, 52, 10, storetest.Phone(9002).User)
		pair := func(d *wastore.Device, n int) error {
			return d.LIDs.PutLIDMapping(ctx, storetest.LID(n), storetest.Phone(n))
		}
		push := func(n int, name string) error {
			_, _, err1 := device.Contacts.PutPushName(ctx, storetest.LID(n), name)
			_, _, err2 := device.Contacts.PutPushName(ctx, storetest.Phone(n), name)
			return errors.Join(err1, err2)
		}
		_, _, businessErr := device.Contacts.PutBusinessName(ctx, storetest.LID(1), "Ana & Co")
		_, _, lidErr := device.Contacts.PutPushName(ctx, storetest.LID(3), "Caro")
		_, _, hiddenErr := device.Contacts.PutPushName(ctx, storetest.LID(4), "Dora")
		err := errors.Join(
			// has every kind of name
			pair(device, 1), push(1, "anita"), device.Contacts.PutContactName(ctx, storetest.Phone(1), "Ana", "Ana Roja"), businessErr,
			device.Contacts.PutContactName(ctx, storetest.Phone(2), "Beto", ""), // never sent a message
			pair(device, 3), lidErr, // sent messages only under the LID
			pair(other, 4), hiddenErr, // only another account knows the number
			device.Contacts.PutManyRedactedPhones(ctx, []wastore.RedactedPhoneEntry{{JID: storetest.LID(5), RedactedPhone: "+54∙∙01"}}), // no name
		)
		if _, _, ownErr := device.Contacts.PutPushName(ctx, storetest.Phone(9001), "me"); errors.Join(err, ownErr) != nil {
			t.Fatal(err, ownErr)
		}
		address := func(n int) string { return storetest.Phone(n).User + "|" + storetest.LID(n).String() }
		want := []string{
			address(1) + "|Ana Roja|anita|Ana & Co", storetest.Phone(2).User + "||Beto||", address(3) + "||Caro|",
			"|" + storetest.LID(4).String() + "||Dora|",
		}
		slices.Sort(want)
		for _, limit := range []int{1, 2, 3, 4, 50} {
			got := listContacts(t, s, 51, limit, anyContact)
			if slices.Sort(got); !slices.Equal(got, want) {
				t.Errorf("in pages of %d:\n%q, want\n%q", limit, got, want)
			}
		}
		byPush := func(p *account.KnownContact) bool { return p.PushName == "Caro" }
		if got := listContacts(t, s, 51, 1, byPush); !slices.Equal(got, []string{address(3) + "||Caro|"}) {
			t.Errorf("filtered contacts: %q", got)
		}
		if got := listContacts(t, s, 53, 10, anyContact); len(got) != 0 {
			t.Errorf("an account that was never paired has contacts %q", got)
		}
	})
}

// TestDeletedContactLosesItsName checks that deleting a contact on the phone removes its address book name. whatsmeow
// passes on only the MAC of the contact's index.
func TestDeletedContactLosesItsName(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9001).User)
		if has, err := a.History.HasAddressBook(ctx); err != nil || has {
			t.Errorf("a new account has an address book, %v", err)
		}
		id, key := []byte{0, 0, 0, 0, 0, 1}, make([]byte, 32)
		_, _ = rand.Read(key)
		err := device.AppStateKeys.PutAppStateSyncKey(ctx, id, wastore.AppStateSyncKey{Data: key, Fingerprint: []byte{1}, Timestamp: 1})
		if err != nil {
			t.Fatal(err)
		}
		change := appstate.PatchInfo{Type: appstate.WAPatchCriticalUnblockLow}
		for n := range 3 {
			err := device.Contacts.PutContactName(ctx, storetest.Phone(n), "Ana", fmt.Sprint("Ana ", n))
			if _, _, pushErr := device.Contacts.PutPushName(ctx, storetest.Phone(n), "anita"); errors.Join(err, pushErr) != nil {
				t.Fatal(err, pushErr)
			}
			change.Mutations = append(change.Mutations, appstate.MutationInfo{
				Index: []string{"contact", storetest.Phone(n).String()}, Value: &waSyncAction.SyncActionValue{},
			})
		}
		raw, err := appstate.NewProcessor(device, nil).EncodePatch(ctx, id, appstate.HashState{}, change)
		var patch waServerSync.SyncdPatch
		if err := errors.Join(err, proto.Unmarshal(raw, &patch)); err != nil {
			t.Fatal(err)
		}
		deleted := [][]byte{patch.Mutations[1].GetRecord().GetIndex().GetBlob()}
		for _, name := range []string{"regular_low", string(change.Type)} {
			if err := storetest.StorePatch(ctx, device.AppState, name, 1, deleted, nil); err != nil {
				t.Fatal(err)
			}
			for n := range 3 {
				want := fmt.Sprint("Ana ", n)
				if n == 1 && name == string(change.Type) {
					want = ""
				}
				if has, err := a.History.HasAddressBook(ctx); err != nil || !has {
					t.Errorf("no address book, %v", err)
				}
				if got, err := device.Contacts.GetContact(ctx, storetest.Phone(n)); err != nil || got.FullName != want || got.PushName != "anita" {
					t.Errorf("contact %d after a change of %s: %+v %v", n, name, got, err)
				}
			}
		}
	})
}

// The plans of Postgres are checked in plans_test.go.
func TestSQLiteReadsPagesOfContactsByTheirKey(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.Open(t, storetest.NewSQLite(t), "n1"), storetest.Context(t)
	for name, c := range map[string]struct {
		query, want string
		args        []any
	}{
		"a page":              {storetest.SQL("contacts.contactsSQL"), "(our_jid=? AND their_jid>?)", []any{"7", "", 50}},
		"alternate addresses": {storetest.SQL("contacts.contactsAtSQL"), "(our_jid=? AND their_jid=?)", []any{"7", []string{"1", "2"}}},
		"pairs":               {storetest.SQL("contacts.knownPairsSQL"), "(lid=?)", []any{int64(51), "7", []string{"1"}, []string{"2"}}},
	} {
		rows, err := s.DB.Query(ctx, "EXPLAIN QUERY PLAN "+c.query, c.args...)
		plan, err := dbutil.ConvertRowFn[string](func(row dbutil.Scannable) (step string, err error) {
			err = row.Scan(new(any), new(any), new(any), &step)
			return step, err
		}).NewRowIter(rows, err).AsList()
		steps := strings.ReplaceAll(strings.Join(plan, "\n"), "SCAN json_each", "") // scanning the list of addresses is expected
		if err != nil || !strings.Contains(steps, c.want) || strings.Contains(steps, "SCAN ") || name == "a page" && len(plan) != 1 {
			t.Errorf("%s: %v\n%s", name, err, steps)
		}
	}
}
