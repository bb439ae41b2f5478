package phone

import (
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone/signal"
)

// InitialSync sends a linked device the app state key and the history.
func (p *Phone) InitialSync(device types.JID) error {
	share, err := p.initialKeyShare(device)
	if share == nil {
		return err
	}
	id := newMessageID()
	keys, ok := p.server.BeginInitialSync(device, id)
	if !ok {
		return nil // unlinked in the meantime
	}
	err = p.sendPeer(outgoing{id: id, to: device, message: share}, &keys)
	if err != nil {
		return err
	}
	return p.sendHistory(device, &keys)
}

// sendPeer sends a peer message to one of the account's own devices. keys is that device's prekey bundle.
func (p *Phone) sendPeer(msg outgoing, keys *node) error {
	plain, err := proto.Marshal(msg.message)
	if err != nil {
		return err
	}
	bundle, err := signal.ReadBundle(msg.to, keys)
	if err != nil {
		return err
	}
	p.mu.Lock()
	if p.signal.HasSession(msg.to) {
		bundle = nil
	}
	enc, err := p.signal.Encrypt(msg.to, plain, bundle)
	if err == nil {
		p.remember(msg).peer = true
	}
	p.mu.Unlock()
	if err == nil {
		p.server.SendPeer(msg.to, msg.id, enc)
	}
	return err
}
