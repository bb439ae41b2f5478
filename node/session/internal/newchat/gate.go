// Package newchat decides whether a message may start a chat. It enforces the setting new_chats_per_day for all messages, and WhatsApp's
// limits, which package chatlimit tracks, for those from the outbox. A lock applies to direct sends too.
package newchat

import (
	"context"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/chatlimit"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/resolve"
)

// Store counts the chats that an account has started. jids are the addresses of one person without devices, the likeliest first.
type Store interface {
	// HasWritten reports whether the event log has an incoming private message from a person.
	HasWritten(ctx context.Context, jids address.Chat) (bool, error)
	// NewChats returns when each chat within account.NewChatWindow was started, oldest first.
	NewChats(ctx context.Context, now time.Time) (startedAt []time.Time, err error)
	// HasNewChat reports whether one of those chats is with a person.
	HasNewChat(ctx context.Context, jids address.Chat, now time.Time) (bool, error)
	// PutNewChat counts a chat with a person.
	PutNewChat(ctx context.Context, jids address.Chat, now time.Time) error
	// DeleteNewChat undoes PutNewChat.
	DeleteNewChat(ctx context.Context, jids address.Chat) error
}

// Gate limits the new chats of one account. Only CheckLock queries WhatsApp. It is safe for concurrent use.
type Gate struct {
	conn       *conn.Conn
	store      Store
	limits     *chatlimit.Tracker
	recipients *resolve.Recipients

	reserving chan struct{} // capacity 1; held by Reserve, so that concurrent requests can't take the same place in the window
}

// NewGate returns the Gate of an account.
func NewGate(c *conn.Conn, store Store, limits *chatlimit.Tracker, recipients *resolve.Recipients) *Gate {
	return &Gate{conn: c, store: store, limits: limits, recipients: recipients, reserving: make(chan struct{}, 1)}
}

// Check returns an *account.NewChatError if a message to a person would start a chat that the account may not start yet.
func (g *Gate) Check(ctx context.Context, to types.JID, fromOutbox bool) error {
	_, err := g.check(ctx, to, fromOutbox)
	return err
}

// CheckLock applies chatlimit.Tracker.CheckLock to a message that would certainly start a chat.
func (g *Gate) CheckLock(ctx context.Context, to types.JID) (isTrial bool, err error) {
	if until, err := g.limits.LockedUntil(ctx); err != nil || until.IsZero() {
		return false, err
	}

	person, err := g.recipients.Addresses(ctx, to)
	if err != nil {
		return false, err
	}
	if isNew, err := g.isNew(ctx, person); err != nil || !isNew {
		return false, err
	}
	return g.limits.CheckLock(ctx)
}

// Reserve is like Check, but also counts the chat. It returns the addresses to pass to Release, or nil if it has counted nothing.
func (g *Gate) Reserve(ctx context.Context, to types.JID, fromOutbox bool) (counted []string, err error) {
	if err := g.conn.Acquire(ctx, g.reserving); err != nil {
		return nil, err
	}
	defer func() { <-g.reserving }()

	jids, err := g.check(ctx, to, fromOutbox)
	if jids == nil {
		return nil, err
	}
	if err := g.store.PutNewChat(ctx, jids, time.Now()); err != nil {
		g.Release(jids) // the write may have taken effect
		return nil, err
	}
	return jids, nil
}

// Release undoes Reserve for a message that certainly wasn't delivered.
func (g *Gate) Release(counted []string) {
	if err := g.store.DeleteNewChat(g.conn.Context(), counted); err != nil {
		g.conn.Log.Warn("removing an undelivered message from the count of new chats failed", "err", err)
	}
}

// check implements Check. It returns the person's addresses if the message is allowed and must be counted.
func (g *Gate) check(ctx context.Context, to types.JID, fromOutbox bool) (uncounted []string, err error) {
	var pausedUntil time.Time
	if fromOutbox {
		if pausedUntil, err = g.limits.PausedUntil(ctx); err != nil {
			return nil, err
		}
	}
	if pausedUntil.IsZero() && g.conn.Settings().EffectiveRules().NewChatsPerDay == 0 {
		return nil, nil
	}
	person, err := g.recipients.Addresses(ctx, to)
	if err != nil {
		return nil, err
	}
	if isNew, err := g.isNew(ctx, person); err != nil || !isNew {
		return nil, err
	}
	if !pausedUntil.IsZero() {
		return nil, &account.NewChatError{Reason: account.WaitRestriction, Until: pausedUntil}
	}
	jids := addr.Strings(person)
	if counted, err := g.store.HasNewChat(ctx, jids, time.Now()); err != nil || counted {
		return nil, err
	}
	switch _, next, err := g.Usage(ctx); {
	case err != nil:
		return nil, err
	case !next.IsZero():
		return nil, &account.NewChatError{Reason: account.WaitNewChatLimit, Until: next}
	}
	return jids, nil
}

// isNew reports whether the account has neither a privacy token nor a stored message from the person with these addresses.
func (g *Gate) isNew(ctx context.Context, person []types.JID) (bool, error) {
	client, err := g.conn.CurrentClient()
	if err != nil || slices.ContainsFunc(person, g.conn.IsOwn) {
		return false, g.conn.CheckError(err)
	}
	for _, jid := range person {
		// whatsmeow stores an empty token for a person to whom the account has issued its own.
		if token, err := client.Store.PrivacyTokens.GetPrivacyToken(ctx, jid); err != nil || token != nil && len(token.Token) > 0 {
			return false, err
		}
	}
	written, err := g.store.HasWritten(ctx, addr.Strings(person))
	return !written, err
}

// Usage returns how many chats count against the setting new_chats_per_day, and when it allows another one. next is zero if it does now.
// Without the setting, both results are zero.
func (g *Gate) Usage(ctx context.Context) (used int, next time.Time, err error) {
	allowed := g.conn.Settings().EffectiveRules().NewChatsPerDay
	if allowed == 0 {
		return 0, next, nil
	}
	startedAt, err := g.store.NewChats(ctx, time.Now())
	if used = len(startedAt); used >= allowed { // after the limit was lowered, several chats must leave the window
		next = startedAt[used-allowed].Add(account.NewChatWindow)
	}
	return used, next, err
}

// Next returns when the outbox may start its next chat, or the zero time if it may now.
func (g *Gate) Next(ctx context.Context) (time.Time, error) {
	pausedUntil, err := g.limits.PausedUntil(ctx)
	if err != nil {
		return time.Time{}, err
	}
	_, next, err := g.Usage(ctx)
	if pausedUntil.After(next) {
		next = pausedUntil
	}
	return next, err
}
