package phone

import (
	"bytes"
	"compress/gzip"
	"errors"
	"slices"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waSyncdSnapshotRecovery"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// keyRequest is a linked device's request for app state keys. Without keys, it stands for the device's initial sync.
type keyRequest struct {
	device types.JID
	keys   []*stateKey
}

// SetAppStateFaults replaces the app state faults of a phone's account. If that ends server.KeysWithheld, the phone sends the keys that
// were requested in the meantime.
func (ps *Phones) SetAppStateFaults(number string, faults server.AppStateFaults) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	var waiting []keyRequest
	p.mu.Lock()
	err = ps.server.ReplaceAppStateFaults(p.self, faults)
	if err == nil && p.state != nil && faults.Keys != server.KeysWithheld {
		waiting, p.state.waiting = p.state.waiting, nil
	}
	p.mu.Unlock()
	for _, request := range waiting {
		switch {
		case !slices.Contains(p.linkedDevices(), request.device):
		case request.keys == nil:
			err = errors.Join(err, p.InitialSync(request.device))
		default:
			err = errors.Join(err, p.answerPeer(request.device, p.keyShare(request.device, request.keys)))
		}
	}
	return err
}

// withholdLocked postpones a request if the keys are withheld, and reports whether it did.
func (p *Phone) withholdLocked(request keyRequest) bool {
	if p.server.AppStateFaultsOf(p.self, "").Keys != server.KeysWithheld {
		return false
	}
	isSame := func(other keyRequest) bool {
		return other.device == request.device && slices.Equal(other.keys, request.keys)
	}
	if !slices.ContainsFunc(p.state.waiting, isSame) {
		p.state.waiting = append(p.state.waiting, request)
	}
	return true
}

// initialKeyShare returns the key share of a device's initial sync, or nil if the keys are withheld.
func (p *Phone) initialKeyShare(device types.JID) (*waE2E.Message, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	state, err := p.stateLocked()
	if err != nil || p.withholdLocked(keyRequest{device: device}) {
		return nil, err
	}
	return &waE2E.Message{ProtocolMessage: p.keyShare(device, state.keys)}, nil
}

// distributeKeys sends all keys to the linked devices, after creating one if addKey is set.
func (p *Phone) distributeKeys(addKey bool) error {
	p.mu.Lock()
	isFirst := p.state == nil // then the initial sync carries the keys
	p.mu.Unlock()
	var keys []*stateKey
	err := p.editState(func() (err error) {
		if addKey {
			err = p.state.addKey()
		}
		keys = p.state.keys
		return err
	})
	if err != nil || isFirst || p.server.AppStateFaultsOf(p.self, "").Keys != "" {
		return err
	}
	for _, device := range p.linkedDevices() {
		err = errors.Join(err, p.answerPeer(device, p.keyShare(device, keys)))
	}
	return err
}

func (p *Phone) keyShare(device types.JID, keys []*stateKey) *waE2E.ProtocolMessage {
	index, share := uint32(device.Device), &waE2E.AppStateSyncKeyShare{}
	for _, key := range keys {
		share.Keys = append(share.Keys, &waE2E.AppStateSyncKey{
			KeyID: &waE2E.AppStateSyncKeyId{KeyID: key.id},
			KeyData: &waE2E.AppStateSyncKeyData{
				KeyData: key.secret, Timestamp: proto.Int64(key.created),
				Fingerprint: &waE2E.AppStateSyncKeyFingerprint{
					RawID: proto.Uint32(p.Identity().RawID()), CurrentIndex: proto.Uint32(index), DeviceIndexes: []uint32{0, index},
				},
			},
		})
	}
	return &waE2E.ProtocolMessage{Type: waE2E.ProtocolMessage_APP_STATE_SYNC_KEY_SHARE.Enum(), AppStateSyncKeyShare: share}
}

// handleKeyRequest sends a linked device the requested keys that the phone has. The caller must not hold p.mu.
func (p *Phone) handleKeyRequest(device types.JID, request *waE2E.AppStateSyncKeyRequest) error {
	keys := p.grantKeys(device, request.GetKeyIDs())
	if len(keys) == 0 {
		return nil
	}
	return p.answerPeer(device, p.keyShare(device, keys))
}

// grantKeys counts a key request and returns the keys to send now.
func (p *Phone) grantKeys(device types.JID, ids []*waE2E.AppStateSyncKeyId) []*stateKey {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.state == nil {
		return nil
	}
	p.state.counts.KeyRequests++
	var keys []*stateKey
	for _, id := range ids {
		if key := p.state.key(id.GetKeyID()); key != nil {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 || p.withholdLocked(keyRequest{device, keys}) {
		return nil
	}
	return keys
}

// handleRecoveryRequest sends a linked device a plaintext copy of a collection. id is the ID of the request's stanza. The caller must not
// hold p.mu.
func (p *Phone) handleRecoveryRequest(device types.JID, id string, request *waE2E.PeerDataOperationRequestMessage) error {
	snapshot, err := p.grantRecovery(appstate.WAPatchName(request.GetSyncdCollectionFatalRecoveryRequest().GetCollectionName()))
	if snapshot == nil || err != nil {
		return err
	}
	recovery := &waE2E.PeerDataOperationRequestResponseMessage_PeerDataOperationResult_SyncDSnapshotFatalRecoveryResponse{
		CollectionSnapshot: snapshot, IsCompressed: proto.Bool(true),
	}
	return p.answerPeer(device, &waE2E.ProtocolMessage{
		Type: waE2E.ProtocolMessage_PEER_DATA_OPERATION_REQUEST_RESPONSE_MESSAGE.Enum(),
		PeerDataOperationRequestResponseMessage: &waE2E.PeerDataOperationRequestResponseMessage{
			PeerDataOperationRequestType: request.PeerDataOperationRequestType, StanzaID: &id,
			PeerDataOperationResult: []*waE2E.PeerDataOperationRequestResponseMessage_PeerDataOperationResult{
				{SyncdSnapshotFatalRecoveryResponse: recovery},
			},
		},
	})
}

// grantRecovery counts a recovery request and returns the snapshot to send, or nil if the phone ignores the request.
func (p *Phone) grantRecovery(name appstate.WAPatchName) ([]byte, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.state == nil || !slices.Contains(appstate.AllPatchNames[:], name) {
		return nil, nil
	}
	p.state.counts.RecoveryRequests++
	if p.server.AppStateFaultsOf(p.self, string(name)).IgnoreRecovery {
		return nil, nil
	}
	return p.catchUpLocked(name).recoverySnapshot()
}

// recoverySnapshot returns the collection in plaintext, compressed with gzip.
func (c *collection) recoverySnapshot() ([]byte, error) {
	snapshot := &waSyncdSnapshotRecovery.SyncdSnapshotRecovery{
		Version: &waSyncdSnapshotRecovery.SyncdVersion{Version: &c.version}, CollectionName: proto.String(string(c.name)),
		CollectionLthash: c.hash,
	}
	for _, m := range oldestFirst(c.records) {
		snapshot.MutationRecords = append(snapshot.MutationRecords,
			&waSyncdSnapshotRecovery.SyncdPlainTextRecord{Value: m.data, KeyID: m.record.GetKeyID().GetID(), Mac: m.valueMAC()})
	}
	plain, err := proto.Marshal(snapshot)
	if err != nil {
		return nil, err
	}
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err = w.Write(plain)
	err = errors.Join(err, w.Close())
	return compressed.Bytes(), err
}
