package phone

import (
	"fmt"
	"slices"

	"go.mau.fi/libsignal/keys/prekey"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone/signal"
	"session-manager/bench/emulator/server"
)

// maxSent limits the sent messages that a phone keeps for retries.
const maxSent = 10_000

// send encrypts a message for each target device and passes it to the server. It returns an error if the server rejects
// it.
func (p *Phone) send(msg outgoing) error {
	targets := p.targets(msg.to)
	switch {
	case len(targets) > 0:
	case msg.inGroup():
		return fmt.Errorf("%w: group %s has no device but phone %s", server.ErrConflict, msg.to, p.self.Number)
	default:
		return fmt.Errorf("%w: phone %s has no linked device to write to", server.ErrConflict, p.self.Number)
	}
	n := msg.stanza()
	bundles := p.lockWithKeys(targets)
	content, err := p.encrypt(msg, targets, bundles)
	if err == nil {
		p.remember(msg)
		p.archiveSent(msg)
	}
	p.mu.Unlock()
	if err != nil {
		return err
	}
	n.Content = append(content, msg.meta()...)
	msg.makeUnreadable(n)
	if code := p.server.Send(p.self, msg.to, n); code != 0 {
		return fmt.Errorf("%w: the server refused the message with %d", server.ErrConflict, code)
	}
	return nil
}

// encrypt returns the children of a message's stanza. The caller holds p.mu.
func (p *Phone) encrypt(msg outgoing, targets []types.JID, bundles map[types.JID]*prekey.Bundle) ([]node, error) {
	if msg.inGroup() {
		return p.encryptGroup(msg, targets, bundles)
	}
	plain, err := proto.Marshal(msg.message)
	if err != nil {
		return nil, err
	}
	own, err := proto.Marshal(sentCopy(msg.to, msg.message))
	if err != nil {
		return nil, err
	}
	return p.encryptEach(msg, targets, bundles, func(j types.JID) []byte {
		if j.User == p.self.LID.User {
			return own
		}
		return plain
	})
}

// keyHolder is a device that has received the phone's sender key for a group.
type keyHolder struct{ group, device types.JID }

// encryptGroup encrypts a group message once with the phone's sender key, and distributes that key to the devices that
// don't have it yet. The caller holds p.mu.
func (p *Phone) encryptGroup(msg outgoing, targets []types.JID, bundles map[types.JID]*prekey.Bundle) ([]node, error) {
	key, err := p.signal.SenderKey(msg.to)
	if err != nil {
		return nil, err
	}
	distribution, err := proto.Marshal(&waE2E.Message{SenderKeyDistributionMessage: key})
	if err != nil {
		return nil, err
	}

	if msg.inGroup() { // the server finds the recipients of a status in this list
		targets = slices.DeleteFunc(slices.Clone(targets), func(j types.JID) bool { return p.keyHolders[keyHolder{msg.to, j}] })
	}
	parts, err := p.encryptEach(msg, targets, bundles, func(types.JID) []byte { return distribution })
	if err != nil {
		return nil, err
	}
	for _, j := range targets {
		p.keyHolders[keyHolder{msg.to, j}] = msg.unreadable == ""
	}

	plain, err := proto.Marshal(msg.message)
	if err != nil {
		return nil, err
	}
	enc, err := p.signal.EncryptGroup(msg.to, plain)
	if err != nil {
		return nil, err
	}
	msg.annotate(enc)
	return append(parts, *enc), nil
}

// encryptEach returns a <participants> node with a ciphertext for each device. The caller holds p.mu.
func (p *Phone) encryptEach(
	msg outgoing, targets []types.JID, bundles map[types.JID]*prekey.Bundle, content func(types.JID) []byte,
) ([]node, error) {
	parts := make([]node, 0, len(targets))
	for _, j := range targets {
		enc, err := p.signal.Encrypt(j, content(j), bundles[j])
		if err != nil {
			return nil, fmt.Errorf("encrypt for %s: %w", j, err)
		}
		msg.annotate(enc)
		parts = append(parts, node{Tag: "to", Attrs: attrs{"jid": j}, Content: []node{*enc}})
	}
	return []node{{Tag: "participants", Content: parts}}, nil
}

// targets returns the devices that receive a message to a chat: all devices in a group, or the recipient's devices and
// the phone's linked ones. It excludes the phone itself.
func (p *Phone) targets(chat types.JID) []types.JID {
	all := p.server.DevicesIn(chat)
	if chat.Server != types.GroupServer && chat != p.self.LID {
		all = append(all, p.server.DevicesIn(p.self.LID)...)
	}
	return slices.DeleteFunc(all, func(j types.JID) bool { return j == p.self.LID })
}

// remember keeps a message for retries. The caller holds p.mu.
func (p *Phone) remember(msg outgoing) *sentMessage {
	if len(p.sent) >= maxSent {
		clear(p.sent)
	}
	kept := &sentMessage{outgoing: msg}
	p.sent[msg.id] = kept
	return kept
}

// hasSent reports whether the phone has sent a message. The caller holds p.mu.
func (p *Phone) hasSent(key messageKey) bool {
	return key.sender == p.self.LID.User && p.sent[key.id] != nil
}

// sentCopy wraps a message for the sender's own devices. Clients read the message secret from the wrapper, so it is
// copied there.
func sentCopy(to types.JID, message *waE2E.Message) *waE2E.Message {
	return &waE2E.Message{
		DeviceSentMessage:  &waE2E.DeviceSentMessage{DestinationJID: proto.String(to.String()), Message: message},
		MessageContextInfo: message.GetMessageContextInfo(),
	}
}

// lockWithKeys locks p.mu and returns prekey bundles for the devices that the phone has no session with. Fetching a
// bundle may need another phone's lock, so it happens first, and is repeated if a session was lost in the meantime.
func (p *Phone) lockWithKeys(targets []types.JID) map[types.JID]*prekey.Bundle {
	for {
		bundles := p.fetchBundles(targets)
		p.mu.Lock()
		lost := slices.ContainsFunc(targets, func(j types.JID) bool {
			_, fetched := bundles[j]
			return !fetched && !p.signal.HasSession(j)
		})
		if !lost {
			return bundles
		}
		p.mu.Unlock()
	}
}

// fetchBundles fetches prekey bundles for the devices that the phone has no session with.
func (p *Phone) fetchBundles(targets []types.JID) map[types.JID]*prekey.Bundle {
	var fresh []types.JID
	p.mu.Lock()
	for _, j := range targets {
		if !p.signal.HasSession(j) {
			fresh = append(fresh, j)
		}
	}
	p.mu.Unlock()
	bundles := make(map[types.JID]*prekey.Bundle, len(fresh))
	for _, j := range fresh {
		n := p.server.KeysOf(j)
		bundles[j], _ = signal.ReadBundle(j, &n) // nil if unavailable
	}
	return bundles
}
