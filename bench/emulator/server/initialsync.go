package server

import (
	"strings"

	"go.mau.fi/whatsmeow/types"
)

// startInitialSync starts the initial sync of a newly paired device. The phone sends the app state key first, and
// advanceSyncLocked then announces the collections. Neither stanza is queued: the sync restarts at each login until the
// device has acknowledged both.
func (s *Server) startInitialSync(c *conn) {
	s.mu.Lock()
	d := c.device
	wait := d == nil || !d.fresh || d.conn != c || c.passive || c.offline.pending || c.syncStarted
	c.syncStarted = c.syncStarted || !wait
	s.mu.Unlock()
	if wait {
		return
	}
	if err := d.account.phone.InitialSync(d.lid); err != nil {
		s.log.Warn("sharing the app state key failed", "device", d.pn.String(), "err", err)
	}
}

// BeginInitialSync records the ID of the message in which a phone is about to send the app state key. It returns the
// device's keys without a one-time key, since those are reserved for other senders. It returns false if the device is
// no longer linked.
func (s *Server) BeginInitialSync(device types.JID, message string) (node, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.deviceLocked(device)
	if d == nil {
		return node{}, false
	}
	d.pendingSyncID = message
	return node{Tag: "user", Attrs: attrs{"jid": d.lid}, Content: d.keys.longTerm()}, true
}

// LongTermKeys returns a linked device's keys without a one-time key.
func (s *Server) LongTermKeys(device types.JID) (node, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.deviceLocked(device)
	if d == nil {
		return node{}, false
	}
	return node{Tag: "user", Attrs: attrs{"jid": d.lid}, Content: d.keys.longTerm()}, true
}

// InlinesHistory reports whether a device requested inline delivery of its recent chats when it was paired.
func (s *Server) InlinesHistory(device types.JID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.deviceLocked(device)
	return d != nil && d.keys.inlineHistory
}

// TakeFullHistoryRequest reports whether a device requested the full history when it was paired. It returns true only once.
func (s *Server) TakeFullHistoryRequest(device types.JID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.deviceLocked(device)
	if d == nil || !d.keys.wantsFullHistory {
		return false
	}
	d.keys.wantsFullHistory = false
	return true
}

// SendPeer sends a peer message from a phone to one of its linked devices, if the device is connected.
func (s *Server) SendPeer(device types.JID, id string, enc *node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.deviceLocked(device)
	if d == nil {
		return
	}
	own := d.account
	m := &envelope{id: id, from: own.LID, sender: own, to: d.lid, node: &node{Tag: "message", Attrs: attrs{"category": "peer"}}}
	s.sendLiveLocked(d, m.copyFor(s, part{to: d.lid, enc: enc}))
}

// advanceSyncLocked advances the initial sync when the device acknowledges a stanza. Once the device has the key, it is
// notified of the collections.
func (s *Server) advanceSyncLocked(d *device, id string) {
	switch {
	case id == "" || d.pendingSyncID != id:
		return
	case strings.HasPrefix(id, syncIDPrefix):
		d.fresh, d.pendingSyncID = false, ""
		return
	}
	d.pendingSyncID = s.nextIDLocked(syncIDPrefix)
	s.sendLiveLocked(d, notification("server_sync", d.pendingSyncID, attrs{"from": types.ServerJID}, d.account.versionNodes()...))
}

// syncIDPrefix is the ID prefix of the notification that completes the initial sync.
const syncIDPrefix = "sync"

// sendLiveLocked sends a stanza to a device that is connected and has drained its offline queue. Otherwise it drops the
// stanza.
func (s *Server) sendLiveLocked(d *device, n node) {
	if c := d.conn; c != nil && c.welcomed && !c.offline.pending {
		s.sendLocked(c, n)
	}
}
