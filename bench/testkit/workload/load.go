package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

const (
	defaultTimeout    = time.Minute
	defaultRetryDelay = 25 * time.Millisecond
	// maxInFlight limits the sends that a steady load has in flight, as a client's thread pool would.
	maxInFlight = 3000
)

// Phones is the part of the emulator's control client that this package uses.
type Phones interface {
	SendMessage(ctx context.Context, from, to, text string) (id string, err error)
	Inbox(ctx context.Context, number string) ([]phone.Message, error)
	Events(ctx context.Context, since int64) ([]referee.Event, error)
}

// Config describes a load.
type Config struct {
	Accounts []ownership.Cliente
	// Client returns the client for one attempt, so that retries can follow the nodes that are up.
	Client func() *cluster.Client
	Phones Phones

	// Outgoing and Incoming return the n-th message of each direction, with Phone, Text and possibly To filled in.
	Outgoing, Incoming func(account ownership.Cliente, n int) Message
	// OutgoingEvery and IncomingEvery are the intervals between messages. The accounts take turns, and a send doesn't wait for
	// earlier ones. Zero turns a direction off.
	OutgoingEvery, IncomingEvery time.Duration
	// PerAccount gives each account its own loops instead. They finish one message, pause for the interval and start the next, so
	// the load adapts to a cluster of unknown capacity.
	PerAccount bool

	Timeout time.Duration // for all attempts of one send; one minute by default
	Retry   RetryPolicy   // RetryAfter(25 ms) by default

	// Observe, if set, is called after each attempt to send, possibly concurrently.
	Observe func(start time.Time, err error)
	// OnSent, if set, is called with each message that was accepted, possibly concurrently.
	OnSent func(Message)
}

// RetryPolicy decides whether a failed send is retried, and after which delay.
type RetryPolicy func(err error) (delay time.Duration, retry bool)

// RetryAfter returns a policy that retries after a fixed delay, unless the request was rejected as invalid.
func RetryAfter(delay time.Duration) RetryPolicy {
	return func(err error) (time.Duration, bool) {
		var rejection *cluster.APIError
		invalid := errors.As(err, &rejection) &&
			(rejection.Status == http.StatusBadRequest || rejection.Status == http.StatusUnprocessableEntity)
		return delay, !invalid
	}
}

// Every returns the interval for a rate in messages per second, or 0 if the rate isn't positive.
func Every(perSecond int) time.Duration {
	if perSecond <= 0 {
		return 0
	}
	return time.Second / time.Duration(perSecond)
}

// Load generates traffic and records it. Start and Stop must be called from one goroutine; the other methods are safe for concurrent use.
type Load struct {
	config   Config
	stop     context.CancelFunc
	running  sync.WaitGroup
	inFlight chan struct{} // semaphore

	mu                         sync.Mutex // guards the fields below
	nextOutgoing, nextIncoming int
	outgoing, incoming         []Message
	skipped                    int
	errs                       []error
}

// New returns a load that hasn't started. Send and Receive work without Start.
func New(c Config) *Load {
	c.Timeout = cmp.Or(c.Timeout, defaultTimeout)
	if c.Retry == nil {
		c.Retry = RetryAfter(defaultRetryDelay)
	}
	return &Load{config: c, stop: func() {}, inFlight: make(chan struct{}, maxInFlight)}
}

// Start generates traffic until Stop is called. Canceling ctx also aborts the messages in flight. A stopped load can be started again,
// and continues its numbering.
func (l *Load) Start(ctx context.Context) {
	pacing, stop := context.WithCancel(ctx)
	l.stop = stop
	c := l.config
	if c.PerAccount {
		for _, account := range c.Accounts {
			l.running.Go(func() { repeat(pacing, c.OutgoingEvery, func() { l.sendNth(ctx, account, l.next(&l.nextOutgoing)) }) })
			l.running.Go(func() {
				repeat(pacing, c.IncomingEvery, func() { l.receiveNth(ctx, account, l.next(&l.nextIncoming)) })
			})
		}
		return
	}
	l.running.Go(func() { Pace(pacing, c.OutgoingEvery, func(int) { l.startSend(ctx) }) })
	l.running.Go(func() {
		// Incoming messages are written one at a time, so that their order is defined.
		Pace(pacing, c.IncomingEvery, func(int) {
			n := l.next(&l.nextIncoming)
			l.receiveNth(ctx, c.Accounts[n%len(c.Accounts)], n)
		})
	})
}

