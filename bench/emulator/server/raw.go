package server

import (
	"fmt"
	"maps"
	"slices"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// RawStanza is a stanza to send to clients unmodified, even if it violates the protocol.
type RawStanza struct {
	// Number selects the phone whose linked devices get the stanza. "*" selects all phones.
	Number string `json:"number"`
	// Device selects one device by JID. Empty selects all.
	Device string     `json:"device,omitempty"`
	Node   stanza.Raw `json:"node"`
	// Queue resends the stanza at each login until the client responds with its ID: with a result or error for an iq,
	// or a receipt or ack otherwise. Without Queue, the stanza is sent once to the connected devices.
	Queue bool `json:"queue,omitempty"`
}

// StanzaSent counts the devices that a RawStanza was sent to and queued for.
type StanzaSent struct {
	Sent   int `json:"sent"`
	Queued int `json:"queued"`
}

// SendStanza sends a raw stanza to an account's linked devices. It returns ErrBadInput for an invalid node and
// ErrConflict if no device can receive it.
func (s *Server) SendStanza(raw RawStanza) (StanzaSent, error) {
	n, err := raw.Node.Node()
	if err != nil {
		return StanzaSent{}, fmt.Errorf("%w: node: %w", ErrBadInput, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	devices, err := s.devicesOfLocked(raw.Number, raw.Device)
	if err != nil {
		return StanzaSent{}, err
	}
	var out StanzaSent
	for _, d := range devices {
		switch {
		case raw.Queue:
			out.Queued++
			q := &queued{node: n, raw: true}
			s.queueLocked(d, q)
			if q.sentOn != nil {
				out.Sent++
			}
		case d.conn != nil:
			out.Sent++
			s.sendLocked(d.conn, n)
		}
	}
	if out == (StanzaSent{}) {
		return out, fmt.Errorf("%w: no linked device of %s is connected: want one, or \"queue\":true", ErrConflict, raw.Number)
	}
	s.referee.Record(referee.Event{Kind: referee.KindStanza, Number: raw.Number, Device: raw.Device, ID: stanza.Text(&n, "id"), Detail: n.Tag})
	return out, nil
}

// DropStanzas removes the stanzas that SendStanza queued for a number, or for all with "*", and returns their count. It
// is the only way to remove a stanza without an ID, which can't be acknowledged.
func (s *Server) DropStanzas(number string) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	devices, err := s.devicesOfLocked(number, "")
	dropped := 0
	for _, d := range devices {
		before := len(d.queue)
		d.queue = slices.DeleteFunc(d.queue, func(q *queued) bool { return q.raw })
		dropped += before - len(d.queue)
	}
	return dropped, err
}

// devicesOfLocked returns the linked devices of a number, or of all numbers. A non-empty name selects one device by
// JID.
func (s *Server) devicesOfLocked(number, name string) ([]*device, error) {
	var out []*device
	switch a := s.accounts[normalizeNumber(number)]; {
	case number == fault.Everyone:
		for _, number := range slices.Sorted(maps.Keys(s.accounts)) {
			out = append(out, s.accounts[number].sortedDevices()...)
		}
	case a != nil:
		out = a.sortedDevices()
	case number == "":
		return nil, fmt.Errorf("%w: number is missing: a phone's, or \"*\"", ErrBadInput)
	default:
		if err := checkNumber(number); err != nil {
			return nil, err
		}
		return nil, fmt.Errorf("%w: phone %s", ErrNotFound, number)
	}
	if name == "" {
		return out, nil
	}
	for _, d := range out {
		if d.pn.String() == name || d.lid.String() == name {
			return []*device{d}, nil
		}
	}
	return nil, fmt.Errorf("%w: device %q of phone %s", ErrNotFound, name, number)
}
