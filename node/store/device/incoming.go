package device

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

// An incoming event is identified by its sender and the message ID that the sender chose. The chat isn't part of the
// identity, because a chat has two addresses. A sender has two as well: the identity uses the LID if it is known, and
// an event stored earlier under the phone number is still found. An undecryptable or provisional message has a separate
// identity, and the readable message replaces it: see put_event.sql.

var (
	//go:embed statements/fenced/put_event.sql
	putEventSQL string
	//go:embed statements/fenced/put_received.sql
	putReceivedSQL string
)

// Inbox stores the events that an account receives, together with their message secrets and the pending decryption.
type Inbox struct {
	// OnErased is called when PutIncoming has skipped a message, with the JID of the erased person.
	OnErased func(ctx context.Context, jid, messageID string) error

	guard     *fence.Guard
	container *Container
	secrets   pendingSecrets
	omitted   atomic.Pointer[[32]byte] // the hash of the last message that was stored without its plaintext
}

// PutIncoming stores an incoming event. Storing it again has no effect. It returns ErrValueRejected if the database
// rejects the event. Erasures apply to an event that precedes them, such as a redelivered message.
func (ib *Inbox) PutIncoming(ctx context.Context, in account.Incoming) error {
	marks := ib.container.parts.Marks
	endWrite := sync.OnceFunc(marks.BeginWrite())
	defer endWrite()
	erasedJID, err := marks.Redact(ctx, &in)
	if err != nil {
		return err
	}

	secret := ib.secrets.take(in.MessageID)
	if erasedJID != "" {
		endWrite() // OnErased waits for writes
		return ib.OnErased(ctx, erasedJID, in.MessageID)
	}

	if secret != nil && isAnsweredLate(in) {
		secret.ttl = PollSecretTTL
	}
	alone := secret == nil
	err = ib.withPending(ctx, func(ctx context.Context, d *decryption) error {
		if alone = alone && d == nil; alone {
			return ib.put(ctx, seal.Write{}, in, nil, nil)
		}
		return ib.putWith(ctx, in, d, secret)
	})
	if err != nil && secret != nil {
		ib.secrets.add(secret)
	}
	if errors.Is(err, account.ErrValueRejected) && !alone { // the event itself may be fine; the rest is stored before the acknowledgement
		return ib.put(ctx, seal.Write{}, in, nil, nil)
	}
	return err
}

// putWith stores an event with a decryption and a secret, either of which may be nil. It omits a plaintext that no redelivery needs.
func (ib *Inbox) putWith(ctx context.Context, in account.Incoming, d *decryption, secret *messageSecret) error {
	omit := in.Final && d != nil && !d.failed && d.isOf(in, secret) // a failed write may have stored the plaintext
	if omit {
		d = d.withoutPlaintext()
	}

	err := withSealing(ctx, ib.guard, func(w seal.Write) error { return ib.put(ctx, w, in, d, secret) })
	if err == nil && omit {
		ib.omitted.Store((*[32]byte)(d.plaintext.key))
	}
	return err
}

// withPending calls put with the decryption that it should store, which may be nil.
func (ib *Inbox) withPending(ctx context.Context, put func(context.Context, *decryption) error) error {
	s, err := ib.container.currentStores()
	if err != nil {
		return put(ctx, nil) // an account without a device has decrypted nothing
	}
	return s.sessions.ratchets.handOver(ctx, put)
}

// put stores an event, its entry in the index, a decryption and a secret in one commit. d and secret may be nil; w is needed only for
// them.
func (ib *Inbox) put(ctx context.Context, w seal.Write, in account.Incoming, d *decryption, secret *messageSecret) error {
	e, err := ib.newEvent(ctx, w, in, d, secret)
	if err != nil {
		return err
	}
	return ib.container.parts.Log.AppendOnce(ctx, e.Event, e.Put)
}

// PutImported stores events from the phone's history in one commit. It skips duplicates, and the events that the database rejects.
// Erasures apply to the events that precede them.
func (ib *Inbox) PutImported(ctx context.Context, list []account.Incoming) (err error) {
	defer ib.container.parts.Marks.BeginWrite()()
	if list, err = ib.applyErasures(ctx, list); err != nil {
		return err
	}

	events := make([]eventlog.NewEvent, len(list))
	for i, in := range list {
		if events[i], err = ib.newEvent(ctx, seal.Write{}, in, nil, nil); err != nil {
			return err
		}
	}

	return database.PutSkippingRejected(events, func(events []eventlog.NewEvent) error {
		return ib.container.parts.Log.AppendAll(ctx, func(context.Context) ([]eventlog.NewEvent, error) { return events, nil })
	})
}

// newEvent prepares what put stores.
func (ib *Inbox) newEvent(
	ctx context.Context, w seal.Write, in account.Incoming, d *decryption, secret *messageSecret,
) (eventlog.NewEvent, error) {
	e := account.Event{Name: cmp.Or(in.Event, account.EventMessage), At: in.Timestamp, Payload: in.JSON}
	if e.Payload == nil {
		e.Payload = []byte("{}")
	}
	lid, pn, other := contacts.SplitAddresses(in.Sender, in.SenderAlt)
	if lid == nil && pn != nil { // WhatsApp nearly always sends the LID
		known, err := ib.knownLID(ctx, pn.(string))
		if err != nil {
			return eventlog.NewEvent{}, err
		}
		lid = known
	}

	entry := chatindex.EntryOf(e.Name, e.Payload)
	return eventlog.NewEvent{Event: e, Put: func(ctx context.Context, e account.Event) (int64, error) {
		if err := ib.extendSecret(ctx, in); err != nil {
			return 0, err
		}
		args := []any{lid, pn, other, database.SafeKey(in.MessageID), e.Sequence, e.ID, e.Name, database.Micros(e.At),
			string(e.Payload), in.Payload, e.Node, e.Name == account.EventUndecryptable || in.Provisional}
		if ib.guard.DB.HasWritableCTEs() {
			return ib.guard.ExecRaw(ctx, putReceivedSQL, slices.Concat(args, d.args(w), secret.args(w), entry.Args())...)
		}
		if d != nil {
			if err := d.putEach(ctx, ib.guard, w); err != nil {
				return 0, err
			}
		}
		if secret != nil {
			if err := ib.putSecret(ctx, w, secret); err != nil {
				return 0, err
			}
		}
		n, err := ib.guard.ExecRaw(ctx, putEventSQL, args...)
		if err != nil || n == 0 {
			return 0, err
		}
		return n, entry.Put(ctx, ib.guard, e.Sequence)
	}}, nil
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
