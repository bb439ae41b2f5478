package resolve

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lookup"
)

// FormStore stores the national form under which WhatsApp knows a phone number.
type FormStore interface {
	// KnownForm returns the other national form under which WhatsApp knows a number, or "" if none is stored or it has
	// expired.
	KnownForm(ctx context.Context, requested string) (string, error)
	// PutForm stores such a form for all accounts. An empty known deletes it.
	PutForm(ctx context.Context, requested, known string) error
	// MayBeHidden reports whether one of the account's chats with a hidden number may be with one of these people.
	MayBeHidden(ctx context.Context, people []address.Chat) (bool, error)
}

// Recipients resolves the phone numbers and LIDs that an account's callers name. It is safe for concurrent use.
type Recipients struct {
	conn      *conn.Conn
	store     FormStore
	lookups   *lookup.Resolver
	throttled func(backoff time.Duration)
}

// NewRecipients returns the Recipients of an account. All accounts of a node share the cache. throttled is called when WhatsApp throttles a
// lookup, with the backoff that it has named, or 0.
func NewRecipients(c *conn.Conn, store FormStore, cache *lookup.Cache, throttled func(backoff time.Duration)) *Recipients {
	r := &Recipients{conn: c, store: store, throttled: throttled}
	r.lookups = lookup.NewResolver(cache, lookupSource{r})
	return r
}

// Reset discards the cached lookups and WhatsApp's backoff. Call it when another account is linked.
func (r *Recipients) Reset() { r.lookups.Reset() }

// Forget removes a person from the cache. user is the digits of a phone number or of a LID.
func (r *Recipients) Forget(user string) { r.lookups.Forget(user) }

// Resolve resolves the recipient of a message, and retries if the connection breaks. It returns ErrNotOnWhatsApp,
// ErrLIDUnknown, a *ThrottledError, ErrNoResponse, ErrNotReady, or a store or ownership error.
func (r *Recipients) Resolve(ctx context.Context, to types.JID) (types.JID, error) {
	if to.Server == types.GroupServer {
		return to, nil
	}
	deadline, ok := conn.AttemptDeadline(ctx)
	if !ok {
		return to, account.ErrBusy
	}
	attemptCtx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	for attempt := 1; ; attempt++ {
		known, err := r.resolveOnce(attemptCtx, to)
		if !conn.IsDisconnect(err) || r.conn.Context().Err() != nil {
			return known, r.conn.LookupError(err)
		}
		if attempt > 1 {
			select {
			case <-attemptCtx.Done():
			case <-time.After(conn.RetryPause):
			}
		}
		if !r.conn.WaitReady(attemptCtx, false) {
			return to, r.conn.InterruptedError(err, false)
		}
	}
}

// resolveOnce resolves a recipient from the store and the cache, or else queries WhatsApp.
func (r *Recipients) resolveOnce(ctx context.Context, to types.JID) (types.JID, error) {
	client, err := r.conn.CurrentClient()
	if err != nil {
		return to, err
	}
	if to.Server == types.HiddenUserServer {
		exists, err := r.existingLIDs(ctx, client, to)
		if err == nil && len(exists) == 0 {
			err = account.ErrLIDUnknown
		}
		return to, err
	}

	// A number that has registered again in its other form still has its former LID in the store.
	form, _ := r.lookups.Form(to.User)
	hasMoved := form != "" && form != to.User

	lids := client.Store.LIDs
	if lid, err := lids.GetLIDForPN(ctx, to); err != nil || !lid.IsEmpty() && !hasMoved {
		return to, err
	}
	phone, err := r.storedForm(ctx, to.User)
	if err != nil {
		return to, err
	}
	if phone != "" {
		known := types.NewJID(phone, types.DefaultUserServer)
		if lid, err := lids.GetLIDForPN(ctx, known); err != nil || !lid.IsEmpty() {
			return known, err
		}
		r.lookups.Drop(to.User) // the store no longer has its LID
	}
	person, err := r.lookups.Find(ctx, to.User)
	switch {
	case err != nil:
		return to, err
	case !person.Exists():
		return to, account.ErrNotOnWhatsApp
	}
	return types.NewJID(person.Phone, types.DefaultUserServer), nil
}

// existingLIDs returns which LIDs exist. For those without a stored phone number it queries the devices, which
// whatsmeow caches for sends.
func (r *Recipients) existingLIDs(ctx context.Context, client *whatsmeow.Client, lids ...types.JID) (map[types.JID]bool, error) {
	exists := make(map[types.JID]bool, len(lids))
	var unknown []types.JID
	for _, lid := range lids {
		pn, err := client.Store.LIDs.GetPNForLID(ctx, lid)
		switch {
		case err != nil:
			return nil, err
		case pn.IsEmpty():
			unknown = append(unknown, lid)
		default:
			exists[lid] = true
		}
	}
	if len(unknown) == 0 {
		return exists, nil
	}
	return exists, r.conn.SafeCall(func() error {
		devices, err := client.GetUserDevices(ctx, unknown)
		for _, device := range devices {
			exists[device.ToNonAD()] = true
		}
		return err
	})
}

// Invalidate drops the known form of a number after a message to it has reached no device.
func (r *Recipients) Invalidate(requested, known types.JID) {
	r.lookups.Drop(requested.User)
	if requested != known {
		if err := r.store.PutForm(r.conn.Context(), requested.User, ""); err != nil {
			r.conn.Log.Warn("deleting the stored form of a number failed", "err", err)
		}
	}
}
