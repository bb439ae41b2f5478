package receive

import (
	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// storedForm returns a message as it is stored with its event: as protobuf, without message secrets and sender keys. Events are never
// encrypted, and the device's stores have their own copies of those keys.
func storedForm(m *waE2E.Message) ([]byte, error) {
	if m == nil {
		return nil, nil
	}
	m = proto.CloneOf(m)
	clearKeys(m.ProtoReflect())
	return proto.Marshal(m)
}

// clearKeys removes the keys from a message and from those nested in it, such as a quoted one.
func clearKeys(m protoreflect.Message) {
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch name := field.Name(); {
		case name == "messageSecret", name == "axolotlSenderKeyDistributionMessage":
			m.Clear(field)
		case field.Kind() != protoreflect.MessageKind, field.IsMap():
		case field.IsList():
			for i := range value.List().Len() {
				clearKeys(value.List().Get(i).Message())
			}
		default:
			clearKeys(value.Message())
		}
		return true
	})
}
