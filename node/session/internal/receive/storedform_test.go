package receive

import (
	"bytes"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"
)

func TestStoredMessageHasNoKeys(t *testing.T) {
	t.Parallel()
	withKey := func(key []byte) *waE2E.Message {
		quoted := &waE2E.Message{Conversation: new("quoted"), MessageContextInfo: &waE2E.MessageContextInfo{MessageSecret: key}}
		return &waE2E.Message{
			ExtendedTextMessage:          &waE2E.ExtendedTextMessage{Text: new("text"), ContextInfo: &waE2E.ContextInfo{QuotedMessage: quoted}},
			MessageContextInfo:           &waE2E.MessageContextInfo{MessageSecret: key, MessageAddOnDurationInSecs: new(uint32(7))},
			SenderKeyDistributionMessage: &waE2E.SenderKeyDistributionMessage{AxolotlSenderKeyDistributionMessage: key},
		}
	}
	key := bytes.Repeat([]byte("k"), 32)
	received := withKey(key)
	stored, err := storedForm(received)
	var got waE2E.Message
	if err != nil || proto.Unmarshal(stored, &got) != nil || !proto.Equal(&got, withKey(nil)) {
		t.Errorf("got %v, %v; want %v", &got, err, withKey(nil))
	}
	if !proto.Equal(received, withKey(key)) {
		t.Error("the received message was changed")
	}
}
