package storetest

import (
	"context"
	"errors"
	"fmt"
	"testing"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store"
)

// VisiblePhone returns the phone number that an account may see for a LID, or "".
func VisiblePhone(t *testing.T, device *wastore.Device, lid types.JID) string {
	t.Helper()
	pn, err := device.LIDs.GetPNForLID(Context(t), lid)
	if err != nil {
		t.Fatal(err)
	}
	return pn.User
}

// AllStores joins the stores of a device.
type AllStores struct {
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

var _ wastore.AllSessionSpecificStores = (*AllStores)(nil)

// Stores returns the stores of a paired device.
func Stores(d *wastore.Device) *AllStores {
	return &AllStores{
		d.Identities, d.Sessions, d.PreKeys, d.SenderKeys, d.AppStateKeys, d.AppState, d.Contacts, d.ChatSettings, d.MsgSecrets,
		d.PrivacyTokens, d.NCTSalt, d.EventBuffer,
	}
}

// Reserve makes the store calls that whatsmeow makes before it sends a message. It returns the send that is stored
// under the key afterwards.
func Reserve(ctx context.Context, a *store.Account, s *AllStores, send account.Send) (account.Send, error) {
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
