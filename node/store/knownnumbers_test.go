package store_test

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"testing"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/storetest"
)

// TestNumberIsVisibleOnlyToAccountsThatKnowIt checks that an account resolves a LID and its number, in both directions,
// only after WhatsApp has disclosed the pair to that account. Looking up the number or saving it in the address book
// doesn't count.
func TestNumberIsVisibleOnlyToAccountsThatKnowIt(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		lid, pn := storetest.LID(1), storetest.Phone(1)
		devices := make(map[string]*wastore.Device)
		learn := map[string]func(d *wastore.Device) error{
			"disclosed first": func(d *wastore.Device) error { return d.LIDs.PutLIDMapping(ctx, lid, pn) },
			"not disclosed":   func(*wastore.Device) error { return nil },
			"disclosed later": func(d *wastore.Device) error { return d.LIDs.PutLIDMapping(ctx, lid, pn) },
			"looked up":       func(d *wastore.Device) error { _, err := d.LIDs.GetLIDForPN(ctx, pn); return err },
			"batch lookup":    func(d *wastore.Device) error { _, err := d.LIDs.GetManyLIDsForPNs(ctx, []types.JID{pn}); return err },
			"saved contact":   func(d *wastore.Device) error { return d.Contacts.PutContactName(ctx, pn, "Ana", "Ana Roja") },
			"synced contacts": func(d *wastore.Device) error {
				return d.Contacts.PutAllContactNames(ctx, []wastore.ContactEntry{{JID: pn, FirstName: "Ana", FullName: "Ana Roja"}})
			},
		}
		names := []string{"disclosed first", "not disclosed", "disclosed later", "looked up", "batch lookup", "saved contact", "synced contacts"}
		for i, name := range names {
			_, device, _ := storetest.PairedAccount(t, s, ownership.Cliente(51+i), 10, storetest.Phone(9000+i).User)
			devices[name] = device
			if i > 0 {
				if got := storetest.VisiblePhone(t, device, lid); got != "" {
					t.Errorf("%s: %s is visible too early", name, got)
				}
			}
			if err := learn[name](device); err != nil {
				t.Fatal(err)
			}
		}
		check := func(when string, device func(name string, i int) *wastore.Device) {
			t.Helper()
			for i, name := range names {
				var wantPN, wantLID types.JID
				if name == "disclosed first" || name == "disclosed later" {
					wantPN, wantLID = pn, lid
				}
				d := device(name, i)
				if got, err := d.LIDs.GetLIDForPN(ctx, pn); err != nil || got != wantLID {
					t.Errorf("%s, %s: the number has LID %q, want %q, %v", name, when, got, wantLID, err)
				}
				if got := storetest.VisiblePhone(t, d, lid); got != wantPN.User {
					t.Errorf("%s, %s: shown %q, want %q", name, when, got, wantPN.User)
				}
			}
		}
		check("immediately", func(name string, _ int) *wastore.Device { return devices[name] })
		check("without the cache", func(name string, _ int) *wastore.Device {
			devices[name].LIDs.(*contacts.LIDStore).ClearCaches()
			return devices[name]
		})
		next := storetest.Open(t, url, "n2")
		check("after a takeover", func(_ string, i int) *wastore.Device {
			_, device, _ := storetest.PairedAccount(t, next, ownership.Cliente(51+i), 20, "")
			return device
		})
	})
}

