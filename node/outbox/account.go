package outbox

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/message"
	"session-manager/node/ownership"
)

// Queue is the stored outbox of one account. Package node/store/outbox documents the methods.
type Queue interface {
	Status(ctx context.Context) (account.OutboxStatus, error)
	DueItems(ctx context.Context, now time.Time, withHeld bool, limit int) ([]account.DueItem, error)
	DueWithPriority(ctx context.Context, now time.Time, priority account.Priority, withHeld bool, limit int) ([]account.DueItem, error)
	File(ctx context.Context, sha256 [32]byte) ([]byte, error)
	Overdue(ctx context.Context, now time.Time, limit int) ([]account.OutboxItem, error)
	Unreported(ctx context.Context, now time.Time, limit int) ([]account.OutboxItem, error)
	MarkReported(ctx context.Context, items []account.OutboxItem) error
	Release(ctx context.Context, chats []string) error
	EndTurn(ctx context.Context, t account.OutboxTurn) error
}

// Session sends an account's messages.
type Session interface {
	// Online returns the account's phone number if it can send now.
	Online() (phone string, ok bool)
	Do(ctx context.Context, c account.Command) error
}

// Parts are the parts of an account that its outbox uses.
type Parts struct {
	Queue   Queue
	Session Session
	// Settings returns the account's settings from memory. They are current while the session is online.
	Settings func() account.Settings
	// PutEvent stores an event. Storing it again with the same time and payload has no effect.
	PutEvent func(ctx context.Context, name string, at time.Time, payload []byte) error
}

// Account is the outbox of one account under one ownership. It listens to the account's events, because some of them free held items.
type Account struct {
	scheduler *Scheduler
	hold      *ownership.Hold
	parts     Parts

	working   atomic.Bool // a goroutine runs the turns
	holdsNone atomic.Bool // no item is held, and no turn is in progress that could hold one

	// Only the goroutine that runs the turns uses these fields.
	slot           slot
	wasRateLimited bool      // WhatsApp has rejected a message with a rate limit, and accepted none since
	throttledUntil time.Time // by the database's clock
	lastReply      time.Time // when the last attempt to send a reply ended, by the database's clock

	mu      sync.Mutex // guards the fields below
	writers []string   // the chats of the people who have written since the last turn began
	parked  parking
}

// parking records that an offline account has due items, so that polls need not start turns that can do nothing.
type parking struct {
	version int64     // of the outbox
	until   time.Time // when an item expires or has to be reported
}

// Own returns the outbox of a newly acquired account. Nothing is sent until Attach is called.
func (s *Scheduler) Own(hold *ownership.Hold) *Account { return &Account{scheduler: s, hold: hold} }

// Attach starts the work on the outbox, which ends with the ownership.
func (a *Account) Attach(parts Parts) {
	a.parts = parts
	a.scheduler.add(a)
}

// Publish receives an event of the account. It doesn't block.
func (a *Account) Publish(e account.Event) {
	if a.holdsNone.Load() {
		return
	}
	if e.Name == account.EventRestriction || e.Name == account.EventMessage && a.addWriter(message.Parse(e)) {
		a.scheduler.nudge(a)
	}
}

// Advance completes the interface of a listener. A held item whose event is missed waits until the limit ends.
func (a *Account) Advance(int64) {}

// maxWriters limits Account.writers while the database is slow.
const maxWriters = 1000

// addWriter records the chat of an incoming message, and reports whether it is a private one.
func (a *Account) addWriter(m *message.Stored) bool {
	if m.Group {
		return false
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.writers) < maxWriters {
		a.writers = append(a.writers, m.Author().Chat().WithForms()...)
	}
	return true
}

func (a *Account) takeWriters() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	writers := a.writers
	a.writers = nil
	return writers
}

func (a *Account) park(p parking) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.parked = p
}

// isParked reports whether the account is still offline, and its outbox is as the last turn left it.
func (a *Account) isParked(version int64) bool {
	a.mu.Lock()
	p := a.parked
	a.mu.Unlock()
	if p.version != version || !time.Now().Before(p.until) {
		return false
	}
	_, online := a.parts.Session.Online()
	return !online
}

// holder returns whose shares the account's work for an API key counts against.
func (a *Account) holder(key string) fair.Holder {
	return fair.Holder{Key: key, Account: int64(a.hold.Cliente())}
}

// work runs turns, the first one after wait, until the next turn is far enough away for a poll to start it.
func (a *Account) work(ctx context.Context, wait time.Duration) error {
	for wait <= pollInterval {
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return ctx.Err()
		}
		if err := a.slot.moveTo(ctx, a.scheduler.turns, a.holder(a.slot.holder.Key)); err != nil {
			return err
		}
		var err error
		wait, err = a.takeTurn(ctx)
		a.slot.release()
		if err != nil {
			return err
		}
	}
	return nil
}
