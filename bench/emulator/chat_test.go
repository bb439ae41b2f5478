package emulator

import (
	"slices"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
)

// chat is a direct chat between Ana's linked device and Beto's phone.
type chat struct {
	t      *testing.T
	e      *Emulator
	client *client
	ctl    *control.Client
	to     types.JID
}

func startChat(t *testing.T) chat {
	t.Helper()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	ctl := control.Dial("http://" + e.Addr())
	t.Cleanup(func() { ctl.Close() })
	return chat{t: t, e: e, client: pair(t, e, ana), ctl: ctl, to: userJID(beto)}
}

// trySend sends a message with additional nodes, and returns its ID.
func (c chat) trySend(m *waE2E.Message, nodes ...node) (string, error) {
	sent, err := c.client.SendMessage(c.t.Context(), c.to, m, whatsmeow.SendRequestExtra{AdditionalNodes: &nodes})
	return sent.ID, err
}

func (c chat) send(m *waE2E.Message, nodes ...node) string {
	c.t.Helper()
	id, err := c.trySend(m, nodes...)
	if err != nil {
		c.t.Fatal(err)
	}
	return id
}

// shown returns a message as Beto's phone displays it.
func (c chat) shown(id string) phone.Message {
	c.t.Helper()
	return awaitInbox(c.t, c.e, beto, id, nil)
}

// upload uploads a file and returns m as a message that refers to it.
func (c chat) upload(data []byte, as whatsmeow.MediaType, m proto.Message) *waE2E.Message {
	c.t.Helper()
	up, err := c.client.Upload(c.t.Context(), data, as)
	if err != nil {
		c.t.Fatal(err)
	}
	return withUpload(m, up)
}

func (c chat) image(data, thumbnail []byte) *waE2E.Message {
	c.t.Helper()
	return c.upload(data, whatsmeow.MediaImage, &waE2E.ImageMessage{Mimetype: new("image/jpeg"), JPEGThumbnail: thumbnail})
}

func (c chat) video(data []byte) *waE2E.Message {
	c.t.Helper()
	return c.upload(data, whatsmeow.MediaVideo,
		&waE2E.VideoMessage{Mimetype: new("video/mp4"), Seconds: new(uint32(1)), JPEGThumbnail: thumbnail(c.t)})
}

// checkHidden checks that Beto's phone acknowledged a message without displaying it.
func (c chat) checkHidden(id, reason string) {
	c.t.Helper()
	checkProblem(c.t, "the reason for hiding", awaitKind(c.t, c.e, referee.KindHidden, id).Detail, reason)
	inbox, err := c.e.Inbox(beto)
	if err != nil || slices.ContainsFunc(inbox, func(m phone.Message) bool { return m.ID == id }) {
		c.t.Errorf("the inbox lists message %s: %v", id, err)
	}
}

// checkProblem checks that got contains want, or that both are empty.
func checkProblem(t *testing.T, name, got, want string) {
	t.Helper()
	if (got == "") != (want == "") || !strings.Contains(got, want) {
		t.Errorf("%s: got problem %q, want %q", name, got, want)
	}
}
