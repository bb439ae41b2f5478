package session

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
	// never is the pause of whatsmeow's own keep-alives, which can't be turned off.
	never = 100 * 365 * 24 * time.Hour
)

// keepAlives is the schedule of all connections of a node.
type keepAlives struct {
	least, most time.Duration // as the constants; tests change them
	phase       time.Duration // random, so that WhatsApp doesn't get those of all nodes at once
	connections atomic.Int64
}

// newKeepAlives returns a schedule that takes the place of whatsmeow's.
func newKeepAlives() *keepAlives {
	if whatsmeow.KeepAliveIntervalMin != never {
		whatsmeow.KeepAliveIntervalMin, whatsmeow.KeepAliveIntervalMax = never, never+time.Second
	}
	return &keepAlives{least: minKeepAlive, most: maxKeepAlive, phase: rand.N(time.Second)}
}

// pause returns how long a connection waits for its next keep-alive. The more connections there are, the faster is the beat.
func (k *keepAlives) pause() time.Duration {
	b := tick.Beat{Every: min(time.Second, k.most-k.least), Phase: k.phase}
	for b.Every*time.Duration(k.connections.Load()) > keepAliveLot*k.least {
		b.Every /= 2
	}
	return b.Within(k.most - rand.N(k.most-k.least-b.Every+1))
}

// keepAlive sends the keep-alives of one connection. No goroutine waits in between.
type keepAlive struct {
	session *Session
	client  *whatsmeow.Client
	link    context.Context

	mu  sync.Mutex  // guards due
	due *time.Timer // nil after stop
}

// startKeepAlives sends keep-alives on the present connection until stop. One that isn't answered ends the connection.
func (s *Session) startKeepAlives(link context.Context) *keepAlive {
	k := &keepAlive{session: s, client: s.client, link: link}
	s.engine.keepAlives.connections.Add(1)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.due = time.AfterFunc(s.engine.keepAlives.pause(), k.send)
	return k
}

func (k *keepAlive) stop() {
	k.session.engine.keepAlives.connections.Add(-1)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.due.Stop()
	k.due = nil
}

func (k *keepAlive) send() {
	s := k.session
	pprof.SetGoroutineLabels(s.labels)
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
		case s.events <- &events.KeepAliveTimeout{}:
		case <-k.link.Done():
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if isAnswered && k.due != nil {
		k.due.Reset(s.engine.keepAlives.pause())
	}
}