// TestNumbersFromBeforeMigration13StayVisible checks that an old pair is visible to the accounts that have exchanged
// messages with the person or receive the pair again, until the LID gets another number. Other accounts don't see it.
func TestNumbersFromBeforeMigration13StayVisible(t *testing.T) {
	t.Parallel()
	storetest.OnUpgraded(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n2"), storetest.Context(t)
		const put = "INSERT INTO whatsmeow_lid_map (lid, pn) VALUES ($1, $2)"
		if _, err := s.DB.Exec(ctx, put, storetest.LID(3).User, storetest.Phone(3).User); err != nil {
			t.Fatal(err)
		}
		_, one, _ := storetest.PairedAccount(t, s, 51, 30, storetest.Phone(9001).User)
		_, two, _ := storetest.PairedAccount(t, s, 52, 30, storetest.Phone(9002).User)
		ana := types.NewJID("900000000002", types.HiddenUserServer)
		_, stranger, _ := storetest.PairedAccount(t, s, 53, 30, storetest.Phone(9003).User)
		_, _, err := two.Contacts.PutPushName(ctx, storetest.Phone(3), "Caro")
		if err = errors.Join(err, two.Identities.PutIdentity(ctx, ana.SignalAddress().String(), [32]byte{1})); err != nil {
			t.Fatal(err)
		}
		for lid, pn := range map[types.JID]string{ana: "5491100000002", storetest.LID(3): storetest.Phone(3).User} {
			number := types.NewJID(pn, types.DefaultUserServer)
			if err := errors.Join(one.LIDs.PutLIDMapping(ctx, lid, number), stranger.Contacts.PutContactName(ctx, number, "A", "A")); err != nil {
				t.Fatal(err)
			}
			one.LIDs.(*contacts.LIDStore).ClearCaches()
			if disclosed, met := storetest.VisiblePhone(t, one, lid), storetest.VisiblePhone(t, two, lid); disclosed != pn || met != pn {
				t.Errorf("%s resolves to %q for the account that received the pair, and to %q for the one that has met the person", lid, disclosed, met)
			}
			if got, err := stranger.LIDs.GetLIDForPN(ctx, number); err != nil || !got.IsEmpty() || storetest.VisiblePhone(t, stranger, lid) != "" {
				t.Errorf("an account that has never met %s sees the pair, %v", lid, err)
			}
		}
		if err := one.LIDs.PutLIDMapping(ctx, ana, storetest.Phone(4)); err != nil {
			t.Fatal(err)
		}
		two.LIDs.(*contacts.LIDStore).ClearCaches()
		if one, two := storetest.VisiblePhone(t, one, ana), storetest.VisiblePhone(t, two, ana); one != storetest.Phone(4).User || two != "" {
			t.Errorf("the new number resolves to %q for the account that received it, and to %q for another", one, two)
		}
	})
}

// TestMovedMessagesHideNumbers checks that a message stored by an older release is shown without a number that only
// another account knows.
func TestMovedMessagesHideNumbers(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		storetest.LoadRelease(t, url, "5496dd9")
		s, ctx := storetest.Open(t, url, "n2"), storetest.Context(t)
		_, other, _ := storetest.PairedAccount(t, s, 51, 30, storetest.Phone(9001).User)
		if err := other.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1)); err != nil {
			t.Fatal(err)
		}
		if _, err := s.DB.Exec(ctx, "UPDATE outbox SET sender = $1 WHERE message_id = 'IN1'", storetest.LID(1).String()); err != nil {
			t.Fatal(err)
		}
		a, _ := storetest.Acquire(t, s, 5, 30)
		if _, err := a.Container.Device(ctx); err != nil {
			t.Fatal(err)
		}
		a.Guard.Quiesce() // messages are moved in the background
		for id, want := range map[string]string{"IN1": "", "IN2": "5491100000002", "IN3": "5491100000007"} {
			var event struct{ Phone string }
			text := storetest.Column(t, s, "SELECT payload FROM events WHERE identity LIKE '%/"+id+"'")
			if err := json.Unmarshal([]byte(text[0]), &event); err != nil || event.Phone != want {
				t.Errorf("%s, %v; want phone %q", text, err, want)
			}
		}
	})
}

// TestHiddenNumberIsNotStoredAsAContact checks that names aren't stored under a phone number that the account doesn't know.
func TestHiddenNumberIsNotStoredAsAContact(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		lid, pn := storetest.LID(1), storetest.Phone(1)
		for i, want := range [][]string{{lid.String(), pn.String()}, {lid.String()}} {
			_, device, _ := storetest.PairedAccount(t, s, ownership.Cliente(51+i), 10, storetest.Phone(9000+i).User)
			if i == 0 {
				if err := device.LIDs.PutLIDMapping(ctx, lid, pn); err != nil {
					t.Fatal(err)
				}
			}
			other, err := device.GetAltJID(ctx, lid) // as whatsmeow does for a new push name
			for _, address := range []types.JID{lid, other} {
				if err == nil && !address.IsEmpty() {
					_, _, err = device.Contacts.PutPushName(ctx, address, "Ana")
				}
			}
			if err != nil {
				t.Fatal(err)
			}
			got := storetest.Column(t, s, "SELECT their_jid FROM whatsmeow_contacts WHERE our_jid = '"+device.ID.String()+"'")
			slices.Sort(got)
			slices.Sort(want)
			if !slices.Equal(got, want) {
				t.Errorf("account %d has contacts %q, want %q", 51+i, got, want)
			}
		}
	})
}

// TestEraseDeletesKnownNumbers checks that Erase deletes what one account knows, and keeps what others know.
func TestEraseDeletesKnownNumbers(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		for i := range 2 {
			_, device, _ := storetest.PairedAccount(t, s, ownership.Cliente(51+i), 10, storetest.Phone(9000+i).User)
			if err := device.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1)); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Eraser.Erase(ctx, 51, ownership.Token{Generation: 1, Revision: 10}); err != nil {
			t.Fatal(err)
		}
		if got := storetest.Column(t, s, "SELECT cliente FROM known_numbers ORDER BY cliente"); !slices.Equal(got, []string{"0", "52"}) {
			t.Errorf("rows of accounts %q are left", got)
		}
	})
}

