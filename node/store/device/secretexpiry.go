package device

import (
	"context"
	_ "embed"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store/database"
)

// Message secrets expire by the column expires_at, which ExtendTables adds to whatsmeow's table. A row that is inserted without the
// column may belong to a poll, so it gets the longer lifetime. Such rows come from before the column existed,
// from an import, or from the phone's history.

//go:embed statements/fenced/extend_secret.sql
var extendSecretSQL string

const (
	// secretTTL is how long the secret of an ordinary message is kept. WhatsApp holds a message that refers to it for up to 30 days.
	secretTTL = 35 * 24 * time.Hour
	// PollSecretTTL is how long the secret of a poll or an event is kept, because people answer those much later.
	PollSecretTTL = 365 * 24 * time.Hour
)

// isAnsweredLate reports whether a message is a poll or an event, whose secret needs PollSecretTTL. whatsmeow stores a secret without
// saying what kind of message it belongs to.
func isAnsweredLate(in account.Incoming) bool { return in.Kind == "poll" || in.Kind == "event" }

// extendSecret gives the stored secret of a received poll or event its longer lifetime, and does nothing for other messages.
func (ib *Inbox) extendSecret(ctx context.Context, in account.Incoming) error {
	if !isAnsweredLate(in) {
		return nil
	}
	s, err := ib.container.currentStores()
	if err != nil {
		return nil // without a device there are no secrets
	}
	_, err = ib.guard.ExecChecked(ctx, extendSecretSQL, s.inner.JID, withoutDevice(in.Chat), withoutDevice(in.Sender), in.MessageID,
		PollSecretTTL.Microseconds())
	return database.IgnoreRejected(err)
}

func withoutDevice(address string) string {
	jid, err := types.ParseJID(address)
	if err != nil {
		return address
	}
	return jid.ToNonAD().String()
}
