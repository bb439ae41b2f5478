package device

import (
	"cmp"
	"context"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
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
		event, err := b.inner.GetBufferedEvent(ctx, hash)
		if event == nil || err != nil {
			return nil, err
		}
		if event.Plaintext, err = b.guard.Sealer.Open(ctx, bufferedColumn, event.Plaintext); err != nil {
			return nil, err
		}
		return event, nil
	})
}

// DoDecryptionTxn runs a decryption. The ratchet's step and the plaintext are stored atomically, usually later (decryption.go).
func (b *eventBuffer) DoDecryptionTxn(ctx context.Context, fn func(context.Context) error) error {
	return b.stores.sessions.withLock(ctx, func(ctx context.Context) error {
		return b.guard.RunUninterrupted(ctx, func(ctx context.Context) error {
			if !b.guard.InTransaction(ctx) {
				if done, err := b.decryptAndCollect(ctx, fn); done {
					return err
				}
			}
			return b.decryptInTxn(ctx, fn)
		})
	})
}

// decryptAndCollect runs fn, and stores what it has collected or leaves that pending. If fn has more to store, decryptAndCollect stores
// nothing and returns done = false.
func (b *eventBuffer) decryptAndCollect(ctx context.Context, fn func(context.Context) error) (done bool, err error) {
	d := &decryption{device: b.inner.JID, ratchets: make(map[string][]byte)}
	defer func() {
		if !done || err != nil {
			b.stores.sessions.ratchets.forget(d.ratchets)
		}
	}()
	if err := fn(b.guard.WithCollector(ctx, d)); err != nil && !d.overflowed {
		return true, err
	}
	if d.overflowed || d.plaintext == nil {
		return false, nil
	}
	if len(d.extra) > 0 || !fence.HasFailureHandler(ctx) || d.isFromAccount(b.stores.device.Load()) {
		return true, d.put(ctx, b.guard)
	}
	b.stores.sessions.ratchets.pending.Store(d)
	return true, nil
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
		d.plaintext = &bufferedEvent{hash[:], plaintext, serverTime, time.Now()}
		return b.guard.Check()
	}
	return transactSealing(ctx, b.guard, func(ctx context.Context, w seal.Write) error {
		return b.inner.PutBufferedEvent(ctx, hash, w.Seal(bufferedColumn, plaintext), serverTime)
	})
}

// ClearBufferedEventPlaintext stores what wasn't stored with an event, and schedules the deletion of the handled message's plaintext. The
// record that the message was handled stays. whatsmeow calls it before it acknowledges the message. It fails if the connection has ended
// (overlap.go).
func (b *eventBuffer) ClearBufferedEventPlaintext(ctx context.Context, hash [32]byte) error {
	if err := cmp.Or(b.guard.Check(), ctx.Err()); err != nil {
		return err
	}
	if err := b.stores.sessions.ratchets.flush(ctx); err != nil {
		return err
	}
	if err := b.container.inbox.flushSecrets(ctx); err != nil {
		return err
	}

	if omitted := b.container.inbox.omitted.Load(); omitted != nil && *omitted == hash {
		return nil
	}
	b.container.store.handled.add(b.guard, handledMessage{b.inner.JID, hash[:]})
	b.container.store.handled.Schedule()
	return nil
}

// DeleteOldBufferedHashes does nothing, because purge.Pruner.Sweep deletes old hashes. whatsmeow calls it for the first message after each
// start, so after a failover all accounts would read all their hashes at once.
func (b *eventBuffer) DeleteOldBufferedHashes(context.Context) error {
	return nil
}

// BufferTTL is how long the hash of an incoming message is kept: as long as WhatsApp keeps trying to deliver the message.
const BufferTTL = 14 * 24 * time.Hour
