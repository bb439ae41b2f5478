package emulator

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/libsignal/ecc"
	"go.mau.fi/whatsmeow/proto/waAdv"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/bench/emulator/vouch"
)

// signedList parses a <key-index-list> and verifies its signature and timestamp, as the strictest client does.
func signedList(t *testing.T, e *Emulator, n *node, number string) *waAdv.ADVKeyIndexList {
	t.Helper()
	var signed waAdv.ADVSignedKeyIndexList
	if err := proto.Unmarshal(stanza.ChildBytes(n, "key-index-list"), &signed); err != nil {
		t.Fatal(err)
	}
	key, ok := e.IdentityKey(lidJID(number))
	if !ok {
		t.Fatal("unregistered number ", number)
	}
	if !slices.Equal(signed.AccountSignatureKey, key[:]) || len(signed.AccountSignature) != 64 {
		t.Fatalf("list of %s: signed by %x with %d bytes", number, signed.AccountSignatureKey, len(signed.AccountSignature))
	}
	message := append([]byte{6, 2}, signed.Details...)
	if !ecc.VerifySignature(ecc.NewDjbECPublicKey(key), message, [64]byte(signed.AccountSignature)) {
		t.Fatal("the list's signature does not verify")
	}
	list := &waAdv.ADVKeyIndexList{}
	if err := proto.Unmarshal(signed.Details, list); err != nil {
		t.Fatal(err)
	}
	index, _ := stanza.Child(n, "key-index-list")
	if stanza.Text(index, "ts") != fmt.Sprint(list.GetTimestamp()) {
		t.Fatalf("ts attribute is %s, want the list's timestamp %d", stanza.Text(index, "ts"), list.GetTimestamp())
	}
	return list
}

// rawIDOf returns the account's raw ID from a device's own identity.
func rawIDOf(t *testing.T, w *rawClient) uint32 {
	t.Helper()
	var details waAdv.ADVDeviceIdentity
	if err := proto.Unmarshal(w.device.Account.Details, &details); err != nil {
		t.Fatal(err)
	}
	return details.GetRawID()
}

// usync queries one protocol for one user and returns that user's entry.
func (w *rawClient) usync(queryContext string, protocol, user node) *node {
	w.t.Helper()
	resp := w.query("usync", "get", el("usync",
		attrs{"sid": "1", "mode": "query", "last": "true", "index": "0", "context": queryContext},
		el("query", nil, protocol), el("list", nil, user)))
	usync, _ := stanza.Child(resp, "usync")
	list, _ := stanza.Child(usync, "list")
	found, ok := stanza.Child(list, "user")
	if !ok {
		w.t.Fatalf("no entry for %v in %v", user, resp)
	}
	return found
}

// contact looks up a phone number, which may be formatted.
func (w *rawClient) contact(formatted string) (user, contact *node) {
	w.t.Helper()
	user = w.usync("interactive", el("contact", nil), el("user", nil, node{Tag: "contact", Content: []byte(formatted)}))
	contact, ok := stanza.Child(user, "contact")
	if !ok {
		w.t.Fatalf("%q: %v", formatted, user)
	}
	return user, contact
}

// devicesOf queries a user's devices by phone number JID or LID.
func (w *rawClient) devicesOf(j types.JID) (user, devices *node) {
	w.t.Helper()
	user = w.usync("message", el("devices", attrs{"version": "2"}), el("user", attrs{"jid": j}))
	devices, ok := stanza.Child(user, "devices")
	if !ok {
		w.t.Fatal(user)
	}
	return user, devices
}

// Device lists in query results and notifications are signed by the account, and all have the same raw ID.
func TestDeviceListsAreSigned(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, beto)
	w := newRawClient(t, e, ana)
	w.login(loginOptions{})
	_, devices := w.devicesOf(lidJID(beto))
	alone := signedList(t, e, devices, beto)
	if !slices.Equal(alone.ValidIndexes, []uint32{0}) || alone.GetCurrentIndex() != 0 {
		t.Fatalf("list without linked devices: %v", alone)
	}
	first, second := newRawClient(t, e, beto), newRawClient(t, e, beto)
	if rawIDOf(t, first) != alone.GetRawID() || rawIDOf(t, second) != alone.GetRawID() || rawIDOf(t, w) == alone.GetRawID() {
		t.Fatal("want the same raw ID within an account, and different ones across accounts")
	}
	for _, want := range [][]uint32{{0, 1}, {0, 1}, {0, 1, 2}, {0, 1, 2}} { // each change arrives in both address forms
		n := w.next("notification", nil)
		add, ok := stanza.Child(n, "add")
		if !ok {
			t.Fatal(n)
		}
		list := signedList(t, e, add, beto)
		if !slices.Equal(list.ValidIndexes, want) || list.GetRawID() != alone.GetRawID() || list.GetTimestamp() <= alone.GetTimestamp() {
			t.Fatalf("list %v, want %v after %d", list, want, alone.GetTimestamp())
		}
	}
	for _, form := range []types.JID{lidJID(beto), userJID(beto)} {
		_, devices = w.devicesOf(form)
		if list := signedList(t, e, devices, beto); !slices.Equal(list.ValidIndexes, []uint32{0, 1, 2}) || list.GetCurrentIndex() != 2 {
			t.Fatalf("queried list: %v", list)
		}
	}
	if err := e.Unlink(beto, beto+":1@s.whatsapp.net"); err != nil {
		t.Fatal(err)
	}
	remove, ok := stanza.Child(w.next("notification", nil), "remove")
	if !ok {
		t.Fatal("the notification has no <remove>")
	}
	if list := signedList(t, e, remove, beto); !slices.Equal(list.ValidIndexes, []uint32{0, 2}) || list.GetCurrentIndex() != 2 {
		t.Fatalf("after the removal: %v", list)
	}
}

