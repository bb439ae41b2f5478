package endtoend_test

import (
	"bytes"
	"encoding/base64"
	"image"
	"image/png"
	"math/rand/v2"
	"net/http"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// servePage serves a page with a preview, and returns its URL and its picture of 400 by 300 pixels.
func (f *fixture) servePage() (url string, picture []byte) {
	f.t.Helper()
	noise := image.NewGray(image.Rect(0, 0, 400, 300))
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise.Pix)
	var b bytes.Buffer
	f.must(png.Encode(&b, noise))
	return f.serveFile([]byte(`<html><title>Rye</title><meta property="og:image" content="` + f.serveFile(b.Bytes()) + `">`)), b.Bytes()
}

// showsPreview matches a text whose preview has this title and the picture of servePage.
func showsPreview(link, title string) func(*phone.Message) bool {
	return func(m *phone.Message) bool {
		p := m.LinkPreview
		return p != nil && p.URL == link && p.Title == title && m.Problem == "" && m.Thumbnail != nil &&
			p.Image != nil && p.Image.Problem == "" && p.Image.Width == 400
	}
}

func showsNoPreview(m *phone.Message) bool { return m.LinkPreview == nil }

func TestLinkPreviewsArriveOnRequest(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	link, picture := f.servePage()
	for _, row := range []struct {
		preview any
		match   func(*phone.Message) bool
	}{
		{nil, showsNoPreview},
		{true, showsPreview(link, "Rye")},
		{object{"url": link, "title": "By URL", "image": f.serveFile(picture)}, showsPreview(link, "By URL")},
		{object{"title": "Inline", "image": object{"data": base64.StdEncoding.EncodeToString(picture)}}, showsPreview(link, "Inline")},
	} {
		var sent struct {
			ID string `json:"message_id"`
		}
		body := object{"to": f.ana, "message": "See " + link + ".", "link_preview": row.preview}
		f.mustDo(f.nonOwner(c), "POST", "/send", c, body, http.StatusOK, &sent)
		f.waitInbox(sent.ID, row.match)
	}
}

func TestCloudAPIPreviewsNeedTheSetting(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	node := f.nonOwner(c)
	link, _ := f.servePage()
	send := func(preview bool) string {
		t.Helper()
		var sent cloudSent
		f.mustDo(node, "POST", "/N/messages", c, object{"to": f.ana, "text": object{"body": link, "preview_url": preview}}, http.StatusOK, &sent)
		return sent.id()
	}
	f.waitInbox(send(true), showsNoPreview)
	f.patchSettings(node, c, settings{"link_previews": true})
	f.waitInbox(send(true), showsPreview(link, "Rye"))
	f.waitInbox(send(false), showsNoPreview)
}
