package phone

import (
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/bench/emulator/stanza"
)

// isViewOnce reports whether m is a view-once message, by its wrapper or by the flag of its file.
func isViewOnce(m *waE2E.Message) bool {
	_, inner := body(unwrap(m))
	if file, ok := inner.(interface{ GetViewOnce() bool }); ok && file.GetViewOnce() {
		return true
	}
	for ; m != nil; m = wrapped(m) {
		if m.ViewOnceMessage != nil || m.ViewOnceMessageV2 != nil || m.ViewOnceMessageV2Extension != nil {
			return true
		}
	}
	return false
}

// validateViewOnce checks a view-once message and its stanza.
func (c *Content) validateViewOnce(n *node) {
	switch c.Type {
	case "image", "video", "gif", "video_note", "voice":
		// The response to a retry receipt goes to one device, and clients send it without additional nodes.
		if !stanza.IsViewOnce(n) && !hasChildWith(n, "enc", "count") {
			c.addProblem("a view-once message without <meta view_once>: linked devices get the file")
		}
	case typeButtons: // some clients wrap buttons this way
	default:
		c.addProblem("a view-once message of type " + c.Type + ": want an image, a video or a voice note")
	}
}
