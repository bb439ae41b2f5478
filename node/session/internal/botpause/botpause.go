// Package botpause keeps an account's bots quiet in the chats that a person has taken over, or should take over.
package botpause

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/payload"
	"session-manager/node/session/internal/conn"
)

// Store stores the pauses. A chat is given by its JIDs, the likeliest first.
type Store interface {
	// BotPause returns the pause of a chat.
	BotPause(ctx context.Context, chat address.Chat) (account.BotPause, error)
	// SetBotPause replaces the pause of a chat, and sets HasBotPauses. A zero End deletes the pause.
	SetBotPause(ctx context.Context, chat address.Chat, pause account.BotPause) error
	// Addresses returns the addresses under which SetBotPause stores a chat.
	Addresses(ctx context.Context, chat address.Chat) (address.Chat, error)
}

// EventLog stores events.
type EventLog interface {
	// PutWith runs change in a transaction, which also stores an event for each payload that it returns.
	PutWith(ctx context.Context, name string, change func(ctx context.Context) (payloads [][]byte, err error)) error
}

// List holds the pauses of one account. It is safe for concurrent use, and makes no query for an account that has never had a pause.
type List struct {
	conn   *conn.Conn
	store  Store
	events EventLog
	turns  turnCounter
	busy   chan struct{} // capacity 1; held during a change, and while an event that depends on a pause is stored
}

// NewList returns the List of an account.
func NewList(c *conn.Conn, store Store, events EventLog) *List {
	return &List{conn: c, store: store, events: events, busy: make(chan struct{}, 1)}
}

// Get returns the pause of a chat.
func (l *List) Get(ctx context.Context, chat address.Chat) (account.BotPause, error) {
	if !l.conn.Settings().HasBotPauses {
		return account.BotPause{}, nil
	}
	return l.store.BotPause(ctx, chat)
}

// With calls f with the result of Get, and lets no pause change until f returns. An event that f stores therefore agrees with the order
// of the log: it has a pause if the message that caused the pause precedes it.
func (l *List) With(ctx context.Context, chat address.Chat, f func(account.BotPause) error) error {
	return l.locked(ctx, func() error {
		pause, err := l.Get(ctx, chat)
		if err != nil {
			return err
		}
		return f(pause)
	})
}

// Pause replaces the end of a chat's pause, and returns the result. An earlier call for a person stays.
func (l *List) Pause(ctx context.Context, chat address.Chat, end time.Time, needsPerson bool) (pause account.BotPause, err error) {
	err = l.With(ctx, chat, func(current account.BotPause) error {
		pause = account.BotPause{End: end, NeedsPersonSince: current.NeedsPersonSince}
		if needsPerson {
			return l.callPerson(ctx, chat, &pause, payload.PersonRequested)
		}
		return l.store.SetBotPause(ctx, chat, pause)
	})
	return pause, err
}

// callPerson stores a pause. Unless the chat needs a person already, it marks the pause and stores chat.needs_person with it.
func (l *List) callPerson(ctx context.Context, chat address.Chat, pause *account.BotPause, reason string) error {
	if !pause.NeedsPersonSince.IsZero() {
		return l.store.SetBotPause(ctx, chat, *pause)
	}
	known, err := l.store.Addresses(ctx, chat)
	if err != nil {
		return err
	}

	pause.NeedsPersonSince = time.Now()
	return l.events.PutWith(ctx, account.EventNeedsPerson, func(ctx context.Context) ([][]byte, error) {
		return [][]byte{payload.NeedsPerson(known, reason)}, l.store.SetBotPause(ctx, chat, *pause)
	})
}

// HandBack ends a chat's pause and its call for a person, and restarts the count of its turns.
func (l *List) HandBack(ctx context.Context, chat address.Chat) error {
	return l.locked(ctx, func() error {
		l.turns.restart(chat)
		return l.store.SetBotPause(ctx, chat, account.BotPause{})
	})
}

// automaticPause returns how long a person's message pauses the bot in a chat.
func (l *List) automaticPause(chat address.Chat) time.Duration {
	if chat.IsGroup() {
		return 0
	}
	return time.Duration(l.conn.Settings().PauseBotMinutes) * time.Minute
}

// ReactsToPerson reports whether TakeOver or EndWait can change anything in a chat.
func (l *List) ReactsToPerson(ctx context.Context, chat address.Chat) (bool, error) {
	if l.automaticPause(chat) > 0 {
		return true, nil
	}
	pause, err := l.Get(ctx, chat)
	return !pause.NeedsPersonSince.IsZero(), err
}

// TakeOver pauses the bot for as long as the settings say, because a person wrote in a chat for the account. A longer pause stays.
func (l *List) TakeOver(ctx context.Context, chat address.Chat, at time.Time) error {
	d := l.automaticPause(chat)
	if d == 0 {
		return nil
	}

	return l.With(ctx, chat, func(pause account.BotPause) error {
		if !at.Add(d).After(pause.End) {
			return nil
		}
		pause.End = at.Add(d)
		return l.store.SetBotPause(ctx, chat, pause)
	})
}

// EndWait ends a chat's call for a person, unless the call came after the time at which a person dealt with the chat. The pause stays.
func (l *List) EndWait(ctx context.Context, chat address.Chat, at time.Time) error {
	return l.With(ctx, chat, func(pause account.BotPause) error {
		if since := pause.NeedsPersonSince; since.IsZero() || at.Before(since.Truncate(time.Second)) { // WhatsApp's times are whole seconds
			return nil
		}
		pause.NeedsPersonSince = time.Time{}
		return l.store.SetBotPause(ctx, chat, pause)
	})
}

// locked runs f with the lock. It gives the lock up when ctx ends, because a handler that outlives its connection must not block the next
// connection.
func (l *List) locked(ctx context.Context, f func() error) error {
	select {
	case l.busy <- struct{}{}:
	case <-ctx.Done():
		return l.conn.CheckError(context.Cause(ctx))
	}

	release := func() { <-l.busy }
	keep := context.AfterFunc(ctx, release)
	defer func() {
		if keep() {
			release()
		}
	}()
	return f()
}
