package server

import (
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// receive handles one stanza from a client.
func (s *Server) receive(c *conn, n *node) {
	if s.options.Tap != nil {
		s.options.Tap(*n)
	}
	s.mu.Lock()
	d := c.device
	if d == nil {
		s.mu.Unlock()
		s.receiveUnpaired(c, n)
		return
	}
	switch {
	case c.replaced:
		// A stanza on a replaced connection proves that its client was still alive.
		if n.Tag != "ack" && n.Tag != "receipt" {
			d.record.Record(referee.Event{Kind: referee.KindStale, Login: c.login, ID: stanza.Text(n, "id"), Detail: n.Tag})
		}
		s.mu.Unlock()
		return
	case s.deafLocked(d):
		d.record.Record(referee.Event{Kind: referee.KindUnheard, Login: c.login, ID: stanza.Text(n, "id"), Detail: n.Tag})
		s.mu.Unlock()
		return
	}
	s.mu.Unlock()

	switch n.Tag {
	case "iq":
		s.receiveIQ(c, d, n)
	case "message":
		s.receiveMessage(c, d, n)
	case "receipt":
		s.receiveReceipt(c, d, n)
	case "ack":
		s.receiveAck(c, d, n)
	case "ib":
		if batch, ok := stanza.Child(n, "offline_batch"); ok {
			s.mu.Lock()
			s.batchLocked(c, stanza.Number(batch, "count"))
			s.mu.Unlock()
			s.startInitialSync(c)
		}
	case "presence":
		s.receivePresence(c, d, n)
	case "chatstate":
		s.receiveChatState(c, d, n)
	case "call":
		s.receiveCall(c, d, n)
	case "notification":
		s.reply(c, node{Tag: "ack", Attrs: attrs{"class": n.Tag, "id": stanza.Text(n, "id"), "from": types.ServerJID}})
	default:
		d.record.Record(referee.Event{Kind: referee.KindUnknown, ID: stanza.Text(n, "id"), Detail: "stanza " + n.Tag})
	}
}

// receiveUnpaired handles a stanza from a client that is waiting to be linked. It accepts pings and pairing requests,
// and rejects other queries as unknown.
func (s *Server) receiveUnpaired(c *conn, n *node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	id, kind, p := stanza.Text(n, "id"), stanza.Text(n, "type"), c.pairing
	switch {
	case p == nil || n.Tag == "ib" || n.Tag == "ack":
	case s.faults.Find(fault.Deaf, "") != nil:
		s.referee.Record(referee.Event{Kind: referee.KindUnheard, ID: id, Detail: "unpaired: " + n.Tag})
	case n.Tag != "iq":
		s.referee.Record(referee.Event{Kind: referee.KindUnknown, ID: id, Detail: "unpaired: stanza " + n.Tag})
	case kind == "result" || kind == "error":
		if p.responseID != "" && id == p.responseID {
			p.responseID = ""
			p.response <- n
		}
	case id == "":
		s.referee.Record(referee.Event{Kind: referee.KindClientError, Detail: "unpaired: iq without id"})
	case isPing(n):
		s.sendLocked(c, node{Tag: "iq", Attrs: attrs{"from": from(n), "type": "result", "id": id, "t": time.Now().Unix()}})
	default:
		content, iqErr, deferred := s.handleUnpairedIQLocked(p, n)
		switch {
		case deferred:
		case iqErr != nil:
			if iqErr.unknown {
				s.referee.Record(referee.Event{Kind: referee.KindUnknown, ID: id, Detail: "unpaired: " + describe(n)})
			}
			s.sendLocked(c, iqErr.response(n))
		default:
			s.sendLocked(c, node{Tag: "iq", Attrs: attrs{"from": from(n), "type": "result", "id": id, "t": time.Now().Unix()}, Content: content})
		}
	}
}

// reply sends a stanza to a client without queuing it.
func (s *Server) reply(c *conn, n node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sendLocked(c, n)
}

// receiveIQ handles a query. An unknown query gets an error, because an empty result could be mistaken for a valid
// response.
func (s *Server) receiveIQ(c *conn, d *device, n *node) {
	kind := stanza.Text(n, "type")
	id := stanza.Text(n, "id")
	if kind == "result" || kind == "error" {
		s.mu.Lock()
		s.dequeueLocked(c, d, acknowledgement{class: "iq", id: id, to: stanza.JID(n, "to")})
		s.mu.Unlock()
		return
	}
	if id == "" {
		d.record.Record(referee.Event{Kind: referee.KindClientError, Detail: "iq without id"})
		return
	}
	iqErr, dropped := s.iqFault(d, n)
	if dropped {
		return
	}
	var content []node
	if iqErr == nil {
		content, iqErr = s.dispatchIQ(c, d, n)
	}
	if iqErr != nil {
		if iqErr.silent {
			d.record.Record(referee.Event{Kind: referee.KindUnheard, ID: id, Detail: describe(n)})
			return
		}
		if iqErr.unknown {
			d.record.Record(referee.Event{Kind: referee.KindUnknown, ID: id, Detail: describe(n)})
		}
		s.reply(c, iqErr.response(n))
		return
	}
	out := node{Tag: "iq", Attrs: attrs{"from": from(n), "type": "result", "id": id, "t": time.Now().Unix()}}
	if len(content) > 0 {
		out.Content = content
	}
	s.reply(c, out)
	if isActive(n) {
		s.mu.Lock()
		s.breakAtLocked(c, fault.AtActive)
		s.mu.Unlock()
	}
	if stanza.Has(n, "remove-companion-device") && stanza.Text(n, "xmlns") == "md" {
		s.loggedOut(c, d)
	}
}

// from returns the sender for a response to n, which is n's addressee.
func from(n *node) types.JID {
	if to := stanza.JID(n, "to"); !to.IsEmpty() {
		return to
	}
	return types.ServerJID
}

func describe(n *node) string {
	tag := "empty"
	if children := n.GetChildren(); len(children) > 0 {
		tag = children[0].Tag
	}
	return fmt.Sprintf("iq %s %s <%s>", stanza.Text(n, "xmlns"), stanza.Text(n, "type"), tag)
}

// receiveAck handles a client's acknowledgement. It also records a NACK, which means that the client couldn't process
// the stanza.
func (s *Server) receiveAck(c *conn, d *device, n *node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	id, class := stanza.Text(n, "id"), stanza.Text(n, "class")
	s.advanceSyncLocked(d, id)
	s.dequeueLocked(c, d, acknowledgement{class: class, id: id, to: stanza.JID(n, "to"), by: stanza.JID(n, "participant")})
	if code := stanza.Text(n, "error"); code != "" {
		d.record.Record(referee.Event{Kind: referee.KindNack, Login: c.login, ID: id, Code: stanza.Number(n, "error"), Detail: class})
	}
}