// Contacts and the account's own devices are notified both by phone number and by LID.
func TestDeviceChangesAreAnnouncedInBothForms(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, beto)
	w, own := newRawClient(t, e, ana), newRawClient(t, e, beto)
	w.login(loginOptions{})
	own.login(loginOptions{})
	w.devicesOf(userJID(beto))
	second := newRawClient(t, e, beto)
	check := func(to *rawClient, change string, want []string) {
		t.Helper()
		forms := map[types.JID]bool{}
		for range 2 {
			n := to.next("notification", func(n *node) bool { return stanza.Text(n, "type") == "devices" })
			changed, ok := stanza.Child(n, change)
			if !ok {
				t.Fatalf("no %s: %v", change, n)
			}
			device, _ := stanza.Child(changed, "device")
			from, j := stanza.JID(n, "from"), stanza.JID(device, "jid")
			if j.User != from.User || j.Server != from.Server || j.Device != second.device.ID.Device || stanza.Number(device, "key-index") != 2 {
				t.Fatalf("notification from %s has the wrong device: %v", from, device)
			}
			var list []types.JID
			for _, name := range want {
				jid, _ := types.ParseJID(from.User + name + "@" + from.Server)
				list = append(list, jid)
			}
			if stanza.Text(changed, "device_hash") != vouch.Hash(list) {
				t.Fatalf("%s: got hash %s, want the hash of %v", from, stanza.Text(changed, "device_hash"), list)
			}
			forms[from] = true
		}
		if !forms[lidJID(beto)] || !forms[userJID(beto)] {
			t.Fatalf("announced by %v, want both address forms", forms)
		}
	}
	check(w, "add", []string{"", ":1", ":2"})
	check(own, "add", []string{"", ":1", ":2"})
	if err := e.Unlink(beto, second.device.ID.String()); err != nil {
		t.Fatal(err)
	}
	check(w, "remove", []string{"", ":1"})
	check(own, "remove", []string{"", ":1"})
}

// Formatted phone numbers are accepted everywhere, but a lookup matches only with a "+".
func TestFormattedNumbersAreAccepted(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	const german = "491520000702"
	addPhones(t, e, german)
	w := newRawClient(t, e, ana)
	w.login(loginOptions{})
	for _, formatted := range []string{
		german, "+" + german, "+49 1520 000702", "+49 (1520) 000-702", "\u202a+49\u00a01520\u00a0000702\u202c", german + "@s.whatsapp.net",
	} {
		kind := "out"
		if strings.Contains(formatted, "+") {
			kind = "in"
		}
		user, contact := w.contact(formatted)
		if stanza.JID(user, "jid") != userJID(german) || stanza.Text(contact, "type") != kind || string(stanza.Bytes(contact)) != formatted {
			t.Fatalf("%q: %v", formatted, user)
		}
		id, err := e.SendMessage(german, ana, "hola a "+formatted)
		if err != nil {
			t.Fatal(err)
		}
		w.next("message", func(n *node) bool { return stanza.Text(n, "id") == id })
		if _, err := e.Inbox(formatted); err != nil {
			t.Fatal(formatted, err)
		}
	}
	for _, to := range []string{"+54 9 11 0000-0001", ana + "@c.us", ana + "@s.whatsapp.net", server.LIDOf(ana) + "@lid"} {
		if _, err := e.SendMessage(german, to, "hola"); err != nil {
			t.Fatalf("to %s: %v", to, err)
		}
	}
	if _, err := e.AddGroup("grupo", []string{"+49 1520 000702", "+54 9 11 0000-0001", ana + "@s.whatsapp.net"}); err != nil {
		t.Fatal(err)
	}
	if err := e.SetFault(fault.Fault{Kind: fault.Delay, Number: "+49 1520 000702"}); err != nil || e.Faults()[0].Number != german {
		t.Fatal(err, e.Faults())
	}
	user, contact := w.contact("+49 1520 000703")
	if stanza.Text(contact, "type") != "out" || stanza.JID(user, "jid").User != "491520000703" {
		t.Fatal(user)
	}
}
