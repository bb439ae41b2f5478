package server

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// Call is a one-to-one or group call. Only the signaling is emulated, not the media.
type Call struct {
	ID    string    `json:"id"`
	From  string    `json:"from"` // phone number
	To    string    `json:"to"`   // phone number or group JID
	Video bool      `json:"video"`
	Web   bool      `json:"web,omitempty"` // the caller uses WhatsApp Web, which ignores rejections
	At    time.Time `json:"at"`
	// State is ringing, accepted, rejected or ended.
	State string `json:"state"`
	// By is the JID of the device that accepted, rejected or ended the call. A phone's JID has no device number.
	By string `json:"by,omitempty"`
}

// Call states.
const (
	callRinging  = "ringing"
	callAccepted = "accepted"
	callRejected = "rejected"
	callEnded    = "ended"
)

const (
	// maxCalls limits the call history.
	maxCalls = 10_000
	// defaultRingTimeout is how long an unanswered call rings.
	defaultRingTimeout = 90 * time.Second
	// webDevice is the device number of callers on WhatsApp Web. The JID of a phone has none.
	webDevice = 99
)

// call is a Call with its participants. Server.mu guards it.
type call struct {
	Call
	caller  *account
	callees []*account
	group   types.JID // zero for a one-to-one call
}

// CallOptions configures an outgoing call.
type CallOptions struct {
	Video, Web bool
	Timeout    time.Duration // ring timeout; 0 means 90 s
}

// Ring starts a call to a person or group and offers it to the callees' linked devices. An offline device receives the
// offer at its next login.
func (s *Server) Ring(phone Person, to types.JID, opts CallOptions) (Call, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := &call{caller: s.accounts[phone.Number]}
	if g := s.groups[to.User]; to.Server == types.GroupServer && g != nil && g.has(c.caller) {
		c.group = g.jid
		c.callees = slices.DeleteFunc(g.accounts(false), func(a *account) bool { return a == c.caller })
	} else if a := s.accountLocked(to); a != nil && a != c.caller {
		c.callees = []*account{a}
	} else {
		return Call{}, fmt.Errorf("%w: phone %s cannot call %s", ErrBadInput, phone.Number, to)
	}
	s.sequence++
	c.Call = Call{
		ID:   fmt.Sprintf("%032X", s.sequence), // clients use 32 hex digits
		From: c.caller.Number, To: c.group.String(), Video: opts.Video, Web: opts.Web, At: time.Now(), State: callRinging,
	}
	if c.group.IsEmpty() {
		c.To = c.callees[0].Number
	}
	if len(s.calls) == maxCalls {
		s.calls = slices.Delete(s.calls, 0, maxCalls/2)
	}
	s.calls = append(s.calls, c)
	offer := c.offer()
	for _, a := range c.callees {
		s.referee.Record(referee.Event{Kind: referee.KindCall, Number: c.From, Peer: a.PN.String(), ID: c.ID, Detail: offer.Tag})
		s.notifyCallLocked(c, c.caller, a, offer)
	}
	time.AfterFunc(cmp.Or(opts.Timeout, defaultRingTimeout), func() { s.timeOutCall(c) })
	return c.Call, nil
}

// offer returns the node that makes a device ring. Group members get a shorter offer_notice.
func (c *call) offer() node {
	if !c.group.IsEmpty() {
		n := c.node("offer_notice")
		n.Attrs["media"], n.Attrs["type"] = map[bool]string{false: "audio", true: "video"}[c.Video], "group"
		return n
	}
	media := []node{{Tag: "audio", Attrs: attrs{"enc": "opus", "rate": 16000}}}
	if c.Video {
		media = append(media, node{Tag: "video", Attrs: attrs{"enc": "vp8", "dec": "vp8", "orientation": 0}})
	}
	media = append(media, node{Tag: "net", Attrs: attrs{"medium": 3}}, node{Tag: "encopt", Attrs: attrs{"keygen": 2}})
	n := c.node("offer", media...)
	n.Attrs["caller_pn"] = c.caller.PN
	return n
}

// timeOutCall ends a call that is still ringing.
func (s *Server) timeOutCall(c *call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c.State == callRinging && !s.closed {
		s.endCallLocked(c, c.caller, "timeout")
	}
}

// EndCall ends one of a phone's calls, or rejects it if it is incoming and still ringing. The optional reason, such as
// "timeout", is passed to the other side. EndCall returns ErrNotFound if the phone has no such call and ErrConflict if
// the call is over.
func (s *Server) EndCall(phone Person, id, reason string) (Call, error) {
	return s.withCall(phone, id, func(c *call, a *account) {
		if c.State == callRinging && a != c.caller {
			s.respondToCallLocked(c, a, a.PN, "reject")
			return
		}
		s.endCallLocked(c, a, reason)
	})
}

// AcceptCall answers a ringing call on a phone. It returns the same errors as EndCall.
func (s *Server) AcceptCall(phone Person, id string) (Call, error) {
	return s.withCall(phone, id, func(c *call, a *account) { s.respondToCallLocked(c, a, a.PN, "accept") })
}

