package server

import (
	"cmp"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// presence tracks whether an account is online, on its phone or on a linked device. Server.mu guards it.
type presence struct {
	phone    bool // the app is open on the phone
	online   bool // the state last sent to the watchers
	since    time.Time
	watchers map[*conn]types.JID // the JID that each watcher subscribed to
}

// receivePresence handles a presence update or subscription. WhatsApp sends presence only to clients that are available
// themselves.
func (s *Server) receivePresence(c *conn, d *device, n *node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	kind, to := stanza.Text(n, "type"), stanza.JID(n, "to")
	ev := referee.Event{Kind: referee.KindPresence, Login: c.login, Detail: kind}
	switch kind {
	case "subscribe":
		ev.Peer = to.String()
		a := s.accountLocked(to)
		if a == nil {
			break // unknown accounts and groups have no presence
		}
		if a.presence.watchers == nil {
			a.presence.watchers = make(map[*conn]types.JID)
		}
		a.presence.watchers[c] = to.ToNonAD()
		s.sendPresenceLocked(a, c)
	case "unsubscribe":
		ev.Peer = to.String()
		if a := s.accountLocked(to); a != nil {
			delete(a.presence.watchers, c)
		}
	case "available", "unavailable", "": // no type means available
		c.available = kind != "unavailable"
		if c.available {
			d.lastActive = time.Now()
		}
		d.name = cmp.Or(stanza.Text(n, "name"), d.name)
		s.updatePresenceLocked(d.account)
	}
	d.record.Record(ev)
}

// SetPhonePresence sets whether the app is open on a phone.
func (s *Server) SetPhonePresence(phone Person, online bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.accounts[phone.Number]
	a.presence.phone = online
	s.updatePresenceLocked(a)
}

// updatePresenceLocked notifies an account's watchers if its presence has changed.
func (s *Server) updatePresenceLocked(a *account) {
	online := a.presence.phone
	for _, d := range a.devices {
		online = online || d.conn != nil && d.conn.available
	}
	if online == a.presence.online {
		return
	}
	a.presence.online, a.presence.since = online, time.Now()
	for c := range a.presence.watchers {
		s.sendPresenceLocked(a, c)
	}
}

func (s *Server) sendPresenceLocked(a *account, to *conn) {
	if _, open := s.conns[to]; !open {
		delete(a.presence.watchers, to)
		return
	}
	if !to.available || to.replaced {
		return
	}
	n := node{Tag: "presence", Attrs: attrs{"from": a.presence.watchers[to]}}
	switch {
	case a.presence.online && a.showsOnline(to.device.account): // WhatsApp sends no further attributes
	case a.presence.since.IsZero(), !a.allows(privacyLastSeen, to.device.account): // the account has never been online, or hides when it was
		n.Attrs["type"], n.Attrs["last"] = "unavailable", "deny"
	default:
		n.Attrs["type"], n.Attrs["last"] = "unavailable", a.presence.since.Unix()
	}
	s.sendLocked(to, n)
}

// receiveChatState handles a client's typing, recording or paused indicator.
func (s *Server) receiveChatState(c *conn, d *device, n *node) {
	states := n.GetChildren()
	to := stanza.JID(n, "to")
	ev := referee.Event{Kind: referee.KindTyping, Login: c.login, Peer: to.String()}
	if len(states) != 1 || to.IsEmpty() {
		ev.Kind, ev.Peer, ev.Detail = referee.KindClientError, "", "chatstate without to, or without one state"
		d.record.Record(ev)
		return
	}
	ev.Detail = states[0].Tag
	if stanza.Text(&states[0], "media") == "audio" {
		ev.Detail = "recording"
	}
	d.record.Record(ev)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notifyTypingLocked(d.account, to, states[0])
}

// Typing forwards a phone's typing, recording or paused indicator. It returns ErrConflict if the phone isn't in the
// group.
func (s *Server) Typing(phone Person, chat types.JID, state node) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.notifyTypingLocked(s.accounts[phone.Number], chat, state) {
		return fmt.Errorf("%w: phone %s is not in %s", ErrConflict, phone.Number, chat)
	}
	return nil
}

// notifyTypingLocked sends a chat state to the online devices of the chat's other participants. It returns false if the
// sender isn't in the group.
func (s *Server) notifyTypingLocked(by *account, chat types.JID, state node) bool {
	n := node{Tag: "chatstate", Attrs: attrs{"from": by.LID}, Content: []node{state}}
	people := []*account{s.accountLocked(chat)}
	if chat.Server == types.GroupServer {
		g := s.groups[chat.User]
		if g == nil || !g.has(by) {
			return false
		}
		people = g.accounts(false)
		n.Attrs = attrs{"from": g.jid, "participant": by.LID}
	}
	for _, a := range people {
		if a == nil || a == by {
			continue
		}
		for _, d := range a.devices {
			if d.conn != nil && d.conn.available {
				s.sendLiveLocked(d, n)
			}
		}
	}
	return true
}
