package device

import (
	"strings"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// minThumbnail is the size in bytes below which a message cannot contain a thumbnail, and is kept unchanged.
const minThumbnail = 512

// withoutThumbnails returns a message without its thumbnails, as it is kept for retry receipts. A recipient that asks
// for it again loads the file, or the page behind a link preview, and doesn't need them.
func withoutThumbnails(format string, plaintext []byte) []byte {
	var m waE2E.Message
	if format != "wa" || len(plaintext) < minThumbnail || proto.Unmarshal(plaintext, &m) != nil || !clearThumbnails(m.ProtoReflect()) {
		return plaintext
	}
	if short, err := proto.Marshal(&m); err == nil {
		return short
	}
	return plaintext
}

// clearThumbnails removes the thumbnails of a message and of the messages nested in it. It reports whether there were
// any.
func clearThumbnails(m protoreflect.Message) (found bool) {
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.IsMap():
		case field.Kind() == protoreflect.BytesKind:
			if strings.HasSuffix(strings.ToLower(string(field.Name())), "thumbnail") {
				m.Clear(field)
				found = true
			}
		case field.Kind() != protoreflect.MessageKind:
		case field.IsList():
			for i := range value.List().Len() {
				found = clearThumbnails(value.List().Get(i).Message()) || found
			}
		default:
			found = clearThumbnails(value.Message()) || found
		}
		return true
	})
	return found
}
