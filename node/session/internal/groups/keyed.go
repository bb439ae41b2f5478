package groups

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/session/internal/send"
)

// keyedRequest is a request about groups whose caller may repeat it under its key. The store has it among the sends.
type keyedRequest struct {
	service *Service
	send    account.Send // as it stands in the store, or is to be stored
	stands  bool         // an earlier attempt has stored it, and may have been carried out
	stored  bool
	body    *send.UnconfirmedSend // nil: the caller has a key
}

// enter begins a keyed request. They come one at a time. The caller calls end. Errors are ErrKeyReused, ErrBusy, and those of the store.
func (s *Service) enter(ctx context.Context, key string, hash [32]byte) (*keyedRequest, error) {
	select {
	case s.keyedLock <- struct{}{}:
	case <-ctx.Done():
		return nil, account.ErrBusy
	}
	k := &keyedRequest{service: s}
	if err := k.find(ctx, key, hash); err != nil {
		k.end(err)
		return nil, err
	}
	return k, nil
}

// find finds out what stands under the key.
func (k *keyedRequest) find(ctx context.Context, key string, hash [32]byte) (err error) {
	if autokey.Is(key) {
		if k.body, err = k.service.sender.Unconfirmed.Begin(ctx, key, hash); err != nil {
			return err
		}
		key = k.body.Key()
	}
	if k.send, k.stands, err = k.service.store.StoredSend(ctx, key); err != nil {
		return err
	}
	if k.stands && k.send.BodyHash != hash {
		return account.ErrKeyReused
	}
	if k.stored = k.stands; !k.stands {
		k.send = account.Send{Key: key, MessageID: send.MessageID(k.service.conn.Hold.Cliente(), key, hash), BodyHash: hash}
	}
	return nil
}

// store stores the request, if it isn't there. WhatsApp is asked for nothing before.
func (k *keyedRequest) store(ctx context.Context) error {
	if k.stored {
		return nil
	}
	err := k.service.store.PutRequest(ctx, k.send)
	k.stored = err == nil
	return err
}

// end ends the request with the error that its caller gets.
func (k *keyedRequest) end(err error) {
	if err == nil && k.stored && !k.send.Done {
		k.service.store.Finish(k.send.Key, time.Now())
	}
	if k.body != nil {
		k.service.sender.Unconfirmed.End(k.body, k.stored, err)
	}
	<-k.service.keyedLock
}
