package media

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/jpeg"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/media/inspect"
	"session-manager/node/media/transfer"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// fileMessage returns the message that shows a file, without its caption and context.
func fileMessage(info *inspect.Info, f *transfer.File) *waE2E.Message {
	now, seconds := proto.Int64(time.Now().Unix()), proto.Uint32(uint32((info.Duration+time.Second-1)/time.Second))
	width, height := proto.Uint32(uint32(info.Width)), proto.Uint32(uint32(info.Height))
	length := proto.Uint64(uint64(f.Length))
	switch info.Type {
	case inspect.Image:
		return &waE2E.Message{ImageMessage: &waE2E.ImageMessage{
			URL: &f.URL, DirectPath: &f.DirectPath, MediaKey: f.Key, MediaKeyTimestamp: now, FileSHA256: f.SHA256, FileEncSHA256: f.EncSHA256,
			FileLength: length, Mimetype: &info.Mimetype, Width: width, Height: height, JPEGThumbnail: info.Thumbnail,
		}}
	case inspect.Video, inspect.GIF, inspect.VideoNote:
		video := &waE2E.VideoMessage{
			URL: &f.URL, DirectPath: &f.DirectPath, MediaKey: f.Key, MediaKeyTimestamp: now, FileSHA256: f.SHA256, FileEncSHA256: f.EncSHA256,
			FileLength: length, Mimetype: &info.Mimetype, Width: width, Height: height, JPEGThumbnail: info.Thumbnail, Seconds: seconds,
		}
		if video.JPEGThumbnail == nil {
			video.JPEGThumbnail = blankThumbnail(info.Width, info.Height)
		}
		switch info.Type {
		case inspect.GIF:
			video.GifPlayback = proto.Bool(true)
		case inspect.VideoNote:
			*video.Seconds = min(*seconds, uint32(inspect.MaxVideoNote.Seconds())) // the encoder's padding may have been rounded up
			return &waE2E.Message{PtvMessage: video}
		}
		return &waE2E.Message{VideoMessage: video}
	case inspect.Sticker:
		return &waE2E.Message{StickerMessage: &waE2E.StickerMessage{
			URL: &f.URL, DirectPath: &f.DirectPath, MediaKey: f.Key, MediaKeyTimestamp: now, FileSHA256: f.SHA256, FileEncSHA256: f.EncSHA256,
			FileLength: length, Mimetype: &info.Mimetype, Width: width, Height: height, IsAnimated: &info.Animated,
		}}
	case inspect.Audio, inspect.Voice:
		return &waE2E.Message{AudioMessage: &waE2E.AudioMessage{
			URL: &f.URL, DirectPath: &f.DirectPath, MediaKey: f.Key, MediaKeyTimestamp: now, FileSHA256: f.SHA256, FileEncSHA256: f.EncSHA256,
			FileLength: length, Mimetype: &info.Mimetype, Seconds: seconds, PTT: proto.Bool(info.Type == inspect.Voice), Waveform: info.Waveform,
		}}
	}
	var pages *uint32
	if info.Pages > 0 {
		pages = proto.Uint32(uint32(info.Pages))
	}
	return &waE2E.Message{DocumentMessage: &waE2E.DocumentMessage{
		URL: &f.URL, DirectPath: &f.DirectPath, MediaKey: f.Key, MediaKeyTimestamp: now, FileSHA256: f.SHA256, FileEncSHA256: f.EncSHA256,
		FileLength: length, Mimetype: &info.Mimetype, FileName: &info.Filename, Title: &info.Filename, JPEGThumbnail: info.Thumbnail,
		PageCount: pages,
	}}
}

// Wrap sets the caption and context of a file message, and returns it inside a wrapper if it needs one.
func Wrap(m *waE2E.Message, caption string, info *waE2E.ContextInfo) *waE2E.Message {
	text := stringOrNil(caption)
	switch {
	case m.ImageMessage != nil:
		m.ImageMessage.Caption, m.ImageMessage.ContextInfo = text, info
	case m.VideoMessage != nil:
		m.VideoMessage.Caption, m.VideoMessage.ContextInfo = text, info
	case m.PtvMessage != nil:
		m.PtvMessage.ContextInfo = info
	case m.StickerMessage != nil:
		m.StickerMessage.ContextInfo = info
	case m.AudioMessage != nil:
		m.AudioMessage.ContextInfo = info
	case m.DocumentMessage != nil:
		m.DocumentMessage.Caption, m.DocumentMessage.ContextInfo = text, info
		if caption != "" { // phones show a document's caption only in this wrapper
			return &waE2E.Message{DocumentWithCaptionMessage: &waE2E.FutureProofMessage{Message: m}}
		}
	}
	return m
}

