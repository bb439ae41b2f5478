package phone

import (
	"errors"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waServerSync"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/stanza"
)

// stateLocked returns the phone's app state. On first use, it creates the state with the push name.
func (p *Phone) stateLocked() (*appState, error) {
	if p.state != nil {
		return p.state, nil
	}
	state := &appState{collections: make(map[appstate.WAPatchName]*collection)}
	if err := state.addKey(); err != nil {
		return nil, err
	}
	p.state = state
	return state, p.publishLocked(appstate.WAPatchCriticalBlock, pushNameEntry(p.self.Name))
}

// publish changes a collection of a phone's app state as one patch.
func (ps *Phones) publish(p *Phone, name appstate.WAPatchName, entries ...entry) error {
	return p.editState(func() error { return p.publishLocked(name, entries...) })
}

// editState calls edit with p.mu held and p.state set. If the state is new, the linked devices then get the initial sync, which
// Options.FewPrekeys has skipped.
func (p *Phone) editState(edit func() error) error {
	p.mu.Lock()
	isFirst := p.state == nil
	_, err := p.stateLocked()
	if err == nil {
		err = edit()
	}
	p.mu.Unlock()
	if isFirst {
		for _, device := range p.linkedDevices() {
			err = errors.Join(err, p.InitialSync(device))
		}
	}
	return err
}

func (p *Phone) linkedDevices() []types.JID {
	return p.server.DevicesIn(p.self.LID)[1:] // the phone is first
}

// publishLocked sends a patch to the server and displays its result. If a linked device writes first, the phone applies that patch and
// tries again.
func (p *Phone) publishLocked(name appstate.WAPatchName, entries ...entry) error {
	for {
		c := p.catchUpLocked(name)
		for _, e := range entries {
			e.value.Timestamp = proto.Int64(time.Now().UnixMilli())
		}
		mutations, err := p.state.seal(c, entries)
		if err != nil {
			return err
		}
		patch, err := p.state.encode(c, mutations, p.server.AppStateFaultsOf(p.self, string(name)))
		if err != nil {
			return err
		}
		if p.server.PublishPatch(p.self, string(name), int(c.version), patch) {
			p.commitLocked(c, mutations)
			return nil
		}
		if len(p.server.PatchesSince(p.self, string(name), int(c.version))) == 0 {
			return errors.New("the server has lost the phone's app state")
		}
	}
}

// handleServerSync applies the patches that a server_sync notification announces.
func (p *Phone) handleServerSync(n *node) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, err := p.stateLocked(); err != nil {
		p.log.Warn("creating the app state failed", "err", err)
		return
	}
	for _, c := range n.GetChildrenByTag("collection") {
		p.catchUpLocked(appstate.WAPatchName(stanza.Text(&c, "name")))
	}
}

// catchUpLocked verifies and applies the patches that linked devices have added to a collection. A bad patch unlinks all devices.
func (p *Phone) catchUpLocked(name appstate.WAPatchName) *collection {
	c := p.state.collection(name)
	for _, patch := range p.server.PatchesSince(p.self, string(name), int(c.version)) {
		mutations, err := p.state.verify(c, patch)
		if err != nil {
			reason := fmt.Sprintf("bad app state patch %d of %s: %v", c.version+1, name, err)
			p.state.counts.Rejected++
			p.state.display.problems = append(p.state.display.problems, reason)
			p.server.DiscardPatches(p.self, string(name), int(c.version), reason)
			break
		}
		p.state.counts.Verified++
		p.commitLocked(c, mutations)
	}
	return c
}

func (p *Phone) commitLocked(c *collection, mutations []*mutation) {
	c.commit(mutations)

	isSet := make(map[string]bool, len(mutations)) // by index
	for _, m := range mutations {
		isSet[string(m.data.Index)] = isSet[string(m.data.Index)] || m.isSet()
	}
	for _, m := range mutations {
		if !m.isSet() && isSet[string(m.data.Index)] { // the entry has only moved to a newer key
			continue
		}
		if err := p.state.display.apply(m, p.chatName); err != nil {
			p.state.display.problems = append(p.state.display.problems, fmt.Sprintf("ignored %s: %v", m.data.Index, err))
		}
	}
}

// Snapshot uploads a snapshot of a collection and returns its version and an ExternalBlobReference. Version 0 means that there is no
// snapshot.
func (p *Phone) Snapshot(name string) (version int, ref []byte, err error) {
	p.mu.Lock()
	if p.state == nil {
		p.mu.Unlock()
		return 0, nil, nil
	}
	faults := p.server.AppStateFaultsOf(p.self, name)
	all, snapVersion, err := p.state.snapshot(p.catchUpLocked(appstate.WAPatchName(name)), faults)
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

func pushNameEntry(name string) entry {
	return newEntry(&waSyncAction.SyncActionValue{PushNameSetting: &waSyncAction.PushNameSetting{Name: &name}}, appstate.IndexSettingPushName)
}

// newEntry returns an entry with the schema version of its index.
func newEntry(value *waSyncAction.SyncActionValue, index ...string) entry {
	return entry{index: index, version: actions[index[0]].version, value: value}
}
