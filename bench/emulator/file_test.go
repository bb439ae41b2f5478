package emulator

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/samples"
)

func thumbnail(t *testing.T) []byte {
	t.Helper()
	return samples.JPEG(8, 8, 0x80)
}

func voiceNote() []byte { return samples.OggOpus(150, 312) }

// sticker returns size bytes that start with the header of a square WebP image of side pixels.
func sticker(side, size int) []byte {
	less := string([]byte{byte(side - 1), byte((side - 1) >> 8), 0})
	return append([]byte("RIFF\x00\x00\x00\x00WEBPVP8X\x0a\x00\x00\x00\x00\x00\x00\x00"+less+less), random(size-30)...)
}

// withUpload wraps m in a message that refers to an uploaded file. Fields that are already set are kept.
func withUpload(m proto.Message, up whatsmeow.UploadResponse) *waE2E.Message {
	r := m.ProtoReflect()
	for name, value := range map[protoreflect.Name]protoreflect.Value{
		"directPath": protoreflect.ValueOfString(up.DirectPath), "mediaKey": protoreflect.ValueOfBytes(up.MediaKey),
		"fileSHA256": protoreflect.ValueOfBytes(up.FileSHA256), "fileEncSHA256": protoreflect.ValueOfBytes(up.FileEncSHA256),
		"fileLength": protoreflect.ValueOfUint64(up.FileLength),
	} {
		if field := r.Descriptor().Fields().ByName(name); !r.Has(field) {
			r.Set(field, value)
		}
	}
	switch v := m.(type) {
	case *waE2E.ImageMessage:
		return &waE2E.Message{ImageMessage: v}
	case *waE2E.VideoMessage:
		return &waE2E.Message{VideoMessage: v}
	case *waE2E.AudioMessage:
		return &waE2E.Message{AudioMessage: v}
	case *waE2E.StickerMessage:
		return &waE2E.Message{StickerMessage: v}
	}
	return &waE2E.Message{DocumentMessage: m.(*waE2E.DocumentMessage)}
}

