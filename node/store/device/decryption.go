package device

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"slices"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

// A decryption isn't stored immediately. It stays pending, so that it can share the commit of its message's event. An account has at most
// one pending decryption, which the first of these stores:
//
//   - the next incoming event (handOver). Any will do, because the plaintext is stored too unless the event is the message's own;
//   - the next holder of the ratchet lock, and anyone who uses a sender key (lock, flush). So no send, and no lookup of a redelivered
//     message, sees a step that isn't stored;
//   - ClearBufferedEventPlaintext, which whatsmeow calls before it acknowledges a message, with or without an event.
//
// A crash before that is harmless: the message wasn't acknowledged, and the next owner decrypts it again from the stored ratchet. After a
// failed write the decryption stays pending. Repeating the write has no effect, as long as no later step is stored in between (write).
//
// whatsmeow skips ClearBufferedEventPlaintext for a plaintext that it can't parse. If that step is lost, the ratchet treats the message as
// one that never arrived.
//
// Three kinds of decryption are stored immediately: one that writes more than a step, such as the first message from a device; one without
// a failure handler, because only that can stop the acknowledgement (rule 12); and one of a message from the account's own devices, because
// whatsmeow confirms their protocol messages before any handler runs.

//go:embed statements/fenced/put_decrypted.sql
var putDecryptedSQL string

// decryption collects what whatsmeow stores while it decrypts one message. Usually that is a step of one ratchet or of
// a group's sender key, and the plaintext. They are stored together afterwards, so that no transaction lasts as long as a decryption.
type decryption struct {
	device     string            // JID of the device that received the message
	ratchets   map[string][]byte // by Signal address
	senderKey  *senderKey        // nil if no sender key has advanced
	plaintext  *bufferedEvent    // nil if there is none
	extra      []fencedWrite     // for the first message from a device: its identity key, and the removal of the prekey
	overflowed bool              // there is more to store, as after a change of identity, so it is repeated in a transaction
	failed     bool              // a write of it has failed, and may still be running
}

// fencedWrite is one of the statements in statements/fenced, with its arguments.
type fencedWrite struct {
	statement string
	args      []any
}

// senderKey is the sender key of a group's member.
type senderKey struct {
	group, member string
	key           []byte
}

// args returns the arguments of put_sender_key.sql that follow the device. They are all NULL if k is nil.
func (k *senderKey) args(w seal.Write) []any {
	if k == nil {
		return make([]any, 3)
	}
	return []any{k.group, k.member, w.Seal(senderKeyColumn, k.key)}
}

// bufferedEvent is a row of whatsmeow_event_buffer.
type bufferedEvent struct {
	key, plaintext   []byte
	sentAt, storedAt time.Time
}

// args returns the arguments of put_buffered.sql that follow the device.
func (e *bufferedEvent) args(w seal.Write) []any {
	return []any{e.key, w.Seal(bufferedColumn, e.plaintext), e.sentAt.Unix(), e.storedAt.UnixMilli()}
}

// Overflow implements fence.Collector.
func (d *decryption) Overflow() { d.overflowed = true }

// decryptionOf returns the single-statement decryption that ctx belongs to, or nil.
func decryptionOf(ctx context.Context, guard *fence.Guard) *decryption {
	d, _ := guard.Collector(ctx).(*decryption)
	return d
}

// isFromAccount reports whether the message is a direct one from another device of the receiving account.
func (d *decryption) isFromAccount(receiver *wastore.Device) bool {
	for address := range d.ratchets {
		if user := signalUser(address); user == receiver.GetJID().SignalAddressUser() || user == receiver.GetLID().SignalAddressUser() {
			return true
		}
	}
	return false
}

// messageSecretSize is the number of random bytes in a message's secret.
const messageSecretSize = 32

// isOf reports whether d decrypted the message with this event and secret. whatsmeow doesn't say which message it decrypts, and handlers
// can overlap, so the plaintext must contain the secret. A later message may quote that, so the times must match too.
func (d *decryption) isOf(in account.Incoming, secret *messageSecret) bool {
	return secret != nil && len(secret.key) == messageSecretSize &&
		d.plaintext.sentAt.Equal(in.Timestamp) && bytes.Contains(d.plaintext.plaintext, secret.key)
}

