package phone

import (
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/gcmutil"
	"go.mau.fi/whatsmeow/util/hkdfutil"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// Key derivation labels for a message's secret (whatsmeow.MsgSecretType).
const (
	secretVote     = "Poll Vote"
	secretReaction = "Enc Reaction"
)

// secretEdits maps the types of encrypted edits to their labels.
var secretEdits = map[waE2E.SecretEncryptedMessage_SecretEncType]string{
	waE2E.SecretEncryptedMessage_MESSAGE_EDIT: "Message Edit",
	waE2E.SecretEncryptedMessage_POLL_EDIT:    "Poll Edit",
	waE2E.SecretEncryptedMessage_EVENT_EDIT:   "Event Edit",

	waE2E.SecretEncryptedMessage_POLL_ADD_OPTION: "Poll Edit",
}

// encryptedPayload is a part of a message that is encrypted with another message's secret.
type encryptedPayload interface {
	GetEncIV() []byte
	GetEncPayload() []byte
}

// decryptWithSecret decrypts a payload that by encrypted with the secret of author's message. The key depends on both
// JIDs in the chat's address form, so several combinations are tried. A vote must have both in the same form.
func decryptWithSecret(secret []byte, use, id string, author, by server.Person, s encryptedPayload) (plain []byte, err error) {
	combinations := [][2]types.JID{{author.LID, by.LID}, {author.PN, by.PN}}
	if use != secretVote {
		combinations = append(combinations, [2]types.JID{author.PN, by.LID}, [2]types.JID{author.LID, by.PN})
	}
	for _, forms := range combinations {
		key, aad := secretKey(secret, use, id, forms[0], forms[1])
		if plain, err = openGCM(key, s.GetEncIV(), s.GetEncPayload(), aad); err == nil {
			return plain, nil
		}
	}
	return nil, err
}

// ivSize is the AES-GCM nonce size. Any other size causes a panic.
const ivSize = 12

func openGCM(key, iv, payload, aad []byte) ([]byte, error) {
	if len(iv) != ivSize {
		return nil, fmt.Errorf("iv of %d bytes: want %d", len(iv), ivSize)
	}
	return gcmutil.Decrypt(key, iv, payload, aad)
}

// secretKey derives the key and the additional authenticated data for one use of a message's secret.
func secretKey(secret []byte, use, id string, author, by types.JID) (key, aad []byte) {
	info := slices.Concat([]byte(id), []byte(author.String()), []byte(by.String()), []byte(use))
	if use == secretVote {
		aad = fmt.Appendf(nil, "%s\x00%s", id, by)
	}
	return hkdfutil.SHA256(secret, nil, info, 32), aad
}

// encryptWithSecret encrypts a message with the secret of the message that it targets.
func (p *Phone) encryptWithSecret(use string, target messageKey, message proto.Message) (payload, iv []byte, err error) {
	p.mu.Lock()
	secret := p.secretOf(target)
	p.mu.Unlock()
	if secret == nil {
		return nil, nil, fmt.Errorf("%w: the phone has not the secret of message %s", server.ErrConflict, target.id)
	}
	plain, err := proto.Marshal(message)
	if err != nil {
		return nil, nil, err
	}
	key, aad := secretKey(secret, use, target.id, types.NewJID(target.sender, types.HiddenUserServer), p.self.LID)
	iv = random(ivSize)
	payload, err = gcmutil.Encrypt(key, iv, plain, aad)
	return payload, iv, err
}
