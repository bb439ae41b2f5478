package store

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
)

func anyContact(*account.KnownContact) bool { return true }

// listContacts returns all contacts of an account, read in pages.
func listContacts(t *testing.T, s *Store, c ownership.Cliente, limit int, filter func(*account.KnownContact) bool) (all []string) {
	t.Helper()
	for after, pages := "", 0; ; pages++ {
		list, next, err := s.Contacts.Contacts(testContext(t), c, after, limit, filter)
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
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		_, device, _ := pairedAccount(t, s, 51, 10, phoneNumber(9001).User)
		_, other, _ := pairedAccount(t, s, 52, 10, phoneNumber(9002).User)
		pair := func(d *wastore.Device, n int) error { return d.LIDs.PutLIDMapping(ctx, lidNumber(n), phoneNumber(n)) }
		push := func(n int, name string) error {
			_, _, err1 := device.Contacts.PutPushName(ctx, lidNumber(n), name)
			_, _, err2 := device.Contacts.PutPushName(ctx, phoneNumber(n), name)
			return errors.Join(err1, err2)
		}
		_, _, businessErr := device.Contacts.PutBusinessName(ctx, lidNumber(1), "Ana & Co")
		_, _, lidErr := device.Contacts.PutPushName(ctx, lidNumber(3), "Caro")
		_, _, hiddenErr := device.Contacts.PutPushName(ctx, lidNumber(4), "Dora")
		err := errors.Join(
			// has every kind of name
			pair(device, 1), push(1, "anita"), device.Contacts.PutContactName(ctx, phoneNumber(1), "Ana", "Ana Roja"), businessErr,
			device.Contacts.PutContactName(ctx, phoneNumber(2), "Beto", ""), // never sent a message
			pair(device, 3), lidErr, // sent messages only under the LID
			pair(other, 4), hiddenErr, // only another account knows the number
			device.Contacts.PutManyRedactedPhones(ctx, []wastore.RedactedPhoneEntry{{JID: lidNumber(5), RedactedPhone: "+54∙∙01"}}), // no name
		)
		if _, _, ownErr := device.Contacts.PutPushName(ctx, phoneNumber(9001), "me"); errors.Join(err, ownErr) != nil {
			t.Fatal(err, ownErr)
		}
		address := func(n int) string { return phoneNumber(n).User + "|" + lidNumber(n).String() }
		want := []string{
			address(1) + "|Ana Roja|anita|Ana & Co", phoneNumber(2).User + "||Beto||", address(3) + "||Caro|",
			"|" + lidNumber(4).String() + "||Dora|",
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
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, device, _ := pairedAccount(t, s, 51, 10, phoneNumber(9001).User)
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
			err := device.Contacts.PutContactName(ctx, phoneNumber(n), "Ana", fmt.Sprint("Ana ", n))
			if _, _, pushErr := device.Contacts.PutPushName(ctx, phoneNumber(n), "anita"); errors.Join(err, pushErr) != nil {
				t.Fatal(err, pushErr)
			}
			change.Mutations = append(change.Mutations, appstate.MutationInfo{
				Index: []string{"contact", phoneNumber(n).String()}, Value: &waSyncAction.SyncActionValue{},
			})
		}
		raw, err := appstate.NewProcessor(device, nil).EncodePatch(ctx, id, appstate.HashState{}, change)
		var patch waServerSync.SyncdPatch
		if err := errors.Join(err, proto.Unmarshal(raw, &patch)); err != nil {
			t.Fatal(err)
		}
		deleted := [][]byte{patch.Mutations[1].GetRecord().GetIndex().GetBlob()}
		for _, name := range []string{"regular_low", string(change.Type)} {
			if err := storePatch(ctx, device.AppState, name, 1, deleted, nil); err != nil {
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
				if got, err := device.Contacts.GetContact(ctx, phoneNumber(n)); err != nil || got.FullName != want || got.PushName != "anita" {
					t.Errorf("contact %d after a change of %s: %+v %v", n, name, got, err)
				}
			}
		}
	})
}

// The plans of Postgres are checked in plans_test.go.
func TestSQLiteReadsPagesOfContactsByTheirKey(t *testing.T) {
	t.Parallel()
	s, ctx := openStore(t, newSQLite(t), "n1"), testContext(t)
	for name, c := range map[string]struct {
		query, want string
		args        []any
	}{
		"a page":              {sqlOf("contacts.contactsSQL"), "(our_jid=? AND their_jid>?)", []any{"7", "", 50}},
		"alternate addresses": {sqlOf("contacts.contactsAtSQL"), "(our_jid=? AND their_jid=?)", []any{"7", []string{"1", "2"}}},
		"pairs":               {sqlOf("contacts.knownPairsSQL"), "(lid=?)", []any{int64(51), "7", []string{"1"}, []string{"2"}}},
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
