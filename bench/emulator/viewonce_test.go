package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/testkit/samples"
)

func viewOnce(m *waE2E.Message) *waE2E.Message {
	return &waE2E.Message{ViewOnceMessageV2: &waE2E.FutureProofMessage{Message: m}}
}

func TestViewOnceNeedsItsMetaNode(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	device := pair(t, c.e, beto)
	video := viewOnce(c.video(samples.MP4(64, 64, 1000)))
	id := c.send(video, el("meta", attrs{"view_once": "true"}))
	if got := c.shown(id); !got.ViewOnce || got.Type != "video" || got.Problem+got.File.Problem != "" {
		t.Errorf("got %s", toJSON(t, got))
	}
	await(device, func(m *events.UndecryptableMessage) bool {
		return m.Info.ID == id && m.UnavailableType == events.UnavailableTypeViewOnce
	})
	checkProblem(t, "no node", c.shown(c.send(video)).Problem, "without <meta view_once>")
	checkProblem(t, "text", c.shown(c.send(viewOnce(textMessage("Once")))).Problem, "of type text")
}

func TestViewOnceVideoVanishesWithoutMediatype(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	note := &waE2E.Message{PtvMessage: c.video(samples.MP4(64, 64, 1000)).VideoMessage} // whatsmeow sets no mediatype for this field
	c.checkHidden(c.send(viewOnce(note), el("meta", attrs{"view_once": "true"})), "without mediatype")
}
