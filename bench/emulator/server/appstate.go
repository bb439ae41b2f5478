package server

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow/proto/waServerSync"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/stanza"
)

// App state is the set of encrypted collections that a phone shares with its linked devices. The server can't read them. It checks that a
// patch is based on the current version, stores it, and notifies the other devices. Only the phone can tell whether a patch is valid.

var collectionNames = [...]string{"critical_block", "critical_unblock_low", "regular_high", "regular", "regular_low"}

// defaultPageSize is the maximum number of patches in a response.
const defaultPageSize = 20

var errAppStateFault = &iqError{code: 500, text: "internal-server-error"}

// appState holds an account's collections in the order of collectionNames. Server.mu guards it.
type appState struct {
	logs   [len(collectionNames)]patchLog
	faults *AppStateFaults // nil if none were set
}

// patchLog is the server's copy of a collection. Its version is the number of patches.
type patchLog struct {
	patches       [][]byte
	held          int  // number of trailing patches that AppStateFaults.HoldPatches hides from fetches
	failNextFetch bool // set by PatchFailFetch
	stats         CollectionStats
}

// CollectionStats describes one collection and the requests that linked devices have made for it.
type CollectionStats struct {
	Version     int `json:"version"`
	Fetches     int `json:"fetches"`      // fetch requests; each page counts
	FullFetches int `json:"full_fetches"` // fetch requests that asked for a snapshot
	Conflicts   int `json:"conflicts"`    // patches that got 409
}

// collection returns the log of a collection, or nil if the name is unknown. The caller holds Server.mu.
func (a *account) collection(name string) *patchLog {
	i := slices.Index(collectionNames[:], name)
	if i < 0 {
		return nil
	}
	if a.appState == nil {
		a.appState = new(appState)
	}
	return &a.appState.logs[i]
}

// CollectionStats returns the statistics of a phone's collections by name.
func (s *Server) CollectionStats(phone Person) map[string]CollectionStats {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make(map[string]CollectionStats)
	for _, name := range collectionNames {
		log := s.accounts[phone.Number].collection(name)
		stats := log.stats
		stats.Version = len(log.patches)
		all[name] = stats
	}
	return all
}

// PublishPatch appends a phone's patch to a collection and notifies the linked devices. It returns false and stores nothing if the
// collection is no longer at version base.
func (s *Server) PublishPatch(phone Person, collection string, base int, patch []byte) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.accounts[phone.Number]
	log := a.collection(collection)
	if base != len(log.patches) {
		return false
	}
	log.patches = append(log.patches, patch)
	switch {
	case collection == "critical_block" && base == 0: // the first patch of all; no device has a key before the initial sync announces it
	case a.appStateFaults(collection).HoldPatches:
		log.held++
	default:
		s.announcePatchesLocked(a, collection, nil)
	}
	return true
}

// PatchesSince returns the patches of a phone's collection that follow a version.
func (s *Server) PatchesSince(phone Person, collection string, version int) [][]byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	patches := s.accounts[phone.Number].collection(collection).patches
	return slices.Clone(patches[min(version, len(patches)):])
}

// DiscardPatches unlinks all devices of a phone that has found a bad patch, and reverts the collection to its last good version.
func (s *Server) DiscardPatches(phone Person, collection string, goodVersion int, reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.accounts[phone.Number]
	log := a.collection(collection)
	log.patches, log.held = log.patches[:min(goodVersion, len(log.patches))], 0
	for _, d := range a.sortedDevices() {
		s.removeLocked(d, reason)
	}
}

// announcePatchesLocked releases a collection's held patches and notifies all linked devices except writer, which may be nil.
func (s *Server) announcePatchesLocked(a *account, collection string, writer *device) {
	a.collection(collection).held = 0
	for _, d := range a.sortedDevices() {
		// A device that is still waiting for the key is notified of all collections afterwards.
		if d != writer && (!d.fresh || strings.HasPrefix(d.pendingSyncID, syncIDPrefix)) {
			s.deliverLocked(d, s.serverSyncLocked(a, collection))
		}
	}
}

func (s *Server) serverSyncLocked(a *account, collection string) node {
	return notification("server_sync", s.nextIDLocked("appstate"), attrs{"from": types.ServerJID}, a.versionNode(collection))
}

func (a *account) versionNode(collection string) node {
	return node{Tag: "collection", Attrs: attrs{"name": collection, "version": len(a.collection(collection).patches)}}
}

// versionNodes returns the versions of the collections that have patches.
func (a *account) versionNodes() []node {
	var versions []node
	for _, name := range collectionNames {
		if len(a.collection(name).patches) > 0 {
			versions = append(versions, a.versionNode(name))
		}
	}
	return versions
}

