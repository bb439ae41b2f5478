package device

import (
	"cmp"
	"context"
	_ "embed"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// An incoming event is identified by its sender and the message ID that the sender chose. The chat isn't part of the
// identity, because a chat has two addresses. A sender has two as well: the identity uses the LID if it is known, and
// an event stored earlier under the phone number is still found. An undecryptable or provisional message has a separate
// identity, and the readable message replaces it: see put_event.sql.

//go:embed statements/fenced/put_event.sql
var putEventSQL string

// Inbox stores the events that an account receives, together with their message secrets.
type Inbox struct {
	guard     *fence.Guard
	container *Container
	secrets   pendingSecrets
}

// PutIncoming stores an incoming event. Storing it again has no effect. It returns ErrValueRejected if the database
// rejects the event.
func (ib *Inbox) PutIncoming(ctx context.Context, in account.Incoming) error {
	e := account.Event{Name: cmp.Or(in.Event, account.EventMessage), At: in.Timestamp, Payload: in.JSON}
	if e.Payload == nil {
		e.Payload = []byte("{}")
	}
	lid, pn, other := contacts.SplitAddresses(in.Sender, in.SenderAlt)
	if lid == nil && pn != nil { // WhatsApp nearly always sends the LID
		known, err := ib.knownLID(ctx, pn.(string))
		if err != nil {
			return err
		}
		lid = known
	}
	secrets := ib.secrets.take(in.MessageID)
	err := ib.container.parts.Log.AppendOnce(ctx, e, func(ctx context.Context, e account.Event) (int64, error) {
		if err := ib.putSecrets(ctx, secrets); err != nil {
			return 0, err
		}
		if err := ib.extendSecret(ctx, in); err != nil {
			return 0, err
		}
		return ib.guard.ExecRaw(ctx, putEventSQL, lid, pn, other, database.SafeKey(in.MessageID), e.Sequence, e.ID, e.Name, database.Micros(e.At),
			string(e.Payload), in.Payload, e.Node, e.Name == account.EventUndecryptable || in.Provisional)
	})
	if err != nil {
		ib.secrets.add(secrets...)
	}
	return err
}

// knownLID returns the LID that the account knows for a phone number, or nil.
func (ib *Inbox) knownLID(ctx context.Context, pn string) (any, error) {
	s, err := ib.container.currentStores()
	if err != nil {
		return nil, nil // an account without a device knows no one
	}
	lid, err := s.lids.GetLIDForPN(ctx, types.NewJID(pn, types.DefaultUserServer))
	if lid.IsEmpty() {
		return nil, err
	}
	return lid.User, nil
}
