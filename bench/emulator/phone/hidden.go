package phone

import (
	"slices"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// whyHidden returns the reason why a phone acknowledges a linked device's message without displaying it, or "". own is true on the
// sender's phone.
func whyHidden(n *node, sender types.JID, m *waE2E.Message, own bool) string {
	if sender.Device == 0 || m.Conversation != nil {
		return ""
	}
	switch _, inner := body(unwrap(m)); v := inner.(type) {
	case *waE2E.VideoMessage, *waE2E.AudioMessage:
		if isViewOnce(m) && !hasChildWith(n, "enc", "mediatype") {
			return "a view-once video or recording without mediatype"
		}
	case *waE2E.InteractiveMessage:
		if _, ok := n.GetOptionalChildByTag("biz", "interactive", "native_flow"); !ok {
			return "an interactiveMessage without a native flow in <biz>"
		}
	case *waE2E.PinInChatMessage:
		if !own && v.GetType() == waE2E.PinInChatMessage_PIN_FOR_ALL {
			return pinDurationProblem(addOnDuration(m))
		}
	}
	return ""
}

// hasChildWith reports whether a stanza has a child with a tag and a nonempty attribute.
func hasChildWith(n *node, tag, attribute string) bool {
	return slices.ContainsFunc(n.GetChildrenByTag(tag), func(child node) bool { return stanza.Text(&child, attribute) != "" })
}
