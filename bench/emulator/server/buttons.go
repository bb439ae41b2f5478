package server

import (
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/stanza"
)

// Error codes in the ack of a message with buttons.
const (
	nackLegacyButtons = 405 // a buttonsMessage or listMessage
	nackNamedFlow     = 473 // a native flow other than "mixed"
	nackNoFlow        = 479 // <interactive> without a native flow
)

// buttonsLocked returns the code with which a message with buttons is rejected, or 0. The server can't read the message, and judges it
// by the <biz> node alone.
func (s *Server) buttonsLocked(m *envelope) int {
	for _, biz := range m.node.GetChildrenByTag("biz") {
		if stanza.Has(&biz, "buttons") || stanza.Has(&biz, "list") {
			return nackLegacyButtons
		}
		if !stanza.Has(&biz, "interactive") {
			continue
		}
		if flow, ok := biz.GetOptionalChildByTag("interactive", "native_flow"); !ok {
			return nackNoFlow
		} else if stanza.Text(&flow, "name") != "mixed" {
			return nackNamedFlow
		}
		if a := s.useFaultLocked(fault.Buttons, m.sender.Number); a != nil {
			return int(a.Code)
		}
	}
	return 0
}
