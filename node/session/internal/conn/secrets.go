package conn

import (
	"context"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"go.mau.fi/whatsmeow/util/hkdfutil"
)

// A message's secret is the key of its reporting token, and of the encrypted votes, reactions, comments and edits that refer to it.
// Phones keep the secret of the first copy that they get, so every attempt on every node must use the same one. The secret of a sent
// message is therefore derived from the device's identity key and the message's ID, which also saves a write per send.

// deriveSecret returns the secret of a message that the device sends. The formula must not change: all releases have to agree on it.
func deriveSecret(device *wastore.Device, id types.MessageID) []byte {
	return hkdfutil.SHA256(device.IdentityKey.Priv[:], nil, []byte("session-manager message secret "+id), 32)
}

// derivedOnly is the context key that marks a send whose secret is not stored.
type derivedOnly struct{}

// SetMessageSecret gives a message its secret where whatsmeow would generate a random one, and returns the context for SendMessage.
// Only the secret of a poll is also stored, so that another gateway can read its votes after an export.
func SetMessageSecret(ctx context.Context, client *whatsmeow.Client, m *waE2E.Message, id types.MessageID) context.Context {
	//lint:ignore SA1019 whatsmeow decides which messages get a secret
	if !client.DangerousInternals().ShouldIncludeReportingToken(m) {
		return ctx
	}
	if m.MessageContextInfo == nil {
		m.MessageContextInfo = new(waE2E.MessageContextInfo)
	}
	m.MessageContextInfo.MessageSecret = deriveSecret(client.Store, id)
	if m.PollCreationMessage != nil {
		return ctx
	}
	return context.WithValue(ctx, derivedOnly{}, true)
}

// keepSecretInRetry runs in PreRetryCallback. The account's own devices read a secret from the wrapper around a sent message,
// and whatsmeow leaves it out there when it handles their retry receipts.
func keepSecretInRetry(_ *events.Receipt, _ types.MessageID, _ int, m *waE2E.Message) bool {
	if sent := m.GetDeviceSentMessage(); sent != nil {
		m.MessageContextInfo = sent.GetMessage().GetMessageContextInfo()
	}
	return true
}

// derivedSecrets adds the secrets of sent messages to a device's stored secrets.
type derivedSecrets struct {
	wastore.MsgSecretStore
	device *wastore.Device
}

// PutMessageSecret stores a secret, unless SetMessageSecret has marked the context.
func (d derivedSecrets) PutMessageSecret(ctx context.Context, chat, sender types.JID, id types.MessageID, secret []byte) error {
	if ctx.Value(derivedOnly{}) != nil {
		return nil
	}
	return d.MsgSecretStore.PutMessageSecret(ctx, chat, sender, id, secret)
}

// GetMessageSecret returns the stored secret of a message, or else the derived one if the account is the sender. The derived secret is
// wrong for a message from another of the account's devices, so decryption fails as it would without a secret.
//
// whatsmeow tries both sender and the returned address when it decrypts, so a derived secret comes with the account's other address.
func (d derivedSecrets) GetMessageSecret(ctx context.Context, chat, sender types.JID, id types.MessageID) ([]byte, types.JID, error) {
	secret, stored, err := d.MsgSecretStore.GetMessageSecret(ctx, chat, sender, id)
	if secret != nil || err != nil {
		return secret, stored, err
	}
	switch phone, lid := d.device.GetJID().ToNonAD(), d.device.GetLID().ToNonAD(); sender.ToNonAD() {
	case phone:
		return deriveSecret(d.device, id), lid, nil
	case lid:
		return deriveSecret(d.device, id), phone, nil
	}
	return nil, stored, nil
}
