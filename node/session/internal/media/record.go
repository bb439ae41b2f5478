package media

import (
	"context"
	"encoding/json"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// maxPart is the longest field, in bytes, that is kept of a message with a file.
const maxPart = payload.MaxThumbnail

// RecordReceived stores where the file of a message is, if p is the payload of one with a file. It returns false if WhatsApp must deliver
// the message again.
func (s *Service) RecordReceived(ctx context.Context, info *types.MessageInfo, p *payload.Message) bool {
	if p.Media == nil || p.Media.URL == nil {
		return true
	}
	f, ok := recordOf(info, p.File())
	f.KeepFirst = true
	return !ok || s.conn.Persist(func() error { return s.store.PutFile(ctx, f) })
}

// RecordSent stores where the file of a message is that is about to go.
func (s *Service) RecordSent(ctx context.Context, to types.JID, id types.MessageID, m *waE2E.Message) error {
	own := s.conn.Current().Own
	if len(own) == 0 {
		return account.ErrNotReady
	}
	f, ok := recordOf(&types.MessageInfo{
		ID: id, Timestamp: time.Now(), MessageSource: types.MessageSource{Chat: to, Sender: own[0].ToNonAD(), IsFromMe: true},
	}, m)
	if !ok {
		return nil
	}
	return s.store.PutFile(ctx, f)
}

// recordOf returns where the file of a message is. ok is false if it has none.
func recordOf(info *types.MessageInfo, m *waE2E.Message) (f account.FileRecord, ok bool) {
	part := filePart(m)
	return account.FileRecord{
		MessageID: info.ID, Chat: info.Chat.String(), Sender: info.Sender.String(), Mine: info.IsFromMe, At: info.Timestamp, Message: part,
	}, part != nil
}

// RecordOf returns where the file of an event is, or ErrNoFile. It is for messages that were stored by the release before.
func RecordOf(e *account.Event) (f account.FileRecord, err error) {
	var p struct {
		ID   string `json:"id"`
		Chat string `json:"chat"`
		From string `json:"from"`
		Mine bool   `json:"from_me"`
	}
	var m waE2E.Message
	if proto.Unmarshal(e.Message, &m) != nil || json.Unmarshal(e.Payload, &p) != nil {
		return f, account.ErrNoFile
	}
	f = account.FileRecord{MessageID: p.ID, Chat: p.Chat, Sender: p.From, Mine: p.Mine, At: e.At, Message: filePart(&m)}
	if f.Message == nil {
		return f, account.ErrNoFile
	}
	return f, nil
}

// filePart returns the part of a message that has its file, as protobuf, or nil.
func filePart(m *waE2E.Message) []byte {
	m = payload.FileOf(m)
	from := attached(m)
	if from == nil || from.GetDirectPath() == "" {
		return nil
	}
	var short waE2E.Message
	m.ProtoReflect().Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		if field.Message() == nil || field.IsList() || value.Message().Interface() != any(from) {
			return true
		}
		short.ProtoReflect().Set(field, protoreflect.ValueOfMessage(shortened(value.Message())))
		return false
	})
	part, err := proto.Marshal(&short)
	if err != nil { // impossible, as it was just unmarshalled
		return nil
	}
	return part
}

// shortened returns a copy of a message without its long fields, and without the messages in it, such as the one that it quotes.
func shortened(m protoreflect.Message) protoreflect.Message {
	short := m.New()
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.IsList(), field.IsMap(), field.Message() != nil,
			field.Kind() == protoreflect.BytesKind && len(value.Bytes()) > maxPart,
			field.Kind() == protoreflect.StringKind && len(value.String()) > maxPart:
		default:
			short.Set(field, value)
		}
		return true
	})
	return short
}
