package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow/proto/waAdv"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
	"session-manager/bench/emulator/vouch"
	"session-manager/node/lib/testwait"
)

func TestDeviceListChangesReachContacts(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	sender := pair(t, e, ana)
	sendTo(t, sender, beto, "antes") // caches beto's devices
	second := pair(t, e, beto)
	testwait.Eventually(t, "the announcement to be acknowledged", func() bool {
		for _, d := range e.Devices() {
			if d.Queued > 0 {
				return false
			}
		}
		return true
	})
	id := sendTo(t, sender, beto, "a los dos")
	await(second, func(m *events.Message) bool { return m.Info.ID == id })
	for _, ev := range e.Events(0) {
		if ev.Kind == referee.KindMissed {
			t.Fatalf("a message used a stale device list: %+v", ev)
		}
	}
	if err := e.Unlink(beto, beto+":1@s.whatsapp.net"); err != nil {
		t.Fatal(err)
	}
	await[*events.LoggedOut](second, nil)
	sendTo(t, sender, beto, "al teléfono")
	inboxOf(t, e, beto, 3)
}

// A paired device's prekey bundle includes the identity signed by phone and device, with the same raw ID as the device
// list.
func TestPrekeyBundleIncludesDeviceIdentity(t *testing.T) {
	t.Parallel()
	e := start(t, Options{FewPrekeys: true})
	addPhones(t, e, beto)
	pair(t, e, beto)
	w := newRawClient(t, e, ana)
	w.login(loginOptions{})
	to := lidJID(beto)
	to.Device = 1
	resp := w.query("encrypt", "get", node{Tag: "key", Content: []node{{Tag: "user", Attrs: attrs{"jid": to}}}})
	list, _ := stanza.Child(resp, "list")
	user, ok := stanza.Child(list, "user")
	if !ok {
		t.Fatal(resp)
	}
	var identity waAdv.ADVSignedDeviceIdentity
	if err := proto.Unmarshal(stanza.ChildBytes(user, "device-identity"), &identity); err != nil {
		t.Fatal(err)
	}
	account, _ := e.IdentityKey(to)
	if err := vouch.Check(&identity, account, [32]byte(stanza.ChildBytes(user, "identity"))); err != nil {
		t.Fatal(err)
	}
	var details waAdv.ADVDeviceIdentity
	_, devices := w.devicesOf(lidJID(beto))
	if err := proto.Unmarshal(identity.Details, &details); err != nil || details.GetRawID() != signedList(t, e, devices, beto).GetRawID() {
		t.Fatal(&details, err)
	}
}
