package session

import (
	"context"
	"errors"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// An incoming call rings on all devices of the account until one of them takes or rejects it, or the caller gives up. WhatsApp tells each
// device how it ended, and keeps that for those that are offline.

const (
	// ringTime is how long a call may ring. Callers on WhatsApp Web give up after 90 s.
	ringTime = 100 * time.Second
	// endWait is how long WhatsApp may take to say that a call is over which came from its offline queue.
	endWait = 10 * time.Second
)

// incoming is a call that rings, or has rung a moment ago.
type incoming struct {
	payload.Call
	since    time.Time // when it began to ring, by this node's clock if that is known
	rejected bool      // by this session
	over     bool      // call.ended is stored
}

// mayRing reports whether the call is not over, as far as is known.
func (c *incoming) mayRing() bool { return !c.over && time.Since(c.since) < ringTime }

// calls are the incoming calls of the last minutes, by ID. It is safe for concurrent use.
type calls struct {
	mu  sync.Mutex // guards all, and its entries
	all map[string]*incoming
}

// change calls do with a call, and returns it as it is then. ok is false if there is none.
func (c *calls) change(id string, do func(*incoming)) (now incoming, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	one := c.all[id]
	if one == nil {
		return incoming{}, false
	}
	do(one)
	return *one, true
}

func (c *calls) get(id string) (incoming, bool) { return c.change(id, func(*incoming) {}) }

// add adds a call that began to ring at a time, and has expire called when it can't ring any more.
func (c *calls) add(call payload.Call, since time.Time, expire func()) incoming {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all == nil {
		c.all = make(map[string]*incoming)
	}
	one := &incoming{Call: call, since: since}
	c.all[call.ID] = one
	time.AfterFunc(max(endWait, time.Until(since.Add(ringTime))), expire)
	return *one
}

func (c *calls) remove(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.all, id)
}

// waiting returns the calls that were offered while the account was offline, and may still ring.
func (c *calls) waiting() (list []payload.Call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, one := range c.all {
		if one.Offline && one.mayRing() {
			list = append(list, one.Call)
		}
	}
	return list
}

// called stores an incoming call, and rejects it if the settings say so. The caller's device chose its ID, as for a message, and WhatsApp
// offers the call again to a device that was offline. Such a call may be over: the end of the offline queue tells (caughtUp).
func (s *Session) called(
	link context.Context, client *whatsmeow.Client, call types.BasicCallMeta, video bool, who payload.People,
) bool {
	c := payload.NewCall(call, video, s.catchingUp.Load(), who)
	if !s.putCall(link, &c, account.EventCall, c.ID, call.Timestamp, c.JSON()) {
		return false
	}
	since := time.Now()
	if c.Offline {
		since = call.Timestamp
	}
	s.calls.add(c, since, func() { s.expireCall(c.ID) })
	if !c.Offline {
		s.screen(link, client, &c)
	}
	return true
}

// caughtUp rejects the calls that still ring after WhatsApp has delivered what the account has missed.
func (s *Session) caughtUp(link context.Context, client *whatsmeow.Client) {
	for _, c := range s.calls.waiting() {
		s.screen(link, client, &c)
	}
}

// expireCall ends a call of which WhatsApp has said nothing for longer than any call rings.
func (s *Session) expireCall(id string) {
	if c, ok := s.calls.get(id); ok && !c.over && s.ctx.Err() == nil {
		s.endCall(s.ctx, &c.Call, payload.CallMissed, time.Now())
	}
	s.calls.remove(id)
}

// callEnded stores how a call has ended for the account, as WhatsApp says. It skips the account's own calls, and those that were settled
// before this device heard of them.
func (s *Session) callEnded(link context.Context, call types.BasicCallMeta, how payload.CallEnd, who payload.People) bool {
	if s.isOwn(call.CallCreator) {
		return true
	}
	known, err := s.incomingCall(link, call.CallID)
	switch {
	case errors.Is(err, account.ErrNoCall) && how != payload.CallMissed:
		return true
	case errors.Is(err, account.ErrNoCall):
		known.Call = payload.NewCall(call, false, s.catchingUp.Load(), who)
	case err != nil:
		return false
	}
	return known.over || s.endCall(link, &known.Call, how, call.Timestamp)
}

// incomingCall returns a call that this session or its predecessor has been offered, or ErrNoCall.
func (s *Session) incomingCall(ctx context.Context, id string) (incoming, error) {
	if c, ok := s.calls.get(id); ok {
		return c, nil
	}
	stored, err := s.stores.Calls.RingingCall(ctx, id)
	if err != nil {
		return incoming{}, err
	}
	c, err := payload.ParseCall(stored)
	if err != nil {
		return incoming{}, account.ErrNoCall
	}
	return s.calls.add(c, c.Began(), func() { s.calls.remove(id) }), nil
}

// endCall stores that a call has ended, once for each call. Whatever WhatsApp says of one that was rejected here, it was rejected.
func (s *Session) endCall(ctx context.Context, c *payload.Call, how payload.CallEnd, at time.Time) bool {
	if now, _ := s.calls.get(c.ID); now.rejected && how == payload.CallMissed {
		how = payload.CallRejected
	}
	if !s.putCall(ctx, c, account.EventCallEnded, c.ID+" ended", at, c.Ended(how, at)) {
		return false
	}
	s.calls.change(c.ID, func(c *incoming) { c.over = true })
	return true
}

// putCall stores an event about a call, once for each identity. It returns false if WhatsApp must deliver it again.
func (s *Session) putCall(ctx context.Context, c *payload.Call, event, identity string, at time.Time, text []byte) bool {
	lid, pn := c.Caller()
	return s.stored(func() error {
		return s.stores.Calls.PutIncoming(ctx, account.Incoming{
			MessageID: identity, Sender: lid.String(), SenderAlt: pn.String(), Timestamp: at, Event: event, JSON: text,
		})
	})
}

// endOfCall translates the reason with which WhatsApp ends a call.
func endOfCall(reason string) payload.CallEnd {
	switch reason {
	case "accepted_elsewhere":
		return payload.CallAnswered
	case "rejected_elsewhere":
		return payload.CallRejected
	}
	return payload.CallMissed
}