// Stop starts no more messages, and waits until those in flight are accepted or given up. It may be called more than once.
func (l *Load) Stop() {
	l.stop()
	l.running.Wait()
}

// next increments a counter that l.mu guards, and returns its previous value.
func (l *Load) next(counter *int) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	*counter++
	return *counter - 1
}

// startSend sends the next message in the background, or skips it if too many are in flight.
func (l *Load) startSend(ctx context.Context) {
	n := l.next(&l.nextOutgoing)
	select {
	case l.inFlight <- struct{}{}:
		l.running.Go(func() {
			defer func() { <-l.inFlight }()
			l.sendNth(ctx, l.config.Accounts[n%len(l.config.Accounts)], n)
		})
	default:
		l.next(&l.skipped)
	}
}

func (l *Load) sendNth(ctx context.Context, account ownership.Cliente, n int) {
	m := l.config.Outgoing(account, n)
	m.Account = account
	l.Send(ctx, m)
}

func (l *Load) receiveNth(ctx context.Context, account ownership.Cliente, n int) {
	m := l.config.Incoming(account, n)
	m.Account = account
	if _, err := l.Receive(ctx, m); err != nil && ctx.Err() == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.errs = append(l.errs, err)
	}
}

// Send records an outgoing message and retries it until it is accepted, the retry policy gives up or the timeout expires. It returns the
// final record, whose Err is set unless the message was accepted.
func (l *Load) Send(ctx context.Context, m Message) Message {
	ctx, cancel := context.WithTimeout(ctx, l.config.Timeout)
	defer cancel()
	m.Started = time.Now()
	l.mu.Lock()
	index := len(l.outgoing)
	l.outgoing = append(l.outgoing, m)
	l.mu.Unlock()
	publish := func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.outgoing[index] = m
	}
	defer publish()

	request := cluster.Message{To: cmp.Or(m.To, m.Phone), Text: m.Text, Key: strings.ReplaceAll(m.Text, " ", "_")}
	for {
		start := time.Now()
		sent, err := l.config.Client().Send(ctx, m.Account, request)
		if l.config.Observe != nil {
			l.config.Observe(start, err)
		}

		if err == nil {
			if m.ID, m.Accepted = sent.MessageID, time.Now(); m.ID == "" {
				m.Err = fmt.Errorf("sending %q: 200 without a message_id", m.Text)
			}
			if l.config.OnSent != nil {
				l.config.OnSent(m)
			}
			return m
		}
		m.Failures = append(m.Failures, Failure{time.Now(), err})
		publish()
		if delay, retry := l.config.Retry(err); !retry || testkit.Sleep(ctx, delay) != nil {
			m.Err = fmt.Errorf("sending %q: gave up after %d attempts: %w", m.Text, len(m.Failures), err)
			return m
		}
	}
}

// Receive makes m.Phone write to m.Account and records the message. It doesn't wait for the account's receipt.
func (l *Load) Receive(ctx context.Context, m Message) (Message, error) {
	m.Started = time.Now()
	id, err := l.config.Phones.SendMessage(ctx, m.Phone, cluster.NumberOf(m.Account), m.Text)
	if err != nil {
		return m, fmt.Errorf("sending from phone %s to account %s: %w", m.Phone, m.Account, err)
	}
	m.ID, m.Accepted = id, time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.incoming = append(l.incoming, m)
	return m, nil
}

// Outgoing returns a snapshot of the outgoing messages, including those in flight.
func (l *Load) Outgoing() []Message {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.outgoing)
}

// Incoming returns a snapshot of the messages that phones have written, in order.
func (l *Load) Incoming() []Message {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.incoming)
}

// Skipped returns the number of sends that never started because too many were in flight.
func (l *Load) Skipped() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.skipped
}

// Errors returns the emulator's failures to write generated incoming messages. They point to the test setup, not to the cluster.
func (l *Load) Errors() []error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.errs)
}
