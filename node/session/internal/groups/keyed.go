package groups

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/session/internal/send"
)

// keyedRequest is a group request that its caller may retry with the same key. It is stored as a send.
type keyedRequest struct {
	service   *Service
	send      account.Send // the stored record, or the one to store
	duplicate bool         // an earlier attempt has stored the request, and may have applied it
	stored    bool
	body      *send.UnconfirmedSend // nil if the caller gave an idempotency key
}

// beginKeyed starts a keyed request. Such requests run one at a time, so the caller must call end. beginKeyed fails
// with ErrKeyReused, ErrBusy or a store error.
func (s *Service) beginKeyed(ctx context.Context, key string, hash [32]byte) (*keyedRequest, error) {
	select {
	case s.keyedLock <- struct{}{}:
	case <-ctx.Done():
		return nil, account.ErrBusy
	}
	k := &keyedRequest{service: s}
	if err := k.load(ctx, key, hash); err != nil {
		k.end(err)
		return nil, err
	}
	return k, nil
}

// load reads the record that is stored under the key, or prepares a new one.
func (k *keyedRequest) load(ctx context.Context, key string, hash [32]byte) (err error) {
	if autokey.Is(key) {
		if k.body, err = k.service.sender.Unconfirmed.Begin(ctx, key, hash); err != nil {
			return err
		}
		key = k.body.Key()
	}
	if k.send, k.duplicate, err = k.service.store.StoredSend(ctx, key); err != nil {
		return err
	}
	if k.duplicate && k.send.BodyHash != hash {
		return account.ErrKeyReused
	}
	if k.stored = k.duplicate; !k.duplicate {
		k.send = account.Send{Key: key, MessageID: send.MessageID(k.service.conn.Hold.Cliente(), key, hash), BodyHash: hash}
	}
	return nil
}

// store stores the request unless it is stored already. Call it before sending the change to WhatsApp.
func (k *keyedRequest) store(ctx context.Context) error {
	if k.stored {
		return nil
	}
	err := k.service.store.PutRequest(ctx, k.send)
	k.stored = err == nil
	return err
}

// end finishes the request and releases the lock. err is the error that the caller gets.
func (k *keyedRequest) end(err error) {
	if err == nil && k.stored && !k.send.Acked {
		k.service.store.MarkAcked(k.send.Key, time.Now())
	}
	if k.body != nil {
		k.service.sender.Unconfirmed.End(k.body, k.stored, err)
	}
	<-k.service.keyedLock
}
