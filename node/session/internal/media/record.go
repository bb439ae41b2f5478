package media

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
)

// maxFieldSize is the size in bytes of the largest field that a file record keeps.
const maxFieldSize = payload.MaxThumbnail

// RecordReceived stores the file record of a received message, if its payload p has a file. It returns false if
// WhatsApp must deliver the message again.
func (s *Service) RecordReceived(ctx context.Context, info *types.MessageInfo, p *payload.Message) bool {
	if p.Media == nil || p.Media.URL == nil {
		return true
	}
	f, ok := newRecord(info, p.File())
	f.KeepFirst = true
	return !ok || s.conn.Persist(func() error { return s.store.PutFile(ctx, f) })
}

// RecordSent stores the file record of a message that is about to be sent.
func (s *Service) RecordSent(ctx context.Context, to types.JID, id types.MessageID, m *waE2E.Message) error {
	own := s.conn.Current().Own
	if len(own) == 0 {
		return account.ErrNotReady
	}
	f, ok := newRecord(&types.MessageInfo{
		ID: id, Timestamp: time.Now(), MessageSource: types.MessageSource{Chat: to, Sender: own[0].ToNonAD(), IsFromMe: true},
	}, m)
	if !ok {
		return nil
	}
	return s.store.PutFile(ctx, f)
}

// DeleteSent undoes RecordSent for a message that will never be sent.
func (s *Service) DeleteSent(id types.MessageID) {
	if err := s.store.DeleteSentFile(s.conn.Context(), id); err != nil {
		s.conn.Log.Warn("deleting the file record of a withdrawn message failed", "err", err)
	}
}

// newRecord returns the file record of a message. ok is false if it has no file.
func newRecord(info *types.MessageInfo, m *waE2E.Message) (f account.FileRecord, ok bool) {
	part := filePart(m)
	return account.FileRecord{
		MessageID: info.ID, Chat: info.Chat.String(), Sender: info.Sender.String(), Mine: info.IsFromMe, At: info.Timestamp, Message: part,
	}, part != nil
}

// RecordOf returns the file record of an event, or ErrNoFile. It serves messages that an earlier release stored without
// a record.
func RecordOf(e *account.Event) (f account.FileRecord, err error) {
	p := message.Parse(*e)
	var m waE2E.Message
	if proto.Unmarshal(e.Message, &m) != nil {
		return f, account.ErrNoFile
	}
	f = account.FileRecord{MessageID: p.ID, Chat: p.Chat, Sender: p.From, Mine: p.FromMe, At: e.At, Message: filePart(&m)}
	if f.Message == nil {
		return f, account.ErrNoFile
	}
	return f, nil
}

// filePart returns the part of a message that has its file, as protobuf, or nil.
func filePart(m *waE2E.Message) []byte {
	m = payload.FileOf(m)
	att := attachmentOf(m)
	if att == nil || att.GetDirectPath() == "" {
		return nil
	}
	var out waE2E.Message
	m.ProtoReflect().Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		if field.Message() == nil || field.IsList() || value.Message().Interface() != any(att) {
			return true
		}
		out.ProtoReflect().Set(field, protoreflect.ValueOfMessage(stripped(value.Message())))
		return false
	})
	part, err := proto.Marshal(&out)
	if err != nil { // can't happen: the message was just unmarshaled
		return nil
	}
	return part
}

// stripped returns a copy of a message without its large fields and its nested messages, such as a quoted one. It also omits the
// caption, which must expire with the event.
func stripped(m protoreflect.Message) protoreflect.Message {
	out := m.New()
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.IsList(), field.IsMap(), field.Message() != nil, field.Name() == "caption",
			field.Kind() == protoreflect.BytesKind && len(value.Bytes()) > maxFieldSize,
			field.Kind() == protoreflect.StringKind && len(value.String()) > maxFieldSize:
		default:
			out.Set(field, value)
		}
		return true
	})
	return out
}
