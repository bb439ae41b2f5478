package device

import (
	"cmp"
	"context"
	_ "embed"
	"slices"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/store/fence"
)

var (
	//go:embed statements/fenced/put_decrypted.sql
	putDecryptedSQL string
	//go:embed statements/fenced/put_sender_key.sql
	putSenderKeySQL string
)

// eventBuffer implements whatsmeow's EventBuffer: the plaintexts of incoming messages until they are handled (this file), and
// those of outgoing messages for retry receipts (texts.go).
type eventBuffer struct {
	*scope
	texts texts
}

func (b *eventBuffer) GetBufferedEvent(ctx context.Context, hash [32]byte) (*wastore.BufferedEvent, error) {
	if err := b.stores.sessions.awaitStep(ctx); err != nil { // the previous connection may still be decrypting this message
		return nil, err
	}
	return fence.Read(ctx, b.guard, func(ctx context.Context) (*wastore.BufferedEvent, error) {
		return b.inner.GetBufferedEvent(ctx, hash)
	})
}

// decryption collects what whatsmeow stores while it decrypts one message. Usually that is a step of one ratchet or of
// a group's sender key, and the plaintext. They are stored together afterwards, so that no transaction lasts as long as a decryption.
type decryption struct {
	ratchets  map[string][]byte // by Signal address
	chain     []any             // group, member, sender key; nil if none has stepped
	plaintext []any             // hash, plaintext, times; nil if there is none
	more      bool              // there is more to store, which takes a transaction
}

// Overflow implements fence.Collector.
func (d *decryption) Overflow() { d.more = true }

// decryptionOf returns the single-statement decryption that ctx belongs to, or nil.
func decryptionOf(ctx context.Context, guard *fence.Guard) *decryption {
	d, _ := guard.Collector(ctx).(*decryption)
	return d
}

// DoDecryptionTxn runs a decryption. It stores the ratchet's step and the plaintext atomically.
func (b *eventBuffer) DoDecryptionTxn(ctx context.Context, fn func(context.Context) error) error {
	return b.stores.sessions.step(ctx, func(ctx context.Context) error {
		return b.guard.RunUninterrupted(ctx, func(ctx context.Context) error {
			if !b.guard.InTransaction(ctx) {
				if done, err := b.decryptAtOnce(ctx, fn); done {
					return err
				}
			}
			return b.decryptInTxn(ctx, fn)
		})
	})
}

// decryptAtOnce runs fn and stores the result afterwards. If that isn't possible, it stores nothing and returns
// done = false.
func (b *eventBuffer) decryptAtOnce(ctx context.Context, fn func(context.Context) error) (done bool, err error) {
	d := &decryption{ratchets: make(map[string][]byte)}
	defer func() {
		if !done || err != nil {
			b.stores.sessions.ratchets.forget()
		}
	}()
	if err := fn(b.guard.WithCollector(ctx, d)); err != nil && !d.more {
		return true, err
	}
	if d.more || d.plaintext == nil {
		return false, nil
	}
	if !b.guard.DB.HasWritableCTEs() {
		return true, b.guard.Fail(ctx, b.guard.RunInGroup(ctx, func(ctx context.Context) error { return b.putDecrypted(ctx, d) }))
	}
	addresses, list := sortedRatchets(d.ratchets)
	chain := d.chain
	if chain == nil {
		chain = []any{nil, nil, nil}
	}
	n, err := b.guard.Exec(ctx, putDecryptedSQL, slices.Concat([]any{b.inner.JID, addresses, list}, chain, d.plaintext)...)
	if err == nil && n == 0 {
		err = b.guard.MarkFenced()
	}
	return true, err
}

// putDecrypted is put_decrypted.sql for a database that needs a statement for each table.
func (b *eventBuffer) putDecrypted(ctx context.Context, d *decryption) error {
	n, err := b.guard.ExecRaw(ctx, putPieceSQL, append([]any{b.inner.JID}, d.plaintext...)...)
	if err == nil && n == 0 {
		err = b.guard.CheckFence(ctx)
	}
	if err == nil && len(d.ratchets) > 0 {
		addresses, list := sortedRatchets(d.ratchets)
		_, err = b.guard.ExecRaw(ctx, putRatchetsSQL, b.inner.JID, addresses, list)
	}
	if err == nil && d.chain != nil {
		_, err = b.guard.ExecRaw(ctx, putSenderKeySQL, append([]any{b.inner.JID}, d.chain...)...)
	}
	return err
}

// decryptInTxn runs fn in a transaction, and retries it after a conflict.
func (b *eventBuffer) decryptInTxn(ctx context.Context, fn func(context.Context) error) error {
	var decrypted error
	again := false
	err := b.guard.TransactRaw(ctx, func(ctx context.Context) error {
		if again {
			b.stores.clearCaches()
			b.stores.sessions.ratchets.forget()
		}
		again = true
		decrypted = fn(ctx)
		return decrypted
	})
	if err != nil { // the writes of fn were rolled back
		b.stores.clearCaches()
		b.stores.sessions.ratchets.forget()
	}
	if decrypted != nil {
		return decrypted // fn's own error; the store has already reported its failures
	}
	return b.guard.Fail(ctx, err)
}

func (b *eventBuffer) PutBufferedEvent(ctx context.Context, hash [32]byte, plaintext []byte, serverTime time.Time) error {
	if d := decryptionOf(ctx, b.guard); d != nil && d.plaintext == nil {
		d.plaintext = []any{hash[:], plaintext, serverTime.Unix(), time.Now().UnixMilli()}
		return b.guard.Check()
	}
	return b.guard.Transact(ctx, func(ctx context.Context) error { return b.inner.PutBufferedEvent(ctx, hash, plaintext, serverTime) })
}

// ClearBufferedEventPlaintext schedules the deletion of a handled message's plaintext. The record that the message was
// handled stays. whatsmeow calls it before it acknowledges the message. It fails if the connection has ended (overlap.go).
func (b *eventBuffer) ClearBufferedEventPlaintext(ctx context.Context, hash [32]byte) error {
	if err := cmp.Or(b.guard.Check(), ctx.Err(), b.container.inbox.storeSecrets(ctx)); err != nil {
		return err
	}
	b.container.store.handled.add(b.guard, handled{b.inner.JID, hash[:]})
	b.container.store.handled.Schedule()
	return nil
}

// DeleteOldBufferedHashes deletes old hashes of this device. whatsmeow's own method goes through those of all devices.
func (b *eventBuffer) DeleteOldBufferedHashes(ctx context.Context) error {
	return b.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := b.guard.DB.Exec(ctx, "DELETE FROM whatsmeow_event_buffer WHERE our_jid = $1 AND insert_timestamp < $2",
			b.inner.JID, time.Now().Add(-keepBuffered).UnixMilli())
		return err
	})
}

// keepBuffered is how long WhatsApp keeps trying to deliver a message.
const keepBuffered = 14 * 24 * time.Hour
