package store

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"go.mau.fi/whatsmeow/proto/waAdv"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// pairedAccount returns an account whose device has been saved, as after pairing.
func pairedAccount(t *testing.T, s *Store, c ownership.Cliente, revision int64, phone string) (*Account, *wastore.Device, *ownership.Hold) {
	t.Helper()
	a, hold := acquire(t, s, c, revision)
	device, err := a.Container.Device(testContext(t))
	if err != nil {
		t.Fatal(err)
	}
	if device.ID == nil {
		pairAs(t, device, phone)
	}
	a.Guard.Quiesce() // the log is read in the background after a device is loaded
	return a, device, hold
}

// pairAs saves a new device with the phone's number.
func pairAs(t *testing.T, device *wastore.Device, phone string) {
	t.Helper()
	device.ID = &types.JID{User: phone, Device: 1, Server: types.DefaultUserServer}
	device.Account = &waAdv.ADVSignedDeviceIdentity{
		Details: []byte{1}, AccountSignature: make([]byte, 64), AccountSignatureKey: make([]byte, 32), DeviceSignature: make([]byte, 64),
	}
	if err := device.Save(testContext(t)); err != nil {
		t.Fatal(err)
	}
}

// allStores joins the stores of a device.
type allStores struct {
	wastore.IdentityStore
	wastore.SessionStore
	wastore.PreKeyStore
	wastore.SenderKeyStore
	wastore.AppStateSyncKeyStore
	wastore.AppStateStore
	wastore.ContactStore
	wastore.ChatSettingsStore
	wastore.MsgSecretStore
	wastore.PrivacyTokenStore
	wastore.NCTSaltStore
	wastore.EventBuffer
}

var _ wastore.AllSessionSpecificStores = (*allStores)(nil)

// stores returns the stores of a paired device.
func stores(d *wastore.Device) *allStores {
	return &allStores{
		d.Identities, d.Sessions, d.PreKeys, d.SenderKeys, d.AppStateKeys, d.AppState, d.Contacts, d.ChatSettings, d.MsgSecrets,
		d.PrivacyTokens, d.NCTSalt, d.EventBuffer,
	}
}

// reserve makes the store calls that whatsmeow makes before it sends a message. It returns the send that is stored
// under the key afterwards.
func reserve(ctx context.Context, a *Account, s *allStores, send account.Send) (account.Send, error) {
	sending, end := a.Container.BeginSend(ctx, send, true)
	_, loadErr := s.GetManySessions(sending, []string{"them:1"})
	err := errors.Join(loadErr,
		s.AddOutgoingEvent(sending, types.JID{User: "them", Server: types.HiddenUserServer}, send.MessageID, "f", []byte("p")),
		s.PutManySessions(sending, map[string][]byte{"them:1": []byte("of " + send.MessageID)}))
	addresses, duplicate := end()
	switch {
	case duplicate:
		existing, ok, err := a.Sends.StoredSend(ctx, send.Key)
		if err == nil && !ok {
			err = errors.New("the key is taken, but no send is stored")
		}
		return existing, err
	case err != nil:
		return account.Send{}, err
	case len(addresses) != 1 || addresses[0] != "them:1":
		return account.Send{}, fmt.Errorf("stored for %q", addresses)
	}
	return send, nil
}
