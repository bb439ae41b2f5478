package receive

import (
	"context"
	"errors"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/send"
)

// An incoming call rings on all devices of the account until one of them answers or rejects it, or the caller hangs up.
// WhatsApp tells each device how the call ended, and queues that for devices that are offline.

// CallStore stores incoming calls.
type CallStore interface {
	// PutIncoming stores an incoming event. Duplicates are ignored. It fails with ErrValueRejected or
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
	sender *send.Sender // sends the replies to rejected callers
	recent recentCalls
}

// NewCalls returns the Calls of an account.
func NewCalls(c *conn.Conn, store CallStore, sender *send.Sender) *Calls {
	return &Calls{conn: c, store: store, sender: sender}
}

const (
	// ringTime is how long a call may ring. Callers on WhatsApp Web give up after 90 s.
	ringTime = 100 * time.Second
	// endWait is how long WhatsApp may take to report the end of a call that came from its offline queue.
	endWait = 10 * time.Second
)

// callState is a call that is ringing or rang recently.
type callState struct {
	payload.Call
	since     time.Time       // when it began to ring, by this node's clock if that is known
	rejection payload.CallEnd // how this session rejected it, or ""
	ended     bool            // call.ended is stored
}

// mayRing reports whether the call may still be ringing.
func (c *callState) mayRing() bool { return !c.ended && time.Since(c.since) < ringTime }

// recentCalls holds the incoming calls of the last few minutes, by ID. It is safe for concurrent use.
type recentCalls struct {
	mu   sync.Mutex // guards byID and its entries
	byID map[string]*callState
}

// update applies do to a call and returns a copy of the result. ok is false if there is no such call.
func (c *recentCalls) update(id string, do func(*callState)) (state callState, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	entry := c.byID[id]
	if entry == nil {
		return callState{}, false
	}
	do(entry)
	return *entry, true
}

func (c *recentCalls) get(id string) (callState, bool) { return c.update(id, func(*callState) {}) }

// add adds a call that started ringing at since, and schedules expire for when it can no longer be ringing.
func (c *recentCalls) add(call payload.Call, since time.Time, expire func()) callState {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byID == nil {
		c.byID = make(map[string]*callState)
	}
	entry := &callState{Call: call, since: since}
	c.byID[call.ID] = entry
	time.AfterFunc(max(endWait, time.Until(since.Add(ringTime))), expire)
	return *entry
}

func (c *recentCalls) remove(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.byID, id)
}

// ringingOffline returns the calls that were offered while the account was offline and may still be ringing.
func (c *recentCalls) ringingOffline() (list []payload.Call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, entry := range c.byID {
		if entry.Offline && entry.mayRing() {
			list = append(list, entry.Call)
		}
	}
	return list
}

// HandleOffer stores an incoming call, and rejects it if the settings say so. The caller's device chooses the call's
// ID, as for a message. WhatsApp also offers calls to a device that was offline. Such a call may be over already, so it
// is rejected only at the end of the offline queue, by HandleCaughtUp.
func (cs *Calls) HandleOffer(
	connCtx context.Context, client *whatsmeow.Client, call types.BasicCallMeta, video bool, people payload.People,
) bool {
	c := payload.NewCall(call, video, cs.conn.Offline.IsCatchingUp(), people)

	// whatsmeow learns no pair from a call. Without it, the caller's chat couldn't be found by their number.
	if lid, pn := c.Caller(); !pn.IsEmpty() && lid == call.From.ToNonAD() {
		if err := client.Store.LIDs.PutLIDMapping(connCtx, lid, pn); err != nil {
			return false
		}
	}

	if !cs.putCall(connCtx, &c, account.EventCall, c.ID, call.Timestamp, c.JSON()) {
		return false
	}
	since := time.Now()
	if c.Offline {
		since = call.Timestamp
	}
	cs.recent.add(c, since, func() { cs.Expire(c.ID) })
	if !c.Offline {
		cs.autoReject(connCtx, client, &c)
	}
	return true
}

// HandleCaughtUp applies automatic rejection to the calls that are still ringing after WhatsApp has delivered its
// offline queue.
func (cs *Calls) HandleCaughtUp(connCtx context.Context, client *whatsmeow.Client) {
	for _, c := range cs.recent.ringingOffline() {
		cs.autoReject(connCtx, client, &c)
	}
}

// Expire ends a call whose end WhatsApp hasn't reported within the maximum ring time.
func (cs *Calls) Expire(id string) {
	if c, ok := cs.recent.get(id); ok && !c.ended && cs.conn.Context().Err() == nil {
		cs.endCall(cs.conn.Context(), &c.Call, payload.CallMissed, time.Now())
	}
	cs.recent.remove(id)
}

// HandleEnd stores the end of a call as WhatsApp reports it. It skips the account's own calls, and those that were
// answered or rejected before this device learned of them.
func (cs *Calls) HandleEnd(connCtx context.Context, call types.BasicCallMeta, how payload.CallEnd, people payload.People) bool {
	if cs.conn.IsOwn(call.CallCreator) {
		return true
	}
	known, err := cs.incomingCall(connCtx, call.CallID)
	switch {
	case errors.Is(err, account.ErrNoCall) && how != payload.CallMissed:
		return true
	case errors.Is(err, account.ErrNoCall):
		known.Call = payload.NewCall(call, false, cs.conn.Offline.IsCatchingUp(), people)
	case err != nil:
		return false
	}
	return known.ended || cs.endCall(connCtx, &known.Call, how, call.Timestamp)
}

// incomingCall returns a call that was offered to this session or to an earlier one, or ErrNoCall.
func (cs *Calls) incomingCall(ctx context.Context, id string) (callState, error) {
	if c, ok := cs.recent.get(id); ok {
		return c, nil
	}
	stored, err := cs.store.RingingCall(ctx, id)
	if err != nil {
		return callState{}, err
	}
	c, err := payload.ParseCall(stored)
	if err != nil {
		return callState{}, account.ErrNoCall
	}
	return cs.recent.add(c, c.StartTime(), func() { cs.recent.remove(id) }), nil
}

// endCall stores the end of a call, once. A call that this session rejected counts as rejected even if WhatsApp reports
// it as missed.
func (cs *Calls) endCall(ctx context.Context, c *payload.Call, how payload.CallEnd, at time.Time) bool {
	if state, _ := cs.recent.get(c.ID); state.rejection != "" && how != payload.CallAnswered {
		how = state.rejection
	}
	if !cs.putCall(ctx, c, account.EventCallEnded, c.ID+" ended", at, c.Ended(how, at)) {
		return false
	}
	cs.recent.update(c.ID, func(c *callState) { c.ended = true })
	return true
}

// putCall stores an event about a call, deduplicated by identity. It returns false if WhatsApp must deliver the stanza
// again.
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

// KeepsRinging reports whether a rejection says only that one device can't take the call, with a reason such as "uncallable". Nobody has
// declined the call, and the phone may still answer it.
func KeepsRinging(e *events.CallReject) bool {
	reason := e.Data.AttrGetter().OptionalString("reason")
	return reason != "" && reason != "declined"
}
