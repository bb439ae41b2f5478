package keyed

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
)

// Request is one attempt at a keyed request.
type Request struct {
	// Send is the record to store, or the one that Load has found. Its MessageID is derived from the key until PutResult replaces it, and
	// Acked means that an attempt has completed.
	account.Send
	// Duplicate means that an earlier attempt has stored the request, and may have applied it. Load sets it.
	Duplicate bool
	// Stored means that the record is in the store. A caller that stores it in another way than with Put must set this.
	Stored bool

	requests *Requests
	ownKey   string           // the key that the request came with; without a caller's key, a retry continues under an earlier one
	unlock   func()           // nil while the request is suspended
	body     *UnconfirmedSend // nil if the caller gave a key
}

// Load reads what earlier attempts have stored. It fails with ErrKeyReused or a store error.
func (r *Request) Load(ctx context.Context) error {
	earlier, found, err := r.requests.store.StoredSend(ctx, r.Key)
	if err != nil || !found {
		return err
	}
	if earlier.BodyHash != r.BodyHash {
		return account.ErrKeyReused
	}

	r.Send = earlier
	r.Duplicate = true
	r.Stored = true
	return nil
}

// Put stores the request unless it is stored already. Call it before sending the change to WhatsApp.
func (r *Request) Put(ctx context.Context) error {
	if r.Stored {
		return nil
	}
	err := r.requests.store.PutRequest(ctx, r.Send)
	r.Stored = err == nil
	return err
}

// PutResult stores a result, which later attempts find in MessageID. The request must be stored.
func (r *Request) PutResult(ctx context.Context, result string) error {
	return r.requests.store.PutResult(ctx, r.Key, result)
}

// Suspend lets other requests with the same body proceed during a long wait, if the caller gave no key. They may be separate messages.
func (r *Request) Suspend() {
	if r.body != nil {
		r.End(account.ErrBusy)
	}
}

// Resume ends a suspension, and otherwise does nothing. isReset means that Load must be called again, because another request with the
// same body may have been sent meanwhile.
func (r *Request) Resume(ctx context.Context) (isReset bool, err error) {
	if r.unlock != nil {
		return false, nil
	}

	key := r.ownKey
	name := key
	if autokey.Is(key) {
		name = "body " + string(r.BodyHash[:])
	}
	unlock, err := r.requests.Lock(ctx, name)
	if err != nil {
		return false, err
	}

	if autokey.Is(key) {
		if r.body, err = r.requests.Unconfirmed.Begin(ctx, key, r.BodyHash); err != nil {
			unlock()
			return false, err
		}
		key = r.body.Key()
	}

	r.unlock = unlock
	r.Send = account.Send{Key: key, MessageID: MessageID(r.requests.conn.Hold.Cliente(), key, r.BodyHash), BodyHash: r.BodyHash}
	r.Duplicate = false
	r.Stored = false
	return true, nil
}

// End ends the attempt. If err is nil, a stored request is complete.
func (r *Request) End(err error) {
	if r.unlock == nil {
		return
	}

	if err == nil && r.Stored && !r.Acked {
		r.requests.store.MarkAcked(r.Key, time.Now())
	}
	if r.body != nil {
		r.requests.Unconfirmed.End(r.body, r.Stored, err)
	}
	r.unlock()
	r.unlock = nil
}