// withCall runs do on one of a phone's active calls.
func (s *Server) withCall(phone Person, id string, do func(c *call, a *account)) (Call, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.accounts[phone.Number]
	c := s.callLocked(a, id)
	if c == nil {
		return Call{}, fmt.Errorf("%w: call %q of phone %s", ErrNotFound, id, phone.Number)
	}
	if c.ended() {
		return Call{}, fmt.Errorf("%w: call %s is %s", ErrConflict, id, c.State)
	}
	do(c, a)
	return c.Call, nil
}

// endCallLocked ends a call for all participants.
func (s *Server) endCallLocked(c *call, by *account, reason string) {
	end := c.node("terminate")
	if reason != "" {
		end.Attrs["reason"] = reason
	}
	c.State, c.By = callEnded, by.PN.String()
	for _, a := range append([]*account{c.caller}, c.callees...) {
		if a == by && a == c.caller {
			continue // the caller's linked devices never rang
		}
		s.referee.Record(referee.Event{Kind: referee.KindCall, Number: by.Number, Peer: a.PN.String(), ID: c.ID, Detail: "terminate"})
		s.notifyCallLocked(c, by, a, end)
	}
}

// respondToCallLocked accepts or rejects a ringing call. WhatsApp notifies the caller and terminates the call on all of
// the callee's devices, including the one that responded. A group call keeps ringing for the other members.
func (s *Server) respondToCallLocked(c *call, callee *account, device types.JID, action string) {
	state, reason := callAccepted, "accepted_elsewhere"
	if action == "reject" {
		state, reason = callRejected, "rejected_elsewhere"
	}
	if c.group.IsEmpty() {
		c.State, c.By = state, device.String()
	}
	s.notifyCallLocked(c, callee, c.caller, c.node(action))
	end := c.node("terminate")
	end.Attrs["reason"] = reason
	s.notifyCallLocked(c, callee, callee, end)
}

// CallsOf returns a phone's incoming and outgoing calls, oldest first.
func (s *Server) CallsOf(phone Person) []Call {
	s.mu.Lock()
	defer s.mu.Unlock()
	a, out := s.accounts[phone.Number], []Call{}
	for _, c := range s.calls {
		if c.involves(a) {
			out = append(out, c.Call)
		}
	}
	return out
}

// receiveCall handles a call stanza from a client. A caller on WhatsApp Web ignores a rejection, so the call keeps
// ringing, also on the account's other devices.
func (s *Server) receiveCall(c *conn, d *device, n *node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	id, to := stanza.Text(n, "id"), from(n)
	ev := referee.Event{Kind: referee.KindCall, Login: c.login, Peer: to.String(), ID: id}
	ack := attrs{"class": "call", "id": id, "from": to}
	actions := n.GetChildren()
	var target *call
	if len(actions) == 1 {
		ev.Detail, ack["type"] = actions[0].Tag, actions[0].Tag
		target = s.callLocked(d.account, stanza.Text(&actions[0], "call-id"))
	}
	if target == nil {
		ev.Kind, ev.Detail = referee.KindClientError, cmp.Or(ev.Detail, "nothing")+" of a call that there is not"
		ack["error"] = nackNotFound
	}
	d.record.Record(ev)
	s.sendLocked(c, node{Tag: "ack", Attrs: ack})
	if target == nil || target.ended() {
		return
	}
	switch action := actions[0].Tag; {
	case action == "terminate":
		s.endCallLocked(target, d.account, "")
	case target.State == callRinging && (action == "accept" || action == "reject" && !target.Web):
		s.respondToCallLocked(target, d.account, d.pn, action)
	}
}

// callLocked returns the account's call with the given ID, or nil.
func (s *Server) callLocked(a *account, id string) *call {
	for _, c := range slices.Backward(s.calls) {
		if c.ID == id && c.involves(a) {
			return c
		}
	}
	return nil
}

// notifyCallLocked sends a call action to an account's linked devices.
func (s *Server) notifyCallLocked(c *call, by, to *account, action node) {
	platform := "android"
	if c.Web && by == c.caller {
		platform = "web"
	}
	s.deliverToOthersLocked(to, to.LID, node{Tag: "call", Attrs: attrs{
		"from": by.LID, "id": s.nextIDLocked("call"), "t": time.Now().Unix(),
		"notify": by.Name, "platform": platform, "version": "2.26.30.75", "e": 0,
	}, Content: []node{action}})
}

// node returns a signaling node for the call.
func (c *call) node(tag string, content ...node) node {
	creator := c.caller.LID
	if c.Web {
		creator.Device = webDevice
	}
	n := node{Tag: tag, Attrs: attrs{"call-id": c.ID, "call-creator": creator}}
	if !c.group.IsEmpty() {
		n.Attrs["group-jid"] = c.group
	}
	if len(content) > 0 {
		n.Content = content
	}
	return n
}

func (c *call) ended() bool { return c.State == callRejected || c.State == callEnded }

func (c *call) involves(a *account) bool { return c.caller == a || slices.Contains(c.callees, a) }
