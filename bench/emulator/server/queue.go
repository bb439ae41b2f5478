package server

import (
	"fmt"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// queued is a stanza that a device hasn't acknowledged yet. It is sent again at every login.
type queued struct {
	node      node
	id        string
	class     string // the stanza's tag
	from      types.JID
	by        types.JID // the participant, in a group
	offlineOn *conn     // the connection whose offline queue includes the stanza
	sentOn    *conn     // the connection on which it was last sent
	raw       bool      // queued by SendStanza; sent unmodified
}

// initialBatch is the number of offline stanzas sent unrequested to a client that pulls. WhatsApp sends about as many,
// and holds the rest until the client requests a batch.
const initialBatch = 5

// offlineState tracks the delivery of the offline queue on a connection.
type offlineState struct {
	pending bool // the preview was sent, but not the end marker
	total   int  // queue length at login
	batched bool // the client requests batches
}

// deliverLocked queues a stanza for a device. It sends the stanza immediately if the device is connected and has
// drained its offline queue.
func (s *Server) deliverLocked(d *device, n node) {
	s.queueLocked(d, &queued{node: s.redactLocked(d.account, []node{n})[0]})
}

func (s *Server) queueLocked(d *device, q *queued) {
	q.id, q.class, q.from, q.by = stanza.Text(&q.node, "id"), q.node.Tag, stanza.JID(&q.node, "from"), stanza.JID(&q.node, "participant")
	d.queue = append(d.queue, q)
	if c := d.conn; c != nil && c.welcomed && !c.offline.pending && !s.withheldLocked(d) {
		q.sentOn = c
		s.sendLocked(c, q.node)
	}
}

// sendLocked writes a stanza to a connection, subject to the deaf and delay faults.
func (s *Server) sendLocked(c *conn, n node) {
	number := "" // not logged in
	if d := c.device; d != nil {
		number = d.account.Number
	}
	if s.faults.Find(fault.Deaf, number) == nil {
		c.Put(n, s.delayLocked(number))
	}
}

// startOfflineLocked sends the offline preview and starts delivery. A client that pulls gets an initial batch, then the
// batches that it requests. A passive client gets the whole queue when it becomes active, unless it has requested a
// batch by then. Other clients get the whole queue immediately.
func (s *Server) startOfflineLocked(c *conn, d *device) {
	d.mergeReceiptsLocked()
	c.offline = offlineState{pending: true, total: len(d.queue)}
	for _, q := range d.queue {
		q.offlineOn = c
	}
	if len(d.queue) > 0 {
		count := map[string]int{}
		for _, q := range d.queue {
			count[q.class]++
		}
		s.sendLocked(c, node{Tag: "ib", Attrs: attrs{"from": types.ServerJID}, Content: []node{{
			Tag: "offline_preview",
			Attrs: attrs{"count": len(d.queue), "appdata": 0, "message": count["message"],
				"notification": count["notification"], "receipt": count["receipt"], "call": count["call"]},
		}}})
	}
	switch {
	case len(d.queue) == 0:
		s.sendOfflineLocked(c, d, 0)
	case c.passive:
	case c.pulls:
		c.offline.batched = true
		s.sendOfflineLocked(c, d, initialBatch)
	default:
		s.sendOfflineLocked(c, d, 0)
	}
}

// activeLocked marks the client as ready for stanzas.
func (s *Server) activeLocked(c *conn) {
	c.passive = false
	if c.offline.pending && !c.offline.batched {
		s.sendOfflineLocked(c, c.device, 0)
	}
}

// batchLocked handles a request for count more offline stanzas.
func (s *Server) batchLocked(c *conn, count int) {
	if c.device == nil || !c.offline.pending || count <= 0 {
		return
	}
	if !c.offline.batched {
		c.offline.batched = true
		count += initialBatch
	}
	s.sendOfflineLocked(c, c.device, count)
}

// sendOfflineLocked sends up to limit offline stanzas, or all if limit is 0. After the last one, it sends the end
// marker and the stanzas that arrived since the login.
func (s *Server) sendOfflineLocked(c *conn, d *device, limit int) {
	sent, left := 0, 0
	for i, q := range d.queue {
		if q.offlineOn != c || q.sentOn == c {
			continue
		}
		if limit > 0 && sent == limit {
			left++
			continue
		}
		sent++
		q.sentOn = c
		if q.raw {
			s.sendLocked(c, q.node)
			continue
		}
		s.sendLocked(c, stanza.With(q.node, attrs{"offline": fmt.Sprint(min(i, 9))}))
	}
	if left > 0 {
		return
	}
	c.offline.pending = false
	s.sendLocked(c, node{Tag: "ib", Attrs: attrs{"from": types.ServerJID}, Content: []node{{
		Tag: "offline", Attrs: attrs{"count": c.offline.total},
	}}})
	s.sendUnsentLocked(c, d)
}

// sendUnsentLocked sends the queued stanzas that haven't been sent on this connection.
func (s *Server) sendUnsentLocked(c *conn, d *device) {
	for _, q := range d.queue {
		if q.sentOn != c {
			q.sentOn = c
			s.sendLocked(c, q.node)
		}
	}
}

// flushLocked sends a connected device what the deaf fault withheld.
func (s *Server) flushLocked(d *device) {
	c := d.conn
	if c == nil {
		return
	}
	if !c.welcomed {
		s.welcomeLocked(c)
		return
	}
	if !c.offline.pending {
		s.sendUnsentLocked(c, d)
	}
}

// acknowledgement identifies an acknowledged stanza by class, ID and sender. For a group stanza, by is the participant.
type acknowledgement struct {
	class, id string
	to, by    types.JID
}

// dequeueLocked removes an acknowledged stanza from the queue. If the acknowledgement names the wrong sender, it
// records a client error and keeps the stanza, as WhatsApp would.
func (s *Server) dequeueLocked(c *conn, d *device, a acknowledgement) {
	var other *queued
	for i, q := range d.queue {
		if q.id != a.id || q.class != a.class {
			continue
		}
		if q.class == "iq" || q.from.IsEmpty() {
			// A query is identified by its ID alone. Only raw stanzas have no sender.
			d.queue = append(d.queue[:i:i], d.queue[i+1:]...)
			return
		}
		if q.from == a.to && (a.by.IsEmpty() || q.by.ToNonAD() == a.by.ToNonAD()) {
			d.queue = append(d.queue[:i:i], d.queue[i+1:]...)
			return
		}
		other = q
	}
	if other == nil {
		return
	}
	s.referee.Record(referee.Event{
		Kind: referee.KindClientError, Number: d.account.Number, Device: d.pn.String(), Login: c.login, Peer: a.to.String(), ID: a.id,
		Detail: fmt.Sprintf("acknowledged to %s for a %s from %s", formatSender(a.to, a.by), a.class, formatSender(other.from, other.by)),
	})
}

// formatSender formats a JID, with the participant if there is one.
func formatSender(j, by types.JID) string {
	switch {
	case j.IsEmpty():
		return "nobody"
	case by.IsEmpty():
		return j.String()
	}
	return by.String() + " in " + j.String()
}
