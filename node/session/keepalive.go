package session

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/beat"
)

// Keep-alives are all that idle accounts do. whatsmeow would send each at a moment of its own, and waking the process for it costs several
// times as much as sending it. So the engine chooses the moments, and those that are due within the same second go together.

const (
	// The pause between two keep-alives is random, as whatsmeow's. An answer may take 10 s, so a half-open socket is noticed within 40 s.
	minKeepAlive = 20 * time.Second
	maxKeepAlive = 28 * time.Second
	// keepAliveLot is about how many go together at most. Requests that come meanwhile wait for them.
	keepAliveLot = 20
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

// begin adds a connection, and returns the timer of its keep-alives. end removes it.
func (k *keepAlives) begin() *time.Timer {
	k.connections.Add(1)
	return time.NewTimer(k.pause())
}

func (k *keepAlives) end(due *time.Timer) {
	k.connections.Add(-1)
	due.Stop()
}

// pause returns how long a connection waits for its next keep-alive. The more connections there are, the faster is the beat.
func (k *keepAlives) pause() time.Duration {
	b := beat.Beat{Every: min(time.Second, k.most-k.least), Phase: k.phase}
	for b.Every*time.Duration(k.connections.Load()) > keepAliveLot*k.least {
		b.Every /= 2
	}
	return b.Within(k.most - rand.N(k.most-k.least-b.Every+1))
}

// keepAlive sends a keep-alive, and sets due to the time of the next one. If there is no answer, it has follow end the connection.
func (s *Session) keepAlive(link context.Context, client *whatsmeow.Client, due *time.Timer) {
	//lint:ignore SA1019 there is no other way to send one
	isAnswered, _ := client.DangerousInternals().SendKeepAlive(link)
	switch {
	case link.Err() != nil:
	case isAnswered:
		due.Reset(s.engine.keepAlives.pause())
	default:
		select {
		case s.events <- &events.KeepAliveTimeout{}:
		case <-link.Done():
		}
	}
}
