package phone

import (
	"bytes"
	"cmp"
	"fmt"
	"image"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"session-manager/bench/emulator/server"
)

// Attachment is a file to send, with its declared metadata. The metadata doesn't have to match the data.
type Attachment struct {
	Data     []byte `json:"data"`               // base64 in JSON
	Mimetype string `json:"mimetype,omitempty"` // defaults to the usual one for the message type
	Filename string `json:"filename,omitempty"` // for a document; sent unmodified
	Seconds  uint32 `json:"seconds,omitempty"`  // duration of a video, audio or voice note; 0 means 1
	URL      string `json:"url,omitempty"`      // overrides the URL, but not directPath
	Size     uint64 `json:"size,omitempty"`     // declared size in bytes; 0 means the real size
}

// fileType describes how phones send one type of media message.
type fileType struct {
	keys, upload string // HKDF info and upload kind
	mimetype     string
	media        string // mediatype attribute of the ciphertexts
}

var fileTypes = map[string]fileType{
	"image":      {imageKeys, "image", "image/jpeg", "image"},
	"video":      {videoKeys, "video", "video/mp4", "video"},
	"gif":        {videoKeys, "video", "video/mp4", "gif"},
	"video_note": {videoKeys, "video", "video/mp4", "ptv"},
	"audio":      {audioKeys, "audio", "audio/mp4", "audio"},
	"voice":      {audioKeys, "audio", voiceType, "ptt"},
	"document":   {documentKeys, "document", "application/octet-stream", "document"},
	"sticker":    {imageKeys, "image", "image/webp", "sticker"},
}

// attach uploads the request's file and makes l a media message.
func (p *Phone) attach(msg *outgoing, w SendRequest, info *waE2E.ContextInfo) error {
	kind := fileTypes[w.Type]
	if w.File == nil {
		return fmt.Errorf("%w: type %s: file is missing", server.ErrBadInput, w.Type)
	}
	f := encryptFile(w.File.Data, kind.keys)
	path, err := p.media.Upload(kind.upload, f.ciphertext)
	if err != nil {
		return err
	}
	fields := map[protoreflect.Name]any{
		"URL": cmp.Or(w.File.URL, p.media.URL(path)), "directPath": path, "mediaKey": f.key, "mediaKeyTimestamp": time.Now().Unix(),
		"fileSHA256": f.hash, "fileEncSHA256": f.encHash, "fileLength": cmp.Or(w.File.Size, uint64(len(w.File.Data))),
		"mimetype": cmp.Or(w.File.Mimetype, kind.mimetype), "seconds": cmp.Or(w.File.Seconds, 1),
	}
	if w.ViewOnce {
		fields["viewOnce"] = true
	}
	if w.Caption != "" {
		fields["caption"] = w.Caption
	}
	if w.File.Filename != "" {
		fields["fileName"], fields["title"] = w.File.Filename, w.File.Filename
	}
	msg.kind, msg.media = "media", kind.media
	m := msg.message
	switch w.Type {
	case "image":
		fields["JPEGThumbnail"] = thumbnail()
		if size, _, err := image.DecodeConfig(bytes.NewReader(w.File.Data)); err == nil {
			fields["width"], fields["height"] = uint32(size.Width), uint32(size.Height)
		}
		m.ImageMessage = &waE2E.ImageMessage{ContextInfo: info}
		setFields(m.ImageMessage, fields)
	case "video", "gif", "video_note":
		fields["JPEGThumbnail"], fields["gifPlayback"] = thumbnail(), w.Type == "gif"
		video := &waE2E.VideoMessage{ContextInfo: info}
		setFields(video, fields)
		if w.Type == "video_note" {
			m.PtvMessage = video
		} else {
			m.VideoMessage = video
		}
	case "audio", "voice":
		if w.Type == "voice" {
			fields["PTT"], fields["waveform"] = true, bytes.Repeat([]byte{0, 30, 60, 90}, waveformSize/4)
		}
		m.AudioMessage = &waE2E.AudioMessage{ContextInfo: info}
		setFields(m.AudioMessage, fields)
	case "sticker":
		fields["width"], fields["height"] = uint32(stickerSide), uint32(stickerSide)
		m.StickerMessage = &waE2E.StickerMessage{ContextInfo: info}
		setFields(m.StickerMessage, fields)
	case "document":
		document := &waE2E.DocumentMessage{ContextInfo: info}
		setFields(document, fields)
		if w.Caption == "" {
			m.DocumentMessage = document
		} else {
			m.DocumentWithCaptionMessage = &waE2E.FutureProofMessage{Message: &waE2E.Message{DocumentMessage: document}}
		}
	}
	if w.ViewOnce {
		msg.viewOnce, msg.message = true, &waE2E.Message{ViewOnceMessageV2: &waE2E.FutureProofMessage{Message: m}}
	}
	return nil
}

// setFields sets the given fields of m, and skips those that m doesn't have.
func setFields(m proto.Message, fields map[protoreflect.Name]any) {
	r := m.ProtoReflect()
	for name, value := range fields {
		if field := r.Descriptor().Fields().ByName(name); field != nil {
			r.Set(field, protoreflect.ValueOf(value))
		}
	}
}
