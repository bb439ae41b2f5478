package emulator

import (
	"bytes"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/samples"
)

// A phone sends every media type. An unmodified client downloads each file, and the recipient's phone finds no defects.
func TestPhonesSendEachMediaType(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	ctl := control.Dial("http://" + e.Addr())
	defer ctl.Close()
	video := samples.MP4(480, 480, 1000)
	for kind, data := range map[string][]byte{
		"image": thumbnail(t), "video": append(video, make([]byte, 5<<20)...), "gif": video, "video_note": video, "audio": random(10),
		"voice": voiceNote(), "document": random(10), "sticker": sticker(512, 9_000),
	} {
		w := phone.SendRequest{To: ana, Type: kind, File: &phone.Attachment{Data: data}}
		if kind == "document" {
			w.Caption, w.File.Filename = "mirá", "a.pdf"
		}
		id, err := ctl.Write(t.Context(), beto, w)
		if err != nil {
			t.Fatal(kind, err)
		}
		got := awaitID(c, id).Message
		var file whatsmeow.DownloadableMessage
		switch {
		case got.ImageMessage != nil:
			file = got.ImageMessage
		case got.VideoMessage != nil:
			file = got.VideoMessage
		case got.PtvMessage != nil:
			file = got.PtvMessage
		case got.AudioMessage != nil:
			file = got.AudioMessage
		case got.StickerMessage != nil:
			file = got.StickerMessage
		case got.DocumentMessage != nil: // whatsmeow has unwrapped it
			file = got.DocumentMessage
		}
		checkDownload(t, c, file, data)
		m := awaitInbox(t, e, ana, id, nil)
		if m.File == nil || m.File.Problem != "" || m.File.Size != int64(len(data)) || m.Caption != w.Caption {
			t.Errorf("%s: %+v, %+v", kind, m, m.File)
		}
	}
	_, err := ctl.Write(t.Context(), beto, phone.SendRequest{To: ana, Type: "image"})
	if err == nil || !strings.Contains(err.Error(), "file is missing") {
		t.Error(err)
	}
}

// A phone can declare misleading metadata for a file.
func TestPhonesSendMisleadingFileMetadata(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	id, err := e.Write(beto, phone.SendRequest{To: ana, Type: "document", File: &phone.Attachment{
		Data: []byte("hola"), Filename: "../x\"\r\nSet-Cookie: a=b", Mimetype: "text/html", URL: "https://127.0.0.1:1/x", Size: 1 << 40,
	}})
	if err != nil {
		t.Fatal(err)
	}
	got := await(c, func(m *events.Message) bool { return m.Info.ID == id }).Message.GetDocumentMessage()
	if got.GetFileName() != "../x\"\r\nSet-Cookie: a=b" || got.GetURL() != "https://127.0.0.1:1/x" || got.GetFileLength() != 1<<40 ||
		got.GetMimetype() != "text/html" {
		t.Errorf("%v", got)
	}
	if plain, err := c.Download(t.Context(), got); err != nil || !bytes.Equal(plain, []byte("hola")) {
		t.Errorf("%q, %v", plain, err)
	}
}

// An album's items are separate messages that refer to the album.
func TestPhonesSendAlbums(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	id, err := e.Write(beto, phone.SendRequest{To: ana, Type: "album", Items: []phone.SendRequest{
		{Type: "image", File: &phone.Attachment{Data: thumbnail(t)}, Caption: "uno"},
		{Type: "video", File: &phone.Attachment{Data: samples.MP4(64, 48, 1000)}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	album := awaitID(c, id).Message.GetAlbumMessage()
	if album.GetExpectedImageCount() != 1 || album.GetExpectedVideoCount() != 1 {
		t.Errorf("%v", album)
	}
	video := await(c, func(m *events.Message) bool { return m.Message.GetVideoMessage() != nil }).Message
	if got := video.GetMessageContextInfo().GetMessageAssociation().GetParentMessageKey().GetID(); got != id {
		t.Errorf("the video's parent is %q, want the album", got)
	}
	for _, m := range inboxOf(t, e, ana, 3)[1:] {
		if m.Album != id || m.File.Problem != "" {
			t.Errorf("%+v, %+v", m, m.File)
		}
	}
	if _, err := e.Write(beto, phone.SendRequest{To: ana, Type: "album", Items: []phone.SendRequest{{Type: "text", Text: "x"}}}); err == nil {
		t.Error("an album of texts was accepted")
	}
}

// Phones get view-once messages. Linked devices get a placeholder.
func TestViewOnceStaysOnPhones(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	group, err := e.AddGroup("los dos", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	c := pair(t, e, ana)
	for _, to := range []string{ana, group} {
		id, err := e.Write(beto, phone.SendRequest{To: to, Type: "image", ViewOnce: true, File: &phone.Attachment{Data: thumbnail(t)}})
		if err != nil {
			t.Fatal(err)
		}
		stub := await(c, func(m *events.UndecryptableMessage) bool { return m.Info.ID == id })
		if !stub.IsUnavailable || stub.UnavailableType != events.UnavailableTypeViewOnce {
			t.Errorf("%+v", stub)
		}
		if m := awaitInbox(t, e, ana, id, nil); !m.ViewOnce || m.File == nil || m.File.Problem != "" {
			t.Errorf("%+v, %+v", m, m.File)
		}
		if _, err := e.Write(beto, phone.SendRequest{To: to, Text: "y después"}); err != nil {
			t.Fatal(err)
		}
		await(c, func(m *events.Message) bool { return m.Message.GetConversation() == "y después" })
		c.clearEvents()
	}
}
