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

// letter is a message that arrived after the state was stored.
type letter struct {
	From       types.JID
	Type, Text string
	Ciphertext []byte
}

// TestRecordedRatchets has whatsmeow read the messages that follow on what versions of Baileys have stored: one that was overtaken, the
// next one, the first of a new contact, and one to a group. testdata/record.mjs has recorded them.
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
			var letters []letter
			if err := json.Unmarshal(raw, &letters); err != nil || len(letters) != 4 {
				t.Fatalf("%d letters, %v", len(letters), err)
			}
			device := moved(t, dir)
			for _, l := range letters {
				if text, err := l.open(t.Context(), device); err != nil || text != l.Text {
					t.Errorf("%q from %s: %q, %v", l.Text, l.From, text, err)
				}
			}
		})
	}
}

// open decrypts a message as whatsmeow does.
func (l letter) open(ctx context.Context, device *store.Device) (string, error) {
	serializer, from := store.SignalProtobufSerializer, l.From.SignalAddress()
	cipher := session.NewCipher(session.NewBuilderFromSignal(device, from, serializer), from)
	var text []byte
	switch l.Type {
	case "pkmsg":
		m, err := protocol.NewPreKeySignalMessageFromBytes(l.Ciphertext, serializer.PreKeySignalMessage, serializer.SignalMessage)
		if err != nil {
			return "", err
		}
		text, err = cipher.DecryptMessage(ctx, m)
		return string(text), err
	case "msg":
		m, err := protocol.NewSignalMessageFromBytes(l.Ciphertext, serializer.SignalMessage)
		if err != nil {
			return "", err
		}
		text, err = cipher.Decrypt(ctx, m)
		return string(text), err
	case "skmsg":
		m, err := protocol.NewSenderKeyMessageFromBytes(l.Ciphertext, serializer.SenderKeyMessage)
		if err != nil {
			return "", err
		}
		builder := groups.NewGroupSessionBuilder(device, serializer)
		text, err = groups.NewGroupCipher(builder, protocol.NewSenderKeyName(group, from), device).Decrypt(ctx, m)
		return string(text), err
	}
	return "", fmt.Errorf("type %s", l.Type)
}
