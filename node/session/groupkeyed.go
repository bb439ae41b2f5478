package session

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
)

// keyed is a request about groups whose caller may repeat it under its key. The store has it among the sends.
type keyed struct {
	*Session
	send   account.Send // as it stands in the store, or is to be stored
	stands bool         // an earlier attempt has stored it, and may have been carried out
	stored bool
	body   *openBody // nil: the caller has a key
}

// enter begins a keyed request. They come one at a time. The caller calls end. Errors are ErrKeyReused, ErrBusy, and those of the store.
func (s *Session) enter(ctx context.Context, key string, hash [32]byte) (*keyed, error) {
	select {
	case s.changing <- struct{}{}:
	case <-ctx.Done():
		return nil, account.ErrBusy
	}
	k := &keyed{Session: s}
	if err := k.find(ctx, key, hash); err != nil {
		k.end(err)
		return nil, err
	}
	return k, nil
}

// find finds out what stands under the key.
func (k *keyed) find(ctx context.Context, key string, hash [32]byte) (err error) {
	if autokey.Is(key) {
		if k.body, err = k.bodies.begin(ctx, key, hash); err != nil {
			return err
		}
		key = k.body.keys[0]
	}
	if k.send, k.stands, err = k.stores.Groups.StoredSend(ctx, key); err != nil {
		return err
	}
	if k.stands && k.send.BodyHash != hash {
		return account.ErrKeyReused
	}
	if k.stored = k.stands; !k.stands {
		k.send = account.Send{Key: key, MessageID: messageID(k.hold.Cliente(), key, hash), BodyHash: hash}
	}
	return nil
}

// store stores the request, if it isn't there. WhatsApp is asked for nothing before.
func (k *keyed) store(ctx context.Context) error {
	if k.stored {
		return nil
	}
	err := k.stores.Groups.PutRequest(ctx, k.send)
	k.stored = err == nil
	return err
}

// end ends the request with the error that its caller gets.
func (k *keyed) end(err error) {
	if err == nil && k.stored && !k.send.Done {
		k.stores.Groups.Finish(k.send.Key, time.Now())
	}
	if k.body != nil {
		k.bodies.end(k.body, k.stored, err)
	}
	<-k.changing
}
