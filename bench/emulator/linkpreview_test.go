package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/samples"
)

const previewURL = "https://shop.invalid/a"

func TestPhonesShowAndCheckLinkPreviews(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	picture := samples.JPEG(600, 300, 0x80)
	send := func(keys whatsmeow.MediaType, change func(*waE2E.ExtendedTextMessage)) phone.Message {
		up, err := c.client.Upload(t.Context(), picture, keys)
		if err != nil {
			t.Fatal(err)
		}
		m := &waE2E.ExtendedTextMessage{
			Text: new("See " + previewURL), MatchedText: new(previewURL), Title: new("Shop"), Description: new("Open today"),
			JPEGThumbnail: thumbnail(t), ThumbnailDirectPath: &up.DirectPath, MediaKey: up.MediaKey, ThumbnailSHA256: up.FileSHA256,
			ThumbnailEncSHA256: up.FileEncSHA256, ThumbnailWidth: new(uint32(600)), ThumbnailHeight: new(uint32(300)),
		}
		change(m)
		return c.shown(c.send(&waE2E.Message{ExtendedTextMessage: m}))
	}
	unchanged := func(*waE2E.ExtendedTextMessage) {}
	got := send(whatsmeow.MediaLinkThumbnail, unchanged)
	if p := got.LinkPreview; got.Problem != "" || p == nil || p.URL != previewURL || p.Title != "Shop" || p.Description != "Open today" ||
		p.Image == nil || p.Image.Size != int64(len(picture)) || p.Image.Width != 600 {
		t.Errorf("got %s", toJSON(t, got))
	}
	checkProblem(t, "image keys", send(whatsmeow.MediaImage, unchanged).Problem, "encrypted with WhatsApp Image Keys")

	for _, k := range []struct {
		change  func(*waE2E.ExtendedTextMessage)
		shown   bool
		problem string
	}{
		{func(m *waE2E.ExtendedTextMessage) { m.MatchedText = new(previewURL + "/") }, false, "isn't in the text"},
		{func(m *waE2E.ExtendedTextMessage) { m.MatchedText = nil }, false, "without matchedText"},
		{func(m *waE2E.ExtendedTextMessage) { m.Title = nil }, false, "without a title"},
		{func(m *waE2E.ExtendedTextMessage) { m.JPEGThumbnail = nil }, true, "no jpegThumbnail"},
		{func(m *waE2E.ExtendedTextMessage) { m.JPEGThumbnail = samples.JPEG(8, 8, 0) }, true, "is black"},
		{func(m *waE2E.ExtendedTextMessage) { m.ThumbnailHeight = nil }, true, "declares 600 by 0"},
	} {
		got := send(whatsmeow.MediaLinkThumbnail, k.change)
		checkProblem(t, "preview", got.Problem, k.problem)
		if (got.LinkPreview != nil) != k.shown {
			t.Errorf("%s: got preview %+v", k.problem, got.LinkPreview)
		}
	}
}

func TestPhonesSendLinkPreviews(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	w := phone.SendRequest{To: ana, Text: "See " + previewURL, LinkPreview: &phone.LinkPreview{URL: previewURL, Title: "Shop"}}
	id, err := c.ctl.Write(t.Context(), beto, w)
	if err != nil {
		t.Fatal(err)
	}
	got := awaitID(c.client, id).Message.GetExtendedTextMessage()
	if got.GetText() != w.Text || got.GetMatchedText() != previewURL || got.GetTitle() != "Shop" || len(got.GetJPEGThumbnail()) == 0 {
		t.Errorf("got %v", got)
	}
	w.Text = "No link"
	if _, err := c.ctl.Write(t.Context(), beto, w); err == nil {
		t.Error("a preview of a URL that isn't in the text was sent")
	}
}
