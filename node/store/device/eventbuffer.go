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
	texts textCounter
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
	ratchets   map[string][]byte // by Signal address
	senderKey  []any             // group, member and sender key; nil if no sender key has advanced
	plaintext  []any             // hash, plaintext, times; nil if there is none
	overflowed bool              // there is more to store, which needs a transaction
}

// Overflow implements fence.Collector.
func (d *decryption) Overflow() { d.overflowed = true }

// decryptionOf returns the single-statement decryption that ctx belongs to, or nil.
func decryptionOf(ctx context.Context, guard *fence.Guard) *decryption {
	d, _ := guard.Collector(ctx).(*decryption)
	return d
}

// DoDecryptionTxn runs a decryption. It stores the ratchet's step and the plaintext atomically.
func (b *eventBuffer) DoDecryptionTxn(ctx context.Context, fn func(context.Context) error) error {
	return b.stores.sessions.withLock(ctx, func(ctx context.Context) error {
		return b.guard.RunUninterrupted(ctx, func(ctx context.Context) error {
			if !b.guard.InTransaction(ctx) {
				if done, err := b.decryptAndStore(ctx, fn); done {
					return err
				}
			}
			return b.decryptInTxn(ctx, fn)
		})
	})
}

// decryptAndStore runs fn and then stores what it has collected. If fn has more to store, decryptAndStore stores
// nothing and returns done = false.
func (b *eventBuffer) decryptAndStore(ctx context.Context, fn func(context.Context) error) (done bool, err error) {
	d := &decryption{ratchets: make(map[string][]byte)}
	defer func() {
		if !done || err != nil {
			b.stores.sessions.ratchets.clearCache()
		}
	}()
	if err := fn(b.guard.WithCollector(ctx, d)); err != nil && !d.overflowed {
		return true, err
	}
	if d.overflowed || d.plaintext == nil {
		return false, nil
	}
	if !b.guard.DB.HasWritableCTEs() {
		return true, b.guard.Fail(ctx, b.guard.RunInGroup(ctx, func(ctx context.Context) error { return b.putDecrypted(ctx, d) }))
	}
	addresses, list := sortedRatchets(d.ratchets)
	senderKey := d.senderKey
	if senderKey == nil {
		senderKey = []any{nil, nil, nil}
	}
	n, err := b.guard.Exec(ctx, putDecryptedSQL, slices.Concat([]any{b.inner.JID, addresses, list}, senderKey, d.plaintext)...)
	if err == nil && n == 0 {
		err = b.guard.MarkFenced()
	}
	return true, err
}

// putDecrypted is the equivalent of put_decrypted.sql for SQLite, which needs a statement for each table.
func (b *eventBuffer) putDecrypted(ctx context.Context, d *decryption) error {
	n, err := b.guard.ExecRaw(ctx, putBufferedSQL, append([]any{b.inner.JID}, d.plaintext...)...)
	if err == nil && n == 0 {
		err = b.guard.CheckFence(ctx)
	}
	if err == nil && len(d.ratchets) > 0 {
		addresses, list := sortedRatchets(d.ratchets)
		_, err = b.guard.ExecRaw(ctx, putRatchetsSQL, b.inner.JID, addresses, list)
	}
	if err == nil && d.senderKey != nil {
		_, err = b.guard.ExecRaw(ctx, putSenderKeySQL, append([]any{b.inner.JID}, d.senderKey...)...)
	}
	return err
}

// decryptInTxn runs fn in a transaction, and retries it after a conflict.
func (b *eventBuffer) decryptInTxn(ctx context.Context, fn func(context.Context) error) error {
	var decryptErr error
	isRetry := false
	err := b.guard.TransactRaw(ctx, func(ctx context.Context) error {
		if isRetry {
			b.stores.clearCaches()
			b.stores.sessions.ratchets.clearCache()
		}
		isRetry = true
		decryptErr = fn(ctx)
		return decryptErr
	})
	if err != nil { // the writes of fn were rolled back
		b.stores.clearCaches()
		b.stores.sessions.ratchets.clearCache()
	}
	if decryptErr != nil {
		return decryptErr // fn's own error; the store has already reported its failures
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
	if err := cmp.Or(b.guard.Check(), ctx.Err(), b.container.inbox.flushSecrets(ctx)); err != nil {
		return err
	}
	b.container.store.handled.add(b.guard, handledMessage{b.inner.JID, hash[:]})
	b.container.store.handled.Schedule()
	return nil
}

// DeleteOldBufferedHashes deletes old hashes of this device. whatsmeow's own method goes through those of all devices.
func (b *eventBuffer) DeleteOldBufferedHashes(ctx context.Context) error {
	return b.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := b.guard.DB.Exec(ctx, "DELETE FROM whatsmeow_event_buffer WHERE our_jid = $1 AND insert_timestamp < $2",
			b.inner.JID, time.Now().Add(-bufferTTL).UnixMilli())
		return err
	})
}

// bufferTTL is how long WhatsApp keeps trying to deliver a message.
const bufferTTL = 14 * 24 * time.Hour
