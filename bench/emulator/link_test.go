package emulator

import (
	"errors"
	"slices"
	"testing"

	"go.mau.fi/libsignal/ecc"
	"go.mau.fi/whatsmeow/proto/waAdv"
	"go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"go.mau.fi/whatsmeow/util/keys"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/lib/testwait"
)

// linkRequest returns the request to link a device.
func linkRequest(d *store.Device, number string, oneTime []*keys.PreKey) server.LinkRequest {
	l := server.LinkRequest{
		Number: number, Name: "linked", Registration: d.RegistrationID, Noise: d.NoiseKey.Pub[:], Identity: d.IdentityKey.Pub[:],
		SignedKey: d.SignedPreKey.Pub[:], Signature: d.SignedPreKey.Signature[:],
	}
	for _, key := range oneTime {
		l.OneTimeKeys = append(l.OneTimeKeys, key.Pub[:])
	}
	return l
}

// storeLink saves what pairing would have stored in the device.
func storeLink(t *testing.T, d *store.Device, linked server.LinkResult) {
	t.Helper()
	identity := &waAdv.ADVSignedDeviceIdentity{}
	jid, err1 := types.ParseJID(linked.Device)
	lid, err2 := types.ParseJID(linked.LID)
	if err := errors.Join(err1, err2, proto.Unmarshal(linked.Identity, identity)); err != nil {
		t.Fatal(err)
	}
	message := slices.Concat([]byte{6, 1}, identity.Details, d.IdentityKey.Pub[:], identity.AccountSignatureKey)
	signature := ecc.CalculateSignature(ecc.NewDjbECPrivateKey(*d.IdentityKey.Priv), message)
	identity.DeviceSignature = signature[:]
	d.ID, d.LID, d.Account = &jid, lid, identity
	if err := d.Save(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestDeviceLinkedWithoutPairingSendsAndReceives(t *testing.T) {
	t.Parallel()
	const number, friend = "5491100000001", "5491100000002"
	e := start(t, Options{})
	addPhones(t, e, friend)
	device := openStore(t, "").NewDevice()
	linked, err := e.Link([]server.LinkRequest{linkRequest(device, number, nil)})
	if err != nil || len(linked) != 1 || linked[0].Device != number+":1@s.whatsapp.net" {
		t.Fatal(linked, err)
	}
	storeLink(t, device, linked[0])
	c := newClient(t, e, device)
	c.connect()
	await[*events.Connected](c, nil)
	sendTo(t, c, friend, "hola")
	id, err := e.SendMessage(friend, number, "chau")
	if err != nil {
		t.Fatal(err)
	}
	await(c, func(m *events.Message) bool { return m.Info.ID == id })
	testwait.Eventually(t, "the friend's inbox", func() bool {
		inbox, err := e.Inbox(friend)
		return err == nil && len(inbox) == 1 && inbox[0].Text == "hola"
	})
	if s := e.Stats(); s.Logins != 1 || s.Undecryptable+s.Empty+s.RatchetForks != 0 {
		t.Errorf("stats: %+v", s)
	}
}

// The control API returns what the client must store, and rejects an invalid key without linking the device.
func TestLinkThroughControlAPI(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	ctl := control.Dial("http://" + e.Addr())
	t.Cleanup(ctl.Close)
	container := openStore(t, "")
	good := linkRequest(container.NewDevice(), "5491100000001", []*keys.PreKey{keys.NewPreKey(1), keys.NewPreKey(2)})
	other := linkRequest(container.NewDevice(), "5491100000001", nil)
	bad := linkRequest(container.NewDevice(), "5491100000002", nil)
	bad.Signature = make([]byte, 64)
	linked, err := ctl.Link(t.Context(), []server.LinkRequest{good, other})
	if err != nil || len(linked) != 2 || linked[1].Device != "5491100000001:2@s.whatsapp.net" || len(linked[1].Identity) == 0 {
		t.Errorf("%+v, %v", linked, err)
	}
	if _, err := ctl.Link(t.Context(), []server.LinkRequest{bad}); !errors.Is(err, server.ErrBadInput) {
		t.Errorf("invalid signature: got %v, want ErrBadInput", err)
	}
	if devices := e.Devices(); len(devices) != 2 {
		t.Errorf("got %d devices, want 2", len(devices))
	}
	first := lidJID("5491100000001")
	first.Device = 1
	for n, want := range []bool{true, true, false} {
		keys := e.KeysOf(first)
		if _, has := stanza.Child(&keys, "key"); has != want {
			t.Errorf("request %d: has a one-time key = %v, want one in the first two requests only", n+1, has)
		}
	}
}