// TestNewAccountDoesNotInheritKnownNumbers checks that an account doesn't inherit known numbers from an account
// of the same name that a node of the previous release has erased.
func TestNewAccountDoesNotInheritKnownNumbers(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9001).User)
		if err := device.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1)); err != nil {
			t.Fatal(err)
		}
		// that release doesn't know the table known_numbers
		if _, err := s.DB.Exec(ctx, "DELETE FROM clientes WHERE cliente = 51"); err != nil {
			t.Fatal(err)
		}
		_, next, _ := storetest.PairedAccount(t, s, 51, 20, storetest.Phone(9002).User)
		if got := storetest.VisiblePhone(t, next, storetest.LID(1)); got != "" {
			t.Errorf("the new account sees the number %s", got)
		}
	})
}

func TestRule11StaleOwnerStoresNoKnownNumbers(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, first, _ := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9001).User)
		_, stale, _ := storetest.PairedAccount(t, s, 52, 10, storetest.Phone(9002).User)
		if err := first.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1)); err != nil {
			t.Fatal(err)
		}
		if _, _, err := storetest.Open(t, url, "n2").Fences.Raise(ctx, 52, ownership.Token{Generation: 1, Revision: 20}, nil); err != nil {
			t.Fatal(err)
		}
		if err := stale.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1)); !errors.Is(err, ownership.ErrFenced) {
			t.Fatal(err)
		}
		if got := storetest.Column(t, s, "SELECT cliente FROM known_numbers WHERE cliente = 52"); len(got) != 0 {
			t.Error("the stale owner stored a number")
		}
	})
}

// TestMessageIsFoundByItsSendersNumber checks that the identity of a message that came with a phone number alone doesn't depend on whether
// another account knows the sender's LID.
func TestMessageIsFoundByItsSendersNumber(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9001).User)
		_, other, _ := storetest.PairedAccount(t, s, 52, 10, storetest.Phone(9002).User)
		sender := storetest.Phone(1).String()
		err := other.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1))
		if err = errors.Join(err, a.Inbox.PutIncoming(ctx, storetest.Incoming("M1", sender, "", "message"))); err != nil {
			t.Fatal(err)
		}
		for name, want := range map[string]bool{sender: true, storetest.LID(1).String(): false} {
			if _, found, err := s.Events.Message(ctx, 51, "M1", name); err != nil || found != want {
				t.Errorf("by %s: found is %v, %v", name, found, err)
			}
		}
	})
}

// A batch lookup hides the same numbers as single lookups, with and without the cache, and after a takeover.
func TestBatchLookupReturnsOnlyKnownNumbers(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, informed, _ := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9001).User)
		_, other, _ := storetest.PairedAccount(t, s, 52, 10, storetest.Phone(9002).User)
		const people = 2*contacts.MaxLookupBatch + 1
		all, known := make([]types.JID, people), make(map[types.JID]types.JID)
		var pairs []wastore.LIDMapping
		for i := range all {
			all[i] = storetest.LID(i + 1)
			if i%2 == 0 { // no account knows the numbers of the others
				known[all[i]] = storetest.Phone(i + 1)
				pairs = append(pairs, wastore.LIDMapping{LID: all[i], PN: storetest.Phone(i + 1)})
			}
		}
		if err := informed.LIDs.PutManyLIDMappings(ctx, pairs); err != nil {
			t.Fatal(err)
		}
		if err := other.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1)); err != nil { // both accounts know this pair
			t.Fatal(err)
		}
		check := func(when string, lids any, want map[types.JID]types.JID) {
			t.Helper()
			got, err := lids.(*contacts.LIDStore).GetManyPNsForLIDs(ctx, all)
			if err != nil || !maps.Equal(got, want) {
				t.Errorf("%s: %d numbers, want %d, %v", when, len(got), len(want), err)
			}
		}
		one := map[types.JID]types.JID{storetest.LID(1): storetest.Phone(1)}
		check("informed", informed.LIDs, known)
		check("other account", other.LIDs, one)
		informed.LIDs.(*contacts.LIDStore).ClearCaches()
		other.LIDs.(*contacts.LIDStore).ClearCaches()
		check("informed, without the cache", informed.LIDs, known)
		check("other account, without the cache", other.LIDs, one)
		next := storetest.Open(t, url, "n2")
		for c, want := range map[ownership.Cliente]map[types.JID]types.JID{51: known, 52: one} {
			_, device, _ := storetest.PairedAccount(t, next, c, 20, "")
			check("after a takeover", device.LIDs, want)
		}
	})
}
