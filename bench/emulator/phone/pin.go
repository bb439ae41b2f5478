package phone

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/bench/emulator/server"
)

// Pin is the pin of a message.
type Pin struct {
	By      string `json:"by"` // phone number
	Seconds int    `json:"seconds"`
}

// pinDurations are the valid pin durations in seconds: a day, a week and 30 days.
var pinDurations = []uint32{86_400, 604_800, 2_592_000}

// defaultPinDuration is the duration that phones preselect, a week.
const defaultPinDuration = 604_800

// Pin pins a message for everyone in its chat. It returns the ID of the pin message.
func (ps *Phones) Pin(number string, w SendRequest) (string, error) {
	seconds := cmp.Or(w.Seconds, defaultPinDuration)
	if !slices.Contains(pinDurations, seconds) {
		return "", fmt.Errorf("%w: a pin for %d seconds: want one of %v", server.ErrBadInput, seconds, pinDurations)
	}
	return ps.sendPin(number, w, waE2E.PinInChatMessage_PIN_FOR_ALL, seconds)
}

// Unpin removes a message's pin. It returns the ID of the unpin message.
func (ps *Phones) Unpin(number string, w SendRequest) (string, error) {
	return ps.sendPin(number, w, waE2E.PinInChatMessage_UNPIN_FOR_ALL, 0)
}

func (ps *Phones) sendPin(number string, w SendRequest, kind waE2E.PinInChatMessage_Type, seconds uint32) (string, error) {
	p, msg, key, err := ps.newChange(number, w)
	if err != nil {
		return "", err
	}
	msg.edit = editPin
	msg.message = &waE2E.Message{
		PinInChatMessage:   &waE2E.PinInChatMessage{Key: key, Type: &kind, SenderTimestampMS: new(time.Now().UnixMilli())},
		MessageContextInfo: &waE2E.MessageContextInfo{MessageAddOnDurationInSecs: &seconds},
	}
	return msg.id, p.send(msg)
}

// addOnDuration returns the declared lifetime, in seconds, of an add-on such as a pin.
func addOnDuration(m *waE2E.Message) uint32 {
	for ; m != nil; m = wrapped(m) {
		if seconds := m.GetMessageContextInfo().GetMessageAddOnDurationInSecs(); seconds > 0 {
			return seconds
		}
	}
	return 0
}

// pinDurationProblem returns the problem of a pin with an invalid duration, or "".
func pinDurationProblem(seconds uint32) string {
	if slices.Contains(pinDurations, seconds) {
		return ""
	}
	return fmt.Sprintf("a pin for %d seconds: want a messageAddOnDurationInSecs of %v, or its sender alone sees it", seconds, pinDurations)
}

// pin marks a message as pinned by a phone number.
func (c *Content) pin(by string, seconds uint32) {
	c.Pin = &Pin{By: by, Seconds: int(seconds)}
	if problem := pinDurationProblem(seconds); problem != "" {
		c.addProblem(problem)
	}
}
