package server

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// A group's disappearing timer makes the members' apps delete each message that many seconds after it was sent. The
// server doesn't know the timer of a direct chat, whose participants exchange it in messages.

// Tags that set and announce a group's timer.
const (
	timerOn  = "ephemeral"
	timerOff = "not_ephemeral"
)

// ValidTimer reports whether WhatsApp supports a timer of this many seconds: a day, a week, 90 days, or 0 for off.
func ValidTimer(seconds int) bool {
	return slices.Contains([]int{0, 86_400, 604_800, 7_776_000}, seconds)
}

func timerNode(seconds int) node {
	if seconds == 0 {
		return node{Tag: timerOff}
	}
	return node{Tag: timerOn, Attrs: attrs{"expiration": seconds}}
}

// GroupTimer returns a group's timer in seconds, or 0 if it is off.
func (s *Server) GroupTimer(jid types.JID) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if g := s.groups[jid.User]; g != nil {
		return g.timer
	}
	return 0
}

// setDefaultTimer sets the timer with which an account's apps start new chats. The emulated phones don't apply it.
func (s *Server) setDefaultTimer(d *device, n *node) ([]node, *iqError) {
	mode, _ := stanza.Child(n, "disappearing_mode")
	seconds, err := strconv.Atoi(stanza.Text(mode, "duration"))
	if err != nil || !ValidTimer(seconds) {
		return nil, badRequest(errors.New("duration"))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.setDefaultTimerLocked(d.account, d, seconds)
	return nil, nil
}

// setDefaultTimerLocked stores a valid default timer. by is nil for the phone.
func (s *Server) setDefaultTimerLocked(a *account, by *device, seconds int) {
	a.profile.defaultTimer, a.profile.timerSince = seconds, time.Now()
	s.syncProfileLocked(a, by, a.defaultTimerNode())
}

func (a *account) defaultTimerNode() node {
	return node{Tag: "disappearing_mode", Attrs: attrs{"duration": a.profile.defaultTimer, "t": max(0, a.profile.timerSince.Unix())}}
}