// Phones report defects in uploaded files and in their declared metadata.
func TestPhonesCheckFiles(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	small, opus, pdf := thumbnail(t), "audio/ogg; codecs=opus", proto.String("application/pdf")
	kind := proto.String("image/jpeg")
	for _, k := range []struct {
		plain   []byte
		as      whatsmeow.MediaType
		message proto.Message
		problem string // empty for none
	}{
		{random(300_000), whatsmeow.MediaImage, &waE2E.ImageMessage{Mimetype: kind, JPEGThumbnail: small}, ""},
		{nil, whatsmeow.MediaImage, &waE2E.ImageMessage{Mimetype: kind, JPEGThumbnail: small}, ""},
		{random(3), whatsmeow.MediaImage, &waE2E.ImageMessage{}, "no mimetype; no jpegThumbnail"},
		{random(3), whatsmeow.MediaImage, &waE2E.ImageMessage{Mimetype: kind, JPEGThumbnail: random(20_000)},
			"jpegThumbnail is no JPEG; jpegThumbnail of 20000"},
		{random(3), whatsmeow.MediaDocument, &waE2E.ImageMessage{Mimetype: kind, JPEGThumbnail: small}, "encrypted with WhatsApp Document Keys"},
		{random(3), whatsmeow.MediaImage, &waE2E.ImageMessage{MediaKey: random(32)}, "the MAC is wrong"},
		{random(70_000), whatsmeow.MediaVideo, &waE2E.VideoMessage{FileSHA256: random(32)}, "fileSHA256"},
		{random(5), whatsmeow.MediaVideo, &waE2E.VideoMessage{FileEncSHA256: random(32)}, "fileEncSHA256"},
		{random(5), whatsmeow.MediaVideo, &waE2E.VideoMessage{DirectPath: proto.String("/v/x/y?oe=1")}, "directPath: the path is not signed"},
		{random(5), whatsmeow.MediaVideo, &waE2E.VideoMessage{Mimetype: proto.String("video/mp4"), JPEGThumbnail: small}, "without seconds"},
		{random(5), whatsmeow.MediaAudio, &waE2E.AudioMessage{Mimetype: proto.String("audio/mpeg")}, "without seconds"},
		{random(5), whatsmeow.MediaImage, &waE2E.ImageMessage{Mimetype: kind, JPEGThumbnail: small, FileLength: proto.Uint64(6)},
			"fileLength is 6, and not 5"},
		{voiceNote(), whatsmeow.MediaAudio, &waE2E.AudioMessage{
			PTT: proto.Bool(true), Seconds: proto.Uint32(3), Waveform: make([]byte, 64), Mimetype: &opus}, ""},
		{random(999), whatsmeow.MediaAudio, &waE2E.AudioMessage{PTT: proto.Bool(true), Mimetype: proto.String("audio/ogg")},
			`a recording without seconds; a voice note of mimetype "audio/ogg": want "audio/ogg; codecs=opus"; ` +
				"a voice note that is no Opus in Ogg; a waveform of 0 bytes"},
		{voiceNote(), whatsmeow.MediaAudio, &waE2E.AudioMessage{
			PTT: proto.Bool(true), Seconds: proto.Uint32(3), Waveform: bytes.Repeat([]byte{101}, 64), Mimetype: &opus},
			"a waveform with values above 100"},
		{sticker(512, 100<<10), whatsmeow.MediaImage, &waE2E.StickerMessage{Mimetype: proto.String("image/webp")}, ""},
		{sticker(500, 100<<10+1), whatsmeow.MediaImage, &waE2E.StickerMessage{Mimetype: proto.String("image/webp")},
			"500 by 500 pixels: want 512 by 512; a sticker of 102401 bytes"},
		{small, whatsmeow.MediaImage, &waE2E.StickerMessage{Mimetype: proto.String("image/webp")}, "no WebP"},
		{samples.WebP(512, 512, true, 200_000), whatsmeow.MediaImage, &waE2E.StickerMessage{
			Mimetype: proto.String("image/webp"), IsAnimated: proto.Bool(true)}, ""},
		{samples.WebP(512, 512, true, 200_000), whatsmeow.MediaImage, &waE2E.StickerMessage{Mimetype: proto.String("image/webp")},
			"isAnimated"},
		{random(9), whatsmeow.MediaDocument, &waE2E.DocumentMessage{Mimetype: pdf, Caption: proto.String("mirá")},
			"a document without fileName; a caption outside"},
		{random(9), whatsmeow.MediaDocument, &waE2E.DocumentMessage{Mimetype: pdf, FileName: proto.String("../a.pdf")}, "with a folder"},
	} {
		up, err := c.Upload(t.Context(), k.plain, k.as)
		if err != nil {
			t.Fatal(err)
		}
		m := withUpload(k.message, up)
		got := awaitInbox(t, e, beto, sendMessage(t, c, userJID(beto), m), nil).File
		sum := sha256.Sum256(k.plain)
		if got == nil || (got.Problem == "") != (k.problem == "") || !strings.Contains(got.Problem, k.problem) ||
			k.problem == "" && (got.Size != int64(len(k.plain)) || got.SHA256 != hex.EncodeToString(sum[:])) {
			t.Errorf("%v: %+v, want %q", m, got, k.problem)
		}
	}
}

// A document's caption needs its wrapper, and an edit of the caption must repeat the file.
func TestDocumentCaptionEditNeedsFile(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	to := userJID(beto)
	m := document(t, c, random(9))
	captioned := func(caption string) *waE2E.Message {
		m := proto.CloneOf(m)
		m.Caption = &caption
		return &waE2E.Message{DocumentWithCaptionMessage: &waE2E.FutureProofMessage{Message: &waE2E.Message{DocumentMessage: m}}}
	}
	id := sendMessage(t, c, to, captioned("mirá"))
	if declared := awaitKind(t, e, referee.KindMessage, id).Detail; declared != "media document" {
		t.Errorf("declared type = %q, want \"media document\"", declared)
	}
	got := awaitInbox(t, e, beto, id, nil)
	if got.Caption != "mirá" || got.File.Problem != "" || got.File.Filename != "informe.pdf" {
		t.Errorf("%+v, %+v", got, got.File)
	}
	sendMessage(t, c, to, c.BuildEdit(to, id, captioned("mirá bien")))
	awaitInbox(t, e, beto, id, func(m phone.Message) bool { return m.Caption == "mirá bien" && m.Problem == "" })
	sendMessage(t, c, to, c.BuildEdit(to, id, textMessage("¿y?")))
	awaitInbox(t, e, beto, id, func(m phone.Message) bool { return strings.Contains(m.Problem, "an edit without the file") })
}
