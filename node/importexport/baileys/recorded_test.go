package baileys

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"go.mau.fi/libsignal/groups"
	"go.mau.fi/libsignal/protocol"
	"go.mau.fi/libsignal/session"
	"go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
)

// inboundMessage is a message that arrived after the state was stored.
type inboundMessage struct {
	From       types.JID
	Type, Text string
	Ciphertext []byte
}

// whatsmeow decrypts messages using the state that several versions of Baileys have stored: a delayed message, the next
// one, the first from a new contact, and a group message. testdata/record.mjs recorded them.
func TestRecordedRatchets(t *testing.T) {
	for _, version := range []string{"6.7.18", "7.0.0-rc.6", "7.0.0-rc14"} {
		t.Run(version, func(t *testing.T) {
			dir := filepath.Join("testdata", version)
			if notes := notesOf(t, dir); notes != nil {
				t.Errorf("notes: %q", notes)
			}
			raw, err := os.ReadFile(filepath.Join(dir, "later.json"))
			if err != nil {
				t.Fatal(err)
			}
			var messages []inboundMessage
			if err := json.Unmarshal(raw, &messages); err != nil || len(messages) != 4 {
				t.Fatalf("got %d messages, %v", len(messages), err)
			}
			device := importDevice(t, dir)
			for _, msg := range messages {
				if text, err := msg.decrypt(t.Context(), device); err != nil || text != msg.Text {
					t.Errorf("%q from %s: %q, %v", msg.Text, msg.From, text, err)
				}
			}
		})
	}
}

// decrypt decrypts a message as whatsmeow does.
func (msg inboundMessage) decrypt(ctx context.Context, device *store.Device) (string, error) {
	serializer, from := store.SignalProtobufSerializer, msg.From.SignalAddress()
	cipher := session.NewCipher(session.NewBuilderFromSignal(device, from, serializer), from)
	var text []byte
	switch msg.Type {
	case "pkmsg":
		m, err := protocol.NewPreKeySignalMessageFromBytes(msg.Ciphertext, serializer.PreKeySignalMessage, serializer.SignalMessage)
		if err != nil {
			return "", err
		}
		text, err = cipher.DecryptMessage(ctx, m)
		return string(text), err
	case "msg":
		m, err := protocol.NewSignalMessageFromBytes(msg.Ciphertext, serializer.SignalMessage)
		if err != nil {
			return "", err
		}
		text, err = cipher.Decrypt(ctx, m)
		return string(text), err
	case "skmsg":
		m, err := protocol.NewSenderKeyMessageFromBytes(msg.Ciphertext, serializer.SenderKeyMessage)
		if err != nil {
			return "", err
		}
		builder := groups.NewGroupSessionBuilder(device, serializer)
		text, err = groups.NewGroupCipher(builder, protocol.NewSenderKeyName(group, from), device).Decrypt(ctx, m)
		return string(text), err
	}
	return "", fmt.Errorf("type %s", msg.Type)
}
