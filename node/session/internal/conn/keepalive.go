package conn

import (
	"context"
	"math/rand/v2"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/lib/tick"
)

// An idle account does nothing but send keep-alives. whatsmeow would schedule each one independently, and waking the
// process costs several times as much as sending it. So the node schedules them itself, and sends those that are due
// within the same second as a batch.

const (
	// The interval between keep-alives is random, as in whatsmeow. A response may take 10 s, so a half-open socket is
	// detected within 40 s.
	minKeepAlive = 20 * time.Second
	maxKeepAlive = 28 * time.Second
	// keepAliveBatch is the approximate maximum size of a batch. Requests that arrive during a batch have to wait for
	// it.
	keepAliveBatch = 20
	// closeReasonWait is how long a keep-alive that finds the socket closed waits for whatsmeow to report the reason.
	closeReasonWait = 5 * time.Second
	// Never is the interval that disables whatsmeow's own keep-alives, which have no off switch.
	Never = 100 * 365 * 24 * time.Hour
)

// KeepAliveSchedule schedules the keep-alives of all connections of a node.
type KeepAliveSchedule struct {
	Min, Max    time.Duration // bounds of the interval; tests shorten them
	phase       time.Duration // random, so that nodes don't send their batches at the same time
	Connections atomic.Int64  // number of open connections
}

// NewKeepAliveSchedule returns a schedule and disables whatsmeow's own keep-alives for the whole process.
func NewKeepAliveSchedule() *KeepAliveSchedule {
	if whatsmeow.KeepAliveIntervalMin != Never {
		whatsmeow.KeepAliveIntervalMin, whatsmeow.KeepAliveIntervalMax = Never, Never+time.Second
	}
	return &KeepAliveSchedule{Min: minKeepAlive, Max: maxKeepAlive, phase: rand.N(time.Second)}
}

// nextDelay returns the time until a connection's next keep-alive. With more connections, batches are closer together.
func (k *KeepAliveSchedule) nextDelay() time.Duration {
	b := tick.Schedule{Every: min(time.Second, k.Max-k.Min), Phase: k.phase}
	for b.Every*time.Duration(k.Connections.Load()) > keepAliveBatch*k.Min {
		b.Every /= 2
	}
	return b.Within(k.Max - rand.N(k.Max-k.Min-b.Every+1))
}

// KeepAlive sends the keep-alives of one connection. It uses no goroutine between them.
type KeepAlive struct {
	conn    *Conn
	client  *whatsmeow.Client
	connCtx context.Context

	mu    sync.Mutex  // guards timer
	timer *time.Timer // nil after Stop
}

// StartKeepAlives sends keep-alives on the current connection until Stop is called. An unacknowledged keep-alive ends
// the connection.
func (c *Conn) StartKeepAlives(connCtx context.Context, client *whatsmeow.Client) *KeepAlive {
	k := &KeepAlive{conn: c, client: client, connCtx: connCtx}
	c.Node.KeepAlives.Connections.Add(1)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.timer = time.AfterFunc(c.Node.KeepAlives.nextDelay(), k.send)
	return k
}

// Stop cancels the next keep-alive.
func (k *KeepAlive) Stop() {
	k.conn.Node.KeepAlives.Connections.Add(-1)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.timer.Stop()
	k.timer = nil
}

func (k *KeepAlive) send() {
	pprof.SetGoroutineLabels(k.conn.Labels)
	ageRecentMessages(k.connCtx, k.client)

	//lint:ignore SA1019 there is no other way to send one
	acked, _ := k.client.DangerousInternals().SendKeepAlive(k.connCtx)
	if !acked && !k.client.IsConnected() { // whatsmeow is about to report why, which may be a logout or a conflict
		select {
		case <-k.connCtx.Done():
		case <-time.After(closeReasonWait):
		}
	}
	if !acked && k.connCtx.Err() == nil {
		select {
		case k.conn.Events <- &events.KeepAliveTimeout{}:
		case <-k.connCtx.Done():
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if acked && k.timer != nil {
		k.timer.Reset(k.conn.Node.KeepAlives.nextDelay())
	}
}
