package phone

import (
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waServerSync"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone/signal"
)

// InitialSync sends a linked device the app state key and the history.
func (p *Phone) InitialSync(device types.JID) error {
	p.mu.Lock()
	s, err := p.stateLocked()
	p.mu.Unlock()
	if err != nil {
		return err
	}
	id := newMessageID()
	keys, ok := p.server.BeginInitialSync(device, id)
	if !ok {
		return nil // unlinked in the meantime
	}
	index := uint32(device.Device)
	share := &waE2E.AppStateSyncKeyShare{Keys: []*waE2E.AppStateSyncKey{{
		KeyID: &waE2E.AppStateSyncKeyId{KeyID: stateKeyID},
		KeyData: &waE2E.AppStateSyncKeyData{
			KeyData:   s.key,
			Timestamp: proto.Int64(s.created.UnixMilli()),
			Fingerprint: &waE2E.AppStateSyncKeyFingerprint{
				RawID: proto.Uint32(p.Identity().RawID()), CurrentIndex: proto.Uint32(index), DeviceIndexes: []uint32{0, index},
			},
		},
	}}}
	err = p.sendPeer(outgoing{id: id, to: device, message: &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{
		Type: waE2E.ProtocolMessage_APP_STATE_SYNC_KEY_SHARE.Enum(), AppStateSyncKeyShare: share,
	}}}, &keys)
	if err != nil {
		return err
	}
	return p.sendHistory(device, &keys)
}

// stateLocked returns the phone's app state. On first use, it creates the state with the push name.
func (p *Phone) stateLocked() (*appState, error) {
	if p.state != nil {
		return p.state, nil
	}
	state, err := newAppState()
	if err != nil {
		return nil, err
	}
	p.state = state
	return state, p.publishLocked(appstate.WAPatchCriticalBlock, entry{
		index: []string{appstate.IndexSettingPushName}, version: 1,
		value: &waSyncAction.SyncActionValue{PushNameSetting: &waSyncAction.PushNameSetting{Name: &p.self.Name}},
	})
}

// publishLocked changes a collection and has the server notify the linked devices.
func (p *Phone) publishLocked(name appstate.WAPatchName, entries ...entry) error {
	patch, err := p.state.change(name, entries...)
	if err == nil {
		p.server.PublishPatch(p.self, string(name), patch)
	}
	return err
}

// Snapshot uploads a snapshot of a collection and returns its version and an ExternalBlobReference. Version 0 means
// that there is no snapshot.
func (p *Phone) Snapshot(name string) (version int, ref []byte, err error) {
	p.mu.Lock()
	if p.state == nil {
		p.mu.Unlock()
		return 0, nil, nil
	}
	all, snapVersion, err := p.state.snapshot(appstate.WAPatchName(name))
	p.mu.Unlock()
	if err != nil || snapVersion == 0 {
		return 0, nil, err
	}
	f := encryptFile(all, "WhatsApp App State Keys")
	path, err := p.media.Upload("md-app-state", f.ciphertext)
	if err != nil {
		return 0, nil, err
	}
	ref, err = proto.Marshal(&waServerSync.ExternalBlobReference{
		MediaKey: f.key, DirectPath: &path, FileSizeBytes: proto.Uint64(uint64(len(all))), FileSHA256: f.hash, FileEncSHA256: f.encHash,
	})
	return int(snapVersion), ref, err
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

// repeatInitialSync responds to a device's request for the app state key. It runs in the background, because the caller
// holds p.mu.
func (p *Phone) repeatInitialSync(device types.JID) {
	p.server.Go(func() {
		if err := p.InitialSync(device); err != nil {
			p.log.Warn("sharing the app state key failed", "device", device.String(), "err", err)
		}
	})
}

// isKeyRequest reports whether a peer message requests the app state key.
func isKeyRequest(m *waE2E.Message) bool {
	return m.GetProtocolMessage().GetAppStateSyncKeyRequest() != nil
}
