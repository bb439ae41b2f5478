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

// Keep-alives are all that idle accounts do. whatsmeow would send each at a moment of its own, and waking the process for it costs several
// times as much as sending it. So the engine chooses the moments, and those that are due within the same second go together.

const (
	// The pause between two keep-alives is random, as whatsmeow's. An answer may take 10 s, so a half-open socket is noticed within 40 s.
	minKeepAlive = 20 * time.Second
	maxKeepAlive = 28 * time.Second
	// keepAliveLot is about how many go together at most. Requests that come meanwhile wait for them.
	keepAliveLot = 20
	// reasonWait is how long a keep-alive that finds the socket closed leaves it to whatsmeow to end the connection.
	reasonWait = 5 * time.Second
	// Never is the pause of whatsmeow's own keep-alives, which can't be turned off.
	Never = 100 * 365 * 24 * time.Hour
)

// KeepAliveSchedule is the schedule of all connections of a node.
type KeepAliveSchedule struct {
	Min, Max    time.Duration // as the constants; tests change them
	phase       time.Duration // random, so that WhatsApp doesn't get those of all nodes at once
	Connections atomic.Int64  // that are open
}

// NewKeepAliveSchedule returns a schedule that takes the place of whatsmeow's.
func NewKeepAliveSchedule() *KeepAliveSchedule {
	if whatsmeow.KeepAliveIntervalMin != Never {
		whatsmeow.KeepAliveIntervalMin, whatsmeow.KeepAliveIntervalMax = Never, Never+time.Second
	}
	return &KeepAliveSchedule{Min: minKeepAlive, Max: maxKeepAlive, phase: rand.N(time.Second)}
}

// pause returns how long a connection waits for its next keep-alive. The more connections there are, the faster is the beat.
func (k *KeepAliveSchedule) pause() time.Duration {
	b := tick.Beat{Every: min(time.Second, k.Max-k.Min), Phase: k.phase}
	for b.Every*time.Duration(k.Connections.Load()) > keepAliveLot*k.Min {
		b.Every /= 2
	}
	return b.Within(k.Max - rand.N(k.Max-k.Min-b.Every+1))
}

// KeepAlive sends the keep-alives of one connection. No goroutine waits in between.
type KeepAlive struct {
	conn   *Conn
	client *whatsmeow.Client
	link   context.Context

	mu  sync.Mutex  // guards due
	due *time.Timer // nil after stop
}

// StartKeepAlives sends keep-alives on the present connection until stop. One that isn't answered ends the connection.
func (c *Conn) StartKeepAlives(link context.Context, client *whatsmeow.Client) *KeepAlive {
	k := &KeepAlive{conn: c, client: client, link: link}
	c.Node.KeepAlives.Connections.Add(1)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.due = time.AfterFunc(c.Node.KeepAlives.pause(), k.send)
	return k
}

// Stop cancels the next keep-alive.
func (k *KeepAlive) Stop() {
	k.conn.Node.KeepAlives.Connections.Add(-1)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.due.Stop()
	k.due = nil
}

func (k *KeepAlive) send() {
	pprof.SetGoroutineLabels(k.conn.Labels)
	//lint:ignore SA1019 there is no other way to send one
	isAnswered, _ := k.client.DangerousInternals().SendKeepAlive(k.link)
	if !isAnswered && !k.client.IsConnected() { // whatsmeow is about to report why, which may be a logout or a conflict
		select {
		case <-k.link.Done():
		case <-time.After(reasonWait):
		}
	}
	if !isAnswered && k.link.Err() == nil {
		select {
		case k.conn.Events <- &events.KeepAliveTimeout{}:
		case <-k.link.Done():
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if isAnswered && k.due != nil {
		k.due.Reset(k.conn.Node.KeepAlives.pause())
	}
}