// handleAppState handles a sync query. A collection with a patch is a write, and one without is a fetch.
func (s *Server) handleAppState(d *device, sync *node) ([]node, *iqError) {
	var results []node
	for _, c := range sync.GetChildrenByTag("collection") {
		name := stanza.Text(&c, "name")
		if !slices.Contains(collectionNames[:], name) || stanza.Number(&c, "version") < 0 {
			return nil, badRequest(fmt.Errorf("unknown collection %q or negative version", name))
		}
		handle := s.fetchPatches
		if stanza.Has(&c, "patch") {
			handle = s.acceptPatch
		}
		result, err := handle(d, name, &c)
		if err != nil {
			return nil, err
		}
		results = append(results, result)
	}
	return []node{{Tag: "sync", Content: results}}, nil
}

// fetchPatches returns the next page of patches that a client lacks, after a snapshot if the client asks for one.
func (s *Server) fetchPatches(d *device, name string, request *node) (node, *iqError) {
	version, wantsSnapshot := stanza.Number(request, "version"), stanza.Text(request, "return_snapshot") == "true"
	if err := s.beginFetch(d.account, name, wantsSnapshot); err != nil {
		return node{}, err
	}
	var content []node
	if wantsSnapshot {
		snapshotVersion, ref, err := d.account.phone.Snapshot(name)
		if err != nil {
			return node{}, errAppStateFault
		}
		if snapshotVersion > 0 {
			version, content = snapshotVersion, []node{{Tag: "snapshot", Content: ref}}
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return d.account.page(name, "result", version, content), nil
}

// beginFetch counts a fetch and returns an error if a fault applies to it.
func (s *Server) beginFetch(a *account, name string, isFull bool) *iqError {
	s.mu.Lock()
	defer s.mu.Unlock()
	log := a.collection(name)
	log.stats.Fetches++
	if isFull {
		log.stats.FullFetches++
	}
	if log.failNextFetch || a.appStateFaults(name).FailFetches {
		log.failNextFetch = false
		return errAppStateFault
	}
	return nil
}

// page returns a collection node with content, followed by one page of the patches after version.
func (a *account) page(name, kind string, version int, content []node) node {
	log := a.collection(name)
	visible := len(log.patches) - log.held
	end := max(version, min(visible, version+cmp.Or(a.appStateFaults(name).PageSize, defaultPageSize)))
	if version < end {
		var patches []node
		for _, patch := range log.patches[version:end] {
			patches = append(patches, node{Tag: "patch", Content: patch})
		}
		content = append(content, node{Tag: "patches", Content: patches})
	}
	page := node{Tag: "collection", Attrs: attrs{"name": name, "version": end, "has_more_patches": end < visible, "type": kind}}
	if len(content) > 0 {
		page.Content = content
	}
	return page
}

// acceptPatch stores a linked device's patch if it is based on the current version. Otherwise it responds with 409 and the first page of
// the patches that the device lacks. That error is inside the collection node; the query itself succeeds.
func (s *Server) acceptPatch(d *device, name string, request *node) (node, *iqError) {
	base := stanza.Number(request, "version")
	patch, err := numberPatch(stanza.ChildBytes(request, "patch"), base+1)
	if err != nil {
		return node{}, badRequest(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a := d.account
	log := a.collection(name)
	if a.devices[d.number] != d {
		return node{}, errForbidden // unlinked while the query was in flight
	}
	if log.held > 0 {
		s.announcePatchesLocked(a, name, d)
	}
	if base != len(log.patches) {
		log.stats.Conflicts++
		return a.page(name, "error", base, []node{{Tag: "error", Attrs: attrs{"code": 409, "text": "conflict"}}}), nil
	}
	effect := a.usePatchFault(name)
	if effect == PatchReject {
		return a.page(name, "error", base, []node{{Tag: "error", Attrs: attrs{"code": 400, "text": "bad-request"}}}), nil
	}
	log.patches = append(log.patches, patch)
	s.announcePatchesLocked(a, name, d)
	a.phone.Deliver(s.serverSyncLocked(a, name))
	switch effect {
	case PatchError:
		return node{}, errAppStateFault
	case PatchSilence:
		return node{}, &iqError{silent: true}
	case PatchFailFetch:
		log.failNextFetch = true
	}
	return a.page(name, "result", base+1, nil), nil
}

// numberPatch sets the version of an encoded patch, which clients leave to the server.
func numberPatch(encoded []byte, version int) ([]byte, error) {
	var patch waServerSync.SyncdPatch
	if err := proto.Unmarshal(encoded, &patch); err != nil || len(patch.Mutations) == 0 {
		return nil, errors.New("the patch is malformed or has no mutations")
	}
	patch.Version = &waServerSync.SyncdVersion{Version: proto.Uint64(uint64(version))}
	return proto.Marshal(&patch)
}