// typeOf returns the type of a message's file, or "" if it has none.
func typeOf(m *waE2E.Message) inspect.Type {
	switch {
	case m.ImageMessage != nil:
		return inspect.Image
	case m.PtvMessage != nil:
		return inspect.VideoNote
	case m.VideoMessage.GetGifPlayback():
		return inspect.GIF
	case m.VideoMessage != nil:
		return inspect.Video
	case m.StickerMessage != nil:
		return inspect.Sticker
	case m.AudioMessage.GetPTT():
		return inspect.Voice
	case m.AudioMessage != nil:
		return inspect.Audio
	case m.DocumentMessage != nil:
		return inspect.Document
	}
	return ""
}

// reuseAs returns a stored message as a type that needs no new upload, or nil. Any kind of video can be sent as the type video: a video
// note then becomes an ordinary video, and a GIF stays a GIF.
func reuseAs(m *waE2E.Message, t inspect.Type) *waE2E.Message {
	switch stored := typeOf(m); {
	case stored == t, stored == inspect.GIF && t == inspect.Video:
		return m
	case stored == inspect.VideoNote && t == inspect.Video:
		return &waE2E.Message{VideoMessage: m.PtvMessage}
	}
	return nil
}

// StoredMessage returns the part of an earlier message that has its file.
func (s *Service) StoredMessage(ctx context.Context, id string, people ...string) (*waE2E.Message, account.FileRecord, error) {
	record, ok, err := s.store.File(ctx, id, people...)
	if err != nil {
		return nil, record, err
	}
	m := new(waE2E.Message)
	if !ok || proto.Unmarshal(record.Message, m) != nil {
		return nil, record, account.ErrNoFile
	}
	return m, record, nil
}

// MaxReuseAge is how long a file may be sent again without another upload. WhatsApp deletes files after three weeks at the earliest, and
// recipients need some time.
const MaxReuseAge = 14 * 24 * time.Hour

// buildFromMessage builds a message with the file of an earlier one.
func (s *Service) buildFromMessage(
	ctx context.Context, people payload.People, f *account.File, caption string, info *waE2E.ContextInfo,
) (*waE2E.Message, error) {
	var senders []string
	if f.Of.Sender != "" {
		sender, err := addr.ParseChat(f.Of.Sender)
		if err != nil {
			return nil, fmt.Errorf("file: sender: %w", err)
		}
		senders = []string{sender.String()}
	}
	m, record, err := s.StoredMessage(ctx, f.Of.ID, senders...)
	if err != nil {
		return nil, err
	}
	if f.OfChat != "" {
		chat, err := addr.ParseChat(f.OfChat)
		if err != nil {
			return nil, fmt.Errorf("file: chat: %w", err)
		}
		if senders == nil && !addr.SameChat(people, chat, record.Chat) && chat.Server != types.GroupServer { // another chat has the same ID
			if m, record, err = s.StoredMessage(ctx, f.Of.ID, chat.String(), addr.Convert(people, chat, false).String()); err != nil {
				return nil, err
			}
		}
		if !addr.SameChat(people, chat, record.Chat) {
			return nil, account.ErrNoFile
		}
	}
	if err := checkFileAccess(f, record); err != nil {
		return nil, err
	}
	reused := reuseAs(m, inspect.Type(f.Type))
	switch {
	case reused == nil:
		return nil, fmt.Errorf("%w: the file of message %s can only be sent as %s", account.ErrFileUnsupported, f.Of.ID, typeOf(m))
	case time.Since(uploadedAt(m, record.At)) > MaxReuseAge:
		return nil, account.ErrFileGone
	}
	if err := s.relabel(ctx, reused, f, record); err != nil {
		return nil, err
	}
	return Wrap(reused, caption, info), nil
}

// uploadedAt returns when a message's file was uploaded. That can be long before the message was sent, as forwarding uploads nothing.
func uploadedAt(m *waE2E.Message, sent time.Time) time.Time {
	stamp := attachmentOf(m).GetMediaKeyTimestamp()
	if at := time.Unix(stamp, 0); stamp > 0 && at.Before(sent) {
		return at
	}
	return sent
}

// blankThumbnail returns a gray image with a video's aspect ratio, which phones show until they have loaded the video.
func blankThumbnail(width, height int) []byte {
	const side = 72
	w, h := side, side
	if width > height && height > 0 {
		h = max(1, side*height/width)
	} else if width > 0 && height > 0 {
		w = max(1, side*width/height)
	}
	gray := &image.Gray{Pix: bytes.Repeat([]byte{0x80}, w*h), Stride: w, Rect: image.Rect(0, 0, w, h)}
	var picture bytes.Buffer
	if jpeg.Encode(&picture, gray, nil) != nil {
		return nil
	}
	return picture.Bytes()
}

func stringOrNil(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
