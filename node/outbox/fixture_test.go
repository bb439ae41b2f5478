package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
	"session-manager/router/api"
)

const (
	ownPhone   = "+5491100000051"
	revokedKey = "revoked"
	day        = 24 * time.Hour
)

// fixture is a node with a running Scheduler, on a fake clock.
type fixture struct {
	t         *testing.T
	scheduler *Scheduler

	mu         sync.Mutex // guards the fields below, and the fields of all accounts
	accounts   []*fakeAccount
	lastDirect time.Time
	polls      int
	polledRows int
}

// fakeAccount is an account with its session. It is online, and has no pace unless a test sets one.
type fakeAccount struct {
	fx     *fixture
	queue  *fakeQueue
	hold   *ownership.Hold
	outbox *Account

	phone       string // empty while offline
	settings    account.Settings
	nextNewChat time.Time
	// before and after can fail a send before and after it is reserved. They run without the lock.
	before, after func(m *account.Message) error

	tried     []delivery
	delivered []delivery // each key once, as phones show them
	failures  []failure
}

type delivery struct {
	account.Message
	at time.Time
}

// failure is the payload of outbox.failed.
type failure struct {
	ID, State, Chat string
	Error           struct{ Code, Message string }
}

// withAccount runs a test on a node with one account.
func withAccount(t *testing.T, test func(t *testing.T, a *fakeAccount)) {
	t.Helper()
	bubble.Test(t, func(t *testing.T) {
		fx := &fixture{t: t}
		fx.scheduler = New(Config{
			Store: fx, Describe: api.DescribeSendError, Log: slog.New(slog.DiscardHandler),
			IsRevoked:   func(_ context.Context, key string, _ ownership.Cliente) (bool, error) { return key == revokedKey, nil },
			IsWithdrawn: func(context.Context, *ownership.Hold, string) (bool, error) { return false, nil },
			TenantOf:    func(key string) string { return key },
			ParseChat:   func(text string) (address.Chat, error) { return []string{text}, nil },
			LastDirectSend: func() (at time.Time) {
				fx.with(func() { at = fx.lastDirect })
				return at
			},
		})
		ctx, cancel := context.WithCancel(context.Background())
		var running sync.WaitGroup
		defer running.Wait()
		defer cancel()
		running.Go(func() {
			synctest.Wait() // until the test first sleeps, so that the first poll sees all of its setup
			fx.scheduler.Run(ctx)
		})
		test(t, fx.addAccount())
	})
}

func (fx *fixture) with(f func()) {
	fx.mu.Lock()
	defer fx.mu.Unlock()
	f()
}

func (fx *fixture) Due(_ context.Context, within, maxOverdue time.Duration) (due []account.DueOutbox, _ error) {
	fx.with(func() {
		defer func() { fx.polls, fx.polledRows = fx.polls+1, fx.polledRows+len(due) }()
		for n, a := range fx.accounts {
			q := a.queue
			q.with(func() {
				if wait := q.dueAt.Sub(q.now()); !q.dueAt.IsZero() && wait <= within && wait >= -maxOverdue {
					due = append(due, account.DueOutbox{Cliente: ownership.Cliente(n + 1), Version: q.version, Wait: wait})
				}
			})
		}
	})
	return due, nil
}

// pollsDuring sleeps, and returns the number of polls in that time and the rows that they have read.
func (fx *fixture) pollsDuring(d time.Duration) (polls, rows int) {
	fx.with(func() { fx.polls, fx.polledRows = 0, 0 })
	time.Sleep(d)
	fx.with(func() { polls, rows = fx.polls, fx.polledRows })
	return polls, rows
}

// stuck returns the value of the gauge of stuck accounts.
func (fx *fixture) stuck() float64 {
	r := prometheus.NewRegistry()
	r.MustRegister(fx.scheduler.metrics.stuck)
	families, err := r.Gather()
	if err != nil {
		fx.t.Fatal(err)
	}
	return families[0].GetMetric()[0].GetGauge().GetValue()
}

func (fx *fixture) addAccount() *fakeAccount {
	a := &fakeAccount{fx: fx, queue: &fakeQueue{}, phone: ownPhone}
	a.settings.Rules.OutboxPaceMillis = new(0)
	fx.with(func() { fx.accounts = append(fx.accounts, a) })
	a.own()
	return a
}

// own ends the account's ownership, if it has one, and begins another.
func (a *fakeAccount) own() {
	if a.hold != nil {
		a.hold.End(ownership.ErrReleased)
	}
	var c int
	a.fx.with(func() { c = slices.Index(a.fx.accounts, a) + 1 })
	lease := ownership.NewLease(1, time.Now(), 1000*day, time.Second)
	a.hold = ownership.NewHold(a.fx.t.Context(), ownership.Cliente(c), ownership.Token{Generation: 1, Revision: 1}, lease)
	a.outbox = a.fx.scheduler.Own(a.hold)
	a.outbox.Attach(Parts{Queue: a.queue, Session: a, PutEvent: a.putEvent, Settings: func() (s account.Settings) {
		a.fx.with(func() { s = a.settings })
		return s
	}})
}

