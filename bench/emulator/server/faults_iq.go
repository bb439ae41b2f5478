package server

import (
	"cmp"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// iqTexts maps error codes to the texts that WhatsApp sends with them. Clients compare both.
var iqTexts = map[int]string{
	400: "bad-request", 401: "not-authorized", 403: "forbidden", 404: "item-not-found", 405: "not-allowed", 406: "not-acceptable",
	409: "conflict", 410: "gone", 419: "resource-limit", 423: "locked", 429: "rate-overlimit", 436: "growth-locked",
	500: "internal-server-error", 501: "feature-not-implemented", 503: "service-unavailable", 530: "partial-server-error",
}

// iqFault applies the iq fault to a query. It returns the error to respond with, or reports that no response is sent.
func (s *Server) iqFault(d *device, n *node) (iqErr *iqError, dropped bool) {
	tag := ""
	if children := n.GetChildren(); len(children) > 0 {
		tag = children[0].Tag
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.retireIfLastLocked(s.faults.UseIQ(d.account.Number, stanza.Text(n, "xmlns"), tag))
	switch {
	case a == nil:
		return nil, false
	case a.Code == 0:
		d.record.Record(referee.Event{Kind: referee.KindUnheard, ID: stanza.Text(n, "id"), Detail: describe(n)})
		return nil, true
	}
	code := int(a.Code)
	return &iqError{code: code, text: cmp.Or(iqTexts[code], "unknown"), backoff: a.Backoff, nested: a.Nested}, false
}

// nestedError returns the content of a successful response that reports an error for each requested key, or for all device lists.
func nestedError(n *node, errNode node) []node {
	if usync, ok := stanza.Child(n, "usync"); ok {
		result := node{Tag: "result", Content: []node{{Tag: "devices", Content: []node{errNode}}}}
		return []node{{Tag: "usync", Attrs: usync.Attrs, Content: []node{result, {Tag: "list"}}}}
	}

	var users []node
	key := n.GetChildByTag("key")
	for _, user := range key.GetChildren() {
		users = append(users, node{Tag: "user", Attrs: attrs{"jid": stanza.JID(&user, "jid")}, Content: []node{errNode}})
	}
	return []node{{Tag: "list", Content: users}}
}
