package phone

import (
	"strings"
	"time"

	"session-manager/bench/emulator/server"
)

// CallRequest describes a call to start, accept or end.
type CallRequest struct {
	To    string `json:"to,omitempty"` // phone number or group JID
	Video bool   `json:"video,omitempty"`
	// Web places the call from WhatsApp Web, which ignores rejections.
	Web bool `json:"web,omitempty"`
	// Seconds is the ring timeout. It defaults to 90.
	Seconds int `json:"seconds,omitempty"`
	// ID identifies the call to accept, reject or end.
	ID string `json:"id,omitempty"`
	// Reason is passed to the other side when the call ends, such as "timeout".
	Reason string `json:"reason,omitempty"`
}

// Call starts a call from a phone to a person or group. It rings until it is accepted, is rejected or times out.
func (ps *Phones) Call(number string, c CallRequest) (server.Call, error) {
	p, err := ps.find(number)
	if err != nil {
		return server.Call{}, err
	}
	opts := server.CallOptions{Video: c.Video, Web: c.Web, Timeout: time.Duration(c.Seconds) * time.Second}
	if strings.Contains(c.To, "@g.us") {
		group, err := p.server.FindGroup(c.To)
		if err != nil {
			return server.Call{}, err
		}
		return p.server.Ring(p.self, group, opts)
	}
	to, err := p.server.Find(c.To)
	if err != nil {
		return server.Call{}, err
	}
	return p.server.Ring(p.self, to.LID, opts)
}

// HangUp ends or rejects one of a phone's calls. See server.Server.EndCall.
func (ps *Phones) HangUp(number string, c CallRequest) (server.Call, error) {
	p, err := ps.find(number)
	if err != nil {
		return server.Call{}, err
	}
	return p.server.EndCall(p.self, c.ID, c.Reason)
}

// PickUp accepts a ringing call on a phone. See server.Server.AcceptCall.
func (ps *Phones) PickUp(number string, c CallRequest) (server.Call, error) {
	p, err := ps.find(number)
	if err != nil {
		return server.Call{}, err
	}
	return p.server.AcceptCall(p.self, c.ID)
}

// Calls returns a phone's incoming and outgoing calls, oldest first.
func (ps *Phones) Calls(number string) ([]server.Call, error) {
	p, err := ps.find(number)
	if err != nil {
		return nil, err
	}
	return p.server.CallsOf(p.self), nil
}