// withoutPlaintext returns a copy that records the message as handled. d keeps its plaintext, because it stays pending if the write fails.
func (d *decryption) withoutPlaintext() *decryption {
	row := *d.plaintext
	row.plaintext = nil

	handled := *d
	handled.plaintext = &row
	return &handled
}

// args returns the arguments of put_decrypted.sql. They are all NULL if d is nil.
func (d *decryption) args(w seal.Write) []any {
	if d == nil {
		return make([]any, 10)
	}
	addresses, list := sealRatchets(w, d.ratchets)
	return slices.Concat([]any{d.device, addresses, list}, d.senderKey.args(w), d.plaintext.args(w))
}

// put stores the decryption in a commit without an event.
func (d *decryption) put(ctx context.Context, guard *fence.Guard) error {
	return withSealing(ctx, guard, func(w seal.Write) error {
		if !guard.DB.HasWritableCTEs() || len(d.extra) > 0 {
			return guard.Fail(ctx, guard.TransactShared(ctx, func(ctx context.Context) error { return d.putEach(ctx, guard, w) }))
		}
		_, err := guard.ExecChecked(ctx, putDecryptedSQL, d.args(w)...)
		return err
	})
}

// putEach is the equivalent of put_decrypted.sql with a statement for each table, and also runs the extra writes. ctx must belong to a
// transaction. It returns errors untranslated.
func (d *decryption) putEach(ctx context.Context, guard *fence.Guard, w seal.Write) error {
	n, err := guard.ExecRaw(ctx, putBufferedSQL, append([]any{d.device}, d.plaintext.args(w)...)...)
	if err == nil && n == 0 {
		err = guard.CheckFence(ctx)
	}
	if err == nil && len(d.ratchets) > 0 {
		addresses, list := sealRatchets(w, d.ratchets)
		_, err = guard.ExecRaw(ctx, putRatchetsSQL, d.device, addresses, list)
	}
	if err == nil && d.senderKey != nil {
		_, err = guard.ExecRaw(ctx, putSenderKeySQL, append([]any{d.device}, d.senderKey.args(w)...)...)
	}
	for _, write := range d.extra {
		if err == nil {
			_, err = guard.ExecRaw(ctx, write.statement, write.args...)
		}
	}
	return err
}

// putPending stores the pending decryption, if there is one. The caller holds the lock.
func (r *ratchets) putPending(ctx context.Context) error {
	d := r.pending.Load()
	if d == nil {
		return nil
	}
	err := r.write(ctx, d, func(ctx context.Context, d *decryption) error { return d.put(ctx, r.guard) })
	if errors.Is(err, account.ErrValueRejected) { // keeping it would block the account's ratchets for good
		r.forget(d.ratchets)
	} else if err != nil {
		return err
	}
	r.pending.Store(nil)
	return nil
}

// write stores d with put. The caller holds the lock. On Postgres, a statement that timed out may still commit, and would then undo all
// later steps of its ratchet. So a repeat first waits until that statement has ended.
func (r *ratchets) write(ctx context.Context, d *decryption, put func(context.Context, *decryption) error) error {
	return r.guard.RunUninterrupted(ctx, func(ctx context.Context) error {
		if d.failed && r.guard.DB.HasWritableCTEs() {
			if err := r.guard.AwaitWrites(ctx); err != nil {
				return err
			}
		}
		err := put(ctx, d)
		d.failed = err != nil
		return err
	})
}

// flush returns when no decryption is pending. The lock's holder may call it too, because nothing is pending for it.
func (r *ratchets) flush(ctx context.Context) error {
	if r.pending.Load() == nil {
		return nil
	}
	err := r.lock(ctx)
	if err == nil {
		r.unlock()
	}
	return err
}

// handOver calls put with the pending decryption, which counts as stored if put succeeds. It doesn't wait for the lock: put gets nil if
// nothing is pending, or if the lock has a holder, who stores the decryption instead.
func (r *ratchets) handOver(ctx context.Context, put func(context.Context, *decryption) error) error {
	if r.pending.Load() == nil {
		return put(ctx, nil)
	}
	select {
	case r.sem <- struct{}{}:
		defer r.unlock()
	default:
		return put(ctx, nil)
	}
	d := r.pending.Load()
	if d == nil { // the previous holder has stored it
		return put(ctx, nil)
	}
	err := r.write(ctx, d, put)
	if err == nil {
		r.pending.Store(nil)
	}
	return err
}