func (a *fakeAccount) Online() (phone string, ok bool) {
	a.fx.with(func() { phone = a.phone })
	return phone, phone != ""
}

func (a *fakeAccount) Do(_ context.Context, c account.Command) error {
	if next, ok := c.(*account.NextNewChat); ok {
		a.fx.with(func() {
			if a.nextNewChat.After(time.Now()) {
				next.At = a.nextNewChat
			}
		})
		return nil
	}
	m := &c.(*account.SendMessage).Message
	var before, after func(*account.Message) error
	a.fx.with(func() { before, after, a.tried = a.before, a.after, append(a.tried, delivery{*m, time.Now()}) })
	if before != nil {
		if err := before(m); err != nil {
			return err
		}
	}
	if !a.queue.claim(m.OutboxID) {
		return account.ErrOutboxItemGone
	}
	var err error
	if after != nil {
		err = after(m)
	}
	a.fx.with(func() {
		isRepeat := slices.ContainsFunc(a.delivered, func(d delivery) bool { return d.Key == m.Key })
		if !isRepeat && (err == nil || errors.Is(err, ownership.ErrUnknownOutcome)) {
			a.delivered = append(a.delivered, delivery{*m, time.Now()})
		}
	})
	return err
}

func (a *fakeAccount) putEvent(_ context.Context, name string, _ time.Time, payload []byte) error {
	var f failure
	if err := json.Unmarshal(payload, &f); err != nil || name != account.EventOutboxFailed {
		a.fx.t.Errorf("event %s has the payload %s: %v", name, payload, err)
	}
	a.fx.with(func() { a.failures = append(a.failures, f) })
	return nil
}

// set changes the account's fields.
func (a *fakeAccount) set(change func()) { a.fx.with(change) }

// skip lets d pass on the database's clock, of which only the last minute is simulated, because hours of polls take seconds. Use it
// only while no turn is expected before that minute.
func (a *fakeAccount) skip(d time.Duration) {
	a.queue.with(func() { a.queue.skew += d - time.Minute })
	time.Sleep(time.Minute)
}

// add accepts a text that is due after delay, and returns the item's ID. The text's first letter names its chat.
func (a *fakeAccount) add(text string, delay time.Duration, options ...func(*fakeItem)) string {
	q, i := a.queue, &fakeItem{}
	q.change(func() {
		i.ID, i.State, i.Chat, i.SendAt = fmt.Sprint("out_", len(q.items)), account.OutboxQueued, text[:1], q.now().Add(delay)
		i.To, i.Message, i.Phone, i.deadline = i.Chat, account.Message{To: i.Chat, Text: text}, ownPhone, i.SendAt.Add(account.DefaultOutboxTTL)
		for _, option := range options {
			option(i)
		}
		q.items = append(q.items, i)
	})
	return i.ID
}

func expiresAfter(d time.Duration) func(*fakeItem) {
	return func(i *fakeItem) { i.deadline = i.SendAt.Add(d) }
}

func (a *fakeAccount) item(id string) (item account.OutboxItem) {
	a.queue.with(func() { item = a.queue.find(id).OutboxItem })
	return item
}

func (a *fakeAccount) turns() (n int) {
	a.queue.with(func() { n = a.queue.turns })
	return n
}

func (a *fakeAccount) deliveries() (all []delivery) {
	a.fx.with(func() { all = slices.Clone(a.delivered) })
	return all
}

func (a *fakeAccount) attempts() (all []delivery) {
	a.fx.with(func() { all = slices.Clone(a.tried) })
	return all
}

// wantDelivered checks the texts that have arrived, separated by spaces.
func (a *fakeAccount) wantDelivered(want string) {
	a.fx.t.Helper()
	var texts []string
	for _, d := range a.deliveries() {
		texts = append(texts, d.Text)
	}
	if got := strings.Join(texts, " "); got != want {
		a.fx.t.Fatalf("delivered %q, want %q", got, want)
	}
}

// wantFailed checks that an item has ended with an error, and that exactly one event has reported that.
func (a *fakeAccount) wantFailed(id string, state account.OutboxState, code string) {
	a.fx.t.Helper()
	var events []failure
	a.fx.with(func() {
		events = slices.DeleteFunc(slices.Clone(a.failures), func(f failure) bool { return f.ID != id })
	})
	item := a.item(id)
	if item.State != state || item.Error.Code != code || len(events) != 1 || events[0].State != string(state) || events[0].Error.Code != code {
		a.fx.t.Fatalf("the item is %s with %+v and the events %+v, want %s with %s", item.State, item.Error, events, state, code)
	}
}

// failText returns a hook that fails one text with err.
func failText(text string, err error) func(*account.Message) error {
	return func(m *account.Message) error {
		if m.Text == text {
			return err
		}
		return nil
	}
}
