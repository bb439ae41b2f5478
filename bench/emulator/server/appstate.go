package server

import (
	"strings"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// App state is the set of encrypted collections that a phone shares with its linked devices. The server can't read
// them. It stores and numbers the patches, and notifies the devices of new ones.

// PublishPatch appends a patch to one of a phone's collections and notifies the account's linked devices.
func (s *Server) PublishPatch(phone Person, collection string, patch []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.accounts[phone.Number]
	if a.appState == nil {
		a.appState = make(map[string][][]byte)
	}
	a.appState[collection] = append(a.appState[collection], patch)
	for _, d := range a.sortedDevices() {
		if !d.fresh || strings.HasPrefix(d.pendingSyncID, syncIDPrefix) { // other devices get all collections after the key
			s.deliverLocked(d, notification("server_sync", s.nextIDLocked("appstate"), attrs{"from": types.ServerJID}, a.versionNode(collection)))
		}
	}
}

// versionNode returns a collection's version, which is its number of patches.
func (a *account) versionNode(collection string) node {
	return node{Tag: "collection", Attrs: attrs{"name": collection, "version": len(a.appState[collection])}}
}

// handleAppState returns the patches that the client lacks for each collection. A client without any may request a
// snapshot instead.
func (s *Server) handleAppState(d *device, sync *node) ([]node, *iqError) {
	var collections []node
	for _, c := range sync.GetChildren() {
		name, clientVersion := stanza.Text(&c, "name"), stanza.Number(&c, "version")
		if c.Tag != "collection" || name == "" {
			continue
		}
		var content []node
		if clientVersion == 0 && stanza.Text(&c, "return_snapshot") == "true" {
			version, ref, err := d.account.phone.Snapshot(name)
			if err != nil {
				return nil, &iqError{code: 500, text: "internal-server-error"}
			}
			if clientVersion = version; version > 0 {
				content = []node{{Tag: "snapshot", Content: ref}}
			}
		}
		collections = append(collections, s.collectionSince(d, name, clientVersion, content))
	}
	return []node{{Tag: "sync", Content: collections}}, nil
}

// collectionSince returns a collection node with content followed by the patches after version.
func (s *Server) collectionSince(d *device, name string, version int, content []node) node {
	s.mu.Lock()
	defer s.mu.Unlock()
	patches := d.account.appState[name]
	if version < len(patches) {
		var missing []node
		for _, patch := range patches[version:] {
			missing = append(missing, node{Tag: "patch", Content: patch})
		}
		content = append(content, node{Tag: "patches", Content: missing})
	}
	resp := node{Tag: "collection", Attrs: attrs{
		"name": name, "version": max(version, len(patches)), "has_more_patches": false, "type": "result",
	}}
	if len(content) > 0 {
		resp.Content = content
	}
	return resp
}
