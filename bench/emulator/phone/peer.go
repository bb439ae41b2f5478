package phone

import (
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"
)

// handlePeer handles a peer message, which is a request from one of the account's linked devices. id is the ID of its stanza. It runs in
// the phone's goroutine, without p.mu.
func (p *Phone) handlePeer(device types.JID, id string, m *waE2E.Message) {
	if device.User != p.self.LID.User {
		return
	}
	m = unwrap(m) // Baileys wraps its requests like copies of sent messages
	var err error
	request := m.GetProtocolMessage().GetPeerDataOperationRequestMessage()
	switch kind := request.GetPeerDataOperationRequestType(); {
	case m.GetProtocolMessage().GetAppStateSyncKeyRequest() != nil:
		err = p.handleKeyRequest(device, m.ProtocolMessage.AppStateSyncKeyRequest)
	case kind == waE2E.PeerDataOperationRequestType_COMPANION_SYNCD_SNAPSHOT_FATAL_RECOVERY:
		err = p.handleRecoveryRequest(device, id, request)
	case kind == waE2E.PeerDataOperationRequestType_HISTORY_SYNC_ON_DEMAND:
		err = p.handleHistoryRequest(device, id, request.GetHistorySyncOnDemandRequest())
	case kind == waE2E.PeerDataOperationRequestType_PLACEHOLDER_MESSAGE_RESEND:
		err = p.handleResendRequest(device, id, request.GetPlaceholderMessageResendRequest())
	}
	if err != nil {
		p.log.Warn("answering a peer message failed", "device", device.String(), "err", err)
	}
}

// answerPeer sends a peer message to a linked device. Unlike a message of the initial sync, it is queued while the device is offline. The
// caller must not hold p.mu.
func (p *Phone) answerPeer(device types.JID, m *waE2E.ProtocolMessage) error {
	msg := outgoing{id: newMessageID(), to: device, message: &waE2E.Message{ProtocolMessage: m}}
	plain, err := proto.Marshal(msg.message)
	if err != nil {
		return err
	}
	bundles := p.lockWithKeys([]types.JID{device})
	enc, err := p.signal.Encrypt(device, plain, bundles[device])
	if err == nil {
		p.remember(msg).peer = true
	}
	p.mu.Unlock()
	if err != nil {
		return err
	}
	n := msg.stanza()
	n.Attrs["category"], n.Content = "peer", []node{*enc}
	p.server.Send(p.self, device, n) // fails only if the device has been unlinked
	return nil
}
