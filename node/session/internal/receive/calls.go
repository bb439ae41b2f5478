package receive

import (
	"context"
	"errors"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/send"
)

// An incoming call rings on all devices of the account until one of them takes or rejects it, or the caller gives up. WhatsApp tells each
// device how it ended, and keeps that for those that are offline.

// CallStore stores incoming calls.
type CallStore interface {
	// PutIncoming stores an incoming event. Duplicates are ignored. It fails with ErrValueRefused or
	// ErrStoreUnavailable.
	PutIncoming(ctx context.Context, in account.Incoming) error
	// RingingCall returns the payload of a stored call.received, or ErrNoCall if there is none, or the call has ended.
	RingingCall(ctx context.Context, id string) ([]byte, error)
	// StoredSend returns the send that is stored under a key, and whether there is one.
	StoredSend(ctx context.Context, key string) (account.Send, bool, error)
}

// Calls stores and rejects the incoming calls of one account. It is safe for concurrent use.
type Calls struct {
	conn   *conn.Conn
	store  CallStore
	sender *send.Sender // sends the text to a caller who was rejected
	recent recentCalls
}

// NewCalls returns the Calls of an account.
func NewCalls(c *conn.Conn, store CallStore, sender *send.Sender) *Calls {
	return &Calls{conn: c, store: store, sender: sender}
}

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

// recentCalls are the incoming calls of the last minutes, by ID. It is safe for concurrent use.
type recentCalls struct {
	mu  sync.Mutex // guards all, and its entries
	all map[string]*incoming
}

// change calls do with a call, and returns it as it is then. ok is false if there is none.
func (c *recentCalls) change(id string, do func(*incoming)) (now incoming, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	one := c.all[id]
	if one == nil {
		return incoming{}, false
	}
	do(one)
	return *one, true
}

func (c *recentCalls) get(id string) (incoming, bool) { return c.change(id, func(*incoming) {}) }

// add adds a call that began to ring at a time, and has expire called when it can't ring any more.
func (c *recentCalls) add(call payload.Call, since time.Time, expire func()) incoming {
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

func (c *recentCalls) remove(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.all, id)
}

// waiting returns the calls that were offered while the account was offline, and may still ring.
func (c *recentCalls) waiting() (list []payload.Call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, one := range c.all {
		if one.Offline && one.mayRing() {
			list = append(list, one.Call)
		}
	}
	return list
}

// HandleOffer stores an incoming call, and rejects it if the settings say so. The caller's device chose its ID, as for a message, and
// WhatsApp offers the call again to a device that was offline. Such a call may be over: the end of the offline queue tells
// (HandleCaughtUp).
func (cs *Calls) HandleOffer(
	link context.Context, client *whatsmeow.Client, call types.BasicCallMeta, video bool, who payload.People,
) bool {
	c := payload.NewCall(call, video, cs.conn.CatchingUp.Load(), who)
	if !cs.putCall(link, &c, account.EventCall, c.ID, call.Timestamp, c.JSON()) {
		return false
	}
	since := time.Now()
	if c.Offline {
		since = call.Timestamp
	}
	cs.recent.add(c, since, func() { cs.Expire(c.ID) })
	if !c.Offline {
		cs.autoReject(link, client, &c)
	}
	return true
}

// HandleCaughtUp rejects the calls that still ring after WhatsApp has delivered what the account has missed.
func (cs *Calls) HandleCaughtUp(link context.Context, client *whatsmeow.Client) {
	for _, c := range cs.recent.waiting() {
		cs.autoReject(link, client, &c)
	}
}

// Expire ends a call of which WhatsApp has said nothing for longer than any call rings.
func (cs *Calls) Expire(id string) {
	if c, ok := cs.recent.get(id); ok && !c.over && cs.conn.Context().Err() == nil {
		cs.endCall(cs.conn.Context(), &c.Call, payload.CallMissed, time.Now())
	}
	cs.recent.remove(id)
}

// HandleEnd stores how a call has ended for the account, as WhatsApp says. It skips the account's own calls, and those that were settled
// before this device heard of them.
func (cs *Calls) HandleEnd(link context.Context, call types.BasicCallMeta, how payload.CallEnd, who payload.People) bool {
	if cs.conn.IsOwn(call.CallCreator) {
		return true
	}
	known, err := cs.incomingCall(link, call.CallID)
	switch {
	case errors.Is(err, account.ErrNoCall) && how != payload.CallMissed:
		return true
	case errors.Is(err, account.ErrNoCall):
		known.Call = payload.NewCall(call, false, cs.conn.CatchingUp.Load(), who)
	case err != nil:
		return false
	}
	return known.over || cs.endCall(link, &known.Call, how, call.Timestamp)
}

// incomingCall returns a call that this session or its predecessor has been offered, or ErrNoCall.
func (cs *Calls) incomingCall(ctx context.Context, id string) (incoming, error) {
	if c, ok := cs.recent.get(id); ok {
		return c, nil
	}
	stored, err := cs.store.RingingCall(ctx, id)
	if err != nil {
		return incoming{}, err
	}
	c, err := payload.ParseCall(stored)
	if err != nil {
		return incoming{}, account.ErrNoCall
	}
	return cs.recent.add(c, c.Began(), func() { cs.recent.remove(id) }), nil
}

// endCall stores that a call has ended, once for each call. Whatever WhatsApp says of one that was rejected here, it was rejected.
func (cs *Calls) endCall(ctx context.Context, c *payload.Call, how payload.CallEnd, at time.Time) bool {
	if now, _ := cs.recent.get(c.ID); now.rejected && how == payload.CallMissed {
		how = payload.CallRejected
	}
	if !cs.putCall(ctx, c, account.EventCallEnded, c.ID+" ended", at, c.Ended(how, at)) {
		return false
	}
	cs.recent.change(c.ID, func(c *incoming) { c.over = true })
	return true
}

// putCall stores an event about a call, once for each identity. It returns false if WhatsApp must deliver it again.
func (cs *Calls) putCall(ctx context.Context, c *payload.Call, event, identity string, at time.Time, text []byte) bool {
	lid, pn := c.Caller()
	return cs.conn.Persist(func() error {
		return cs.store.PutIncoming(ctx, account.Incoming{
			MessageID: identity, Sender: lid.String(), SenderAlt: pn.String(), Timestamp: at, Event: event, JSON: text,
		})
	})
}

// ParseCallEnd translates the reason with which WhatsApp ends a call.
func ParseCallEnd(reason string) payload.CallEnd {
	switch reason {
	case "accepted_elsewhere":
		return payload.CallAnswered
	case "rejected_elsewhere":
		return payload.CallRejected
	}
	return payload.CallMissed
}
