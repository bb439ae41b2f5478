package signal

import (
	"context"
	"fmt"

	"go.mau.fi/libsignal/groups"
	"go.mau.fi/libsignal/protocol"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/stanza"
)

// SenderKey returns the message that distributes the device's sender key to a group.
func (p *Party) SenderKey(group types.JID) (*waE2E.SenderKeyDistributionMessage, error) {
	key, err := p.groups().Create(context.Background(), senderKeyName(group.String(), p.LID))
	if err != nil {
		return nil, err
	}
	return &waE2E.SenderKeyDistributionMessage{
		GroupID: proto.String(group.String()), AxolotlSenderKeyDistributionMessage: key.Serialize(),
	}, nil
}

// ImportSenderKey stores another device's sender key for a group.
func (p *Party) ImportSenderKey(key *waE2E.SenderKeyDistributionMessage, sender types.JID) error {
	raw := key.GetAxolotlSenderKeyDistributionMessage()
	message, err := protocol.NewSenderKeyDistributionMessageFromBytes(raw, format.SenderKeyDistributionMessage)
	if err != nil {
		return fmt.Errorf("sender key: %w", err)
	}
	return p.groups().Process(context.Background(), senderKeyName(key.GetGroupID(), sender), message)
}

// EncryptGroup encrypts a message for all devices in a group.
func (p *Party) EncryptGroup(group types.JID, plain []byte) (*stanza.Node, error) {
	message, err := p.groupCipher(group, p.LID).Encrypt(context.Background(), pad(plain))
	if err != nil {
		return nil, err
	}
	return ciphertext("skmsg", message.SignedSerialize()), nil
}

// DecryptGroup decrypts a ciphertext of type skmsg.
func (p *Party) DecryptGroup(group, sender types.JID, enc *stanza.Node) ([]byte, error) {
	message, err := protocol.NewSenderKeyMessageFromBytes(stanza.Bytes(enc), format.SenderKeyMessage)
	if err != nil {
		return nil, err
	}
	padded, err := p.groupCipher(group, sender).Decrypt(context.Background(), message)
	if err != nil {
		return nil, err
	}
	return unpad(padded)
}

func (p *Party) groups() *groups.SessionBuilder { return groups.NewGroupSessionBuilder(p, format) }

func (p *Party) groupCipher(group, sender types.JID) *groups.GroupCipher {
	return groups.NewGroupCipher(p.groups(), senderKeyName(group.String(), sender), p)
}

func senderKeyName(group string, sender types.JID) *protocol.SenderKeyName {
	return protocol.NewSenderKeyName(group, sender.SignalAddress())
}
