package phone

import (
	"cmp"
	"fmt"

	"session-manager/bench/emulator/server"
)

// Typing describes a chat state to send.
type Typing struct {
	To    string `json:"to,omitempty"`
	Chat  string `json:"chat,omitempty"` // alias of To
	State string `json:"state"`          // typing, recording or paused
}

// Type sends a typing, recording or paused indicator from a phone. Only devices that are online receive it.
func (ps *Phones) Type(number string, t Typing) error {
	state := node{Tag: "composing"}
	switch t.State {
	case "typing", "composing":
	case "recording":
		state.Attrs = attrs{"media": "audio"}
	case "paused":
		state.Tag = "paused"
	default:
		return fmt.Errorf("%w: state %q: want typing, recording or paused", server.ErrBadInput, t.State)
	}
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	msg, err := p.newOutgoing(cmp.Or(t.To, t.Chat))
	if err != nil {
		return err
	}
	return p.server.Typing(p.self, msg.to, state)
}

// SetOnline opens or closes the app on a phone, which notifies the subscribers to its presence.
func (ps *Phones) SetOnline(number string, online bool) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	p.server.SetPhonePresence(p.self, online)
	return nil
}
