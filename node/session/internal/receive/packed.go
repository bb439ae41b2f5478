package receive

import (
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"
)

// Packed is a message from the phone's history that waits in memory. It stays encoded, because decoding can make it 70 times as large.
type Packed struct {
	Info    *types.MessageInfo
	Encoded []byte // a WebMessageInfo
}

// Pack encodes a result of whatsmeow's ParseWebMessage.
func Pack(m *events.Message) Packed {
	encoded, _ := proto.Marshal(m.SourceWebMsg)        // never fails, because the message was just unmarshaled
	return Packed{Info: new(m.Info), Encoded: encoded} // a pointer into m would keep all of it in memory
}

// Unpack returns the message as ParseWebMessage did.
func (m Packed) Unpack() *events.Message {
	source := new(waWeb.WebMessageInfo)
	_ = proto.Unmarshal(m.Encoded, source) // it has been decoded before

	event := &events.Message{Info: *m.Info, RawMessage: source.GetMessage(), SourceWebMsg: source}
	if change := event.UnwrapRaw().Message.GetProtocolMessage(); change.GetType() == waE2E.ProtocolMessage_MESSAGE_EDIT {
		event.Message = change.GetEditedMessage()
	}
	return event
}
