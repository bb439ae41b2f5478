package send

import (
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waE2E"
)

// asViewOnce returns an image, a video or a voice note in the form that recipients can open only once.
func asViewOnce(m *waE2E.Message) *waE2E.Message {
	switch {
	case m.AudioMessage != nil:
		m.AudioMessage.ViewOnce = new(true)
		return &waE2E.Message{ViewOnceMessageV2Extension: &waE2E.FutureProofMessage{Message: m}}
	case m.VideoMessage != nil:
		m.VideoMessage.ViewOnce = new(true)
	case m.ImageMessage != nil:
		m.ImageMessage.ViewOnce = new(true)
	}
	return &waE2E.Message{ViewOnceMessageV2: &waE2E.FutureProofMessage{Message: m}}
}

func isViewOnce(m *waE2E.Message) bool {
	return m.ViewOnceMessageV2 != nil || m.ViewOnceMessageV2Extension != nil
}

// viewOnceNodes returns the stanza node that tells the server to keep a view-once file from the recipient's linked devices.
func viewOnceNodes() []waBinary.Node {
	return []waBinary.Node{{Tag: "meta", Attrs: waBinary.Attrs{"view_once": "true"}}}
}
