package server

import (
	"cmp"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow/proto/waVnameCert"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// handleUsync handles a user query, which can request devices, LIDs and whether numbers are registered.
func (s *Server) handleUsync(d *device, usync *node) ([]node, *iqError) {
	query, _ := stanza.Child(usync, "query")
	list, _ := stanza.Child(usync, "list")
	if query == nil || list == nil {
		return nil, &iqError{code: 400, text: "bad-request: usync without query or list"}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	result, throttled := s.lookUpLocked(d, usync, query)
	users := []node{}
	for _, u := range list.GetChildren() {
		if u.Tag != "user" || throttled {
			continue
		}
		if resp, ok := s.usyncUserLocked(d, query, &u); ok {
			users = append(users, resp)
		}
	}
	if stanza.Has(query, "contact") { // clients must match the entries by the queried text, not by position
		slices.SortFunc(users, func(a, b node) int {
			return cmp.Compare(stanza.JID(&a, "jid").String(), stanza.JID(&b, "jid").String())
		})
	}
	return []node{{Tag: "usync", Attrs: attrs{
		"sid": stanza.Text(usync, "sid"), "mode": stanza.Text(usync, "mode"), "context": stanza.Text(usync, "context"),
		"last": "true", "index": "0",
	}, Content: []node{{Tag: "result", Content: result}, {Tag: "list", Content: users}}}}, nil
}

// lookUpLocked returns the result node for each protocol in a query. The lookup fault throttles queries that resolve
// numbers: they get a normal result with a nested error and an empty list. Queries for the devices of a message's
// recipients don't count as lookups.
func (s *Server) lookUpLocked(d *device, usync, query *node) (result []node, throttled bool) {
	for _, q := range query.GetChildren() {
		result = append(result, node{Tag: q.Tag})
	}
	i := slices.IndexFunc(result, func(n node) bool { return n.Tag == "contact" })
	if i < 0 {
		i = slices.IndexFunc(result, func(n node) bool { return n.Tag == "lid" })
	}
	if i < 0 || stanza.Text(usync, "context") == "message" {
		return result, false
	}
	ev := referee.Event{Kind: referee.KindLookup}
	if f := s.useFaultLocked(fault.Lookup, d.account.Number); f != nil {
		ev.Code = 429
		errAttrs := attrs{"code": ev.Code, "text": "rate-overlimit"}
		if f.Backoff > 0 {
			errAttrs["backoff"] = f.Backoff
		}
		result[i].Content = []node{{Tag: "error", Attrs: errAttrs}}
	}
	d.record.Record(ev)
	return result, ev.Code != 0
}

func (s *Server) usyncUserLocked(d *device, query, u *node) (node, bool) {
	requested := stanza.JID(u, "jid")
	contact, byContact := stanza.Child(u, "contact")
	byContact = byContact && requested.IsEmpty()
	international := true
	if byContact {
		before, _, _ := strings.Cut(string(stanza.Bytes(contact)), "@")
		requested = types.NewJID(before, types.DefaultUserServer)
		international = strings.Contains(before, "+")
	}
	if requested.Server == types.DefaultUserServer || requested.Server == types.LegacyUserServer {
		requested.User = Digits(requested.User)
	}
	a := s.accountLocked(requested)
	if !international {
		a = nil // without "+", the digits could be a national number, so nothing matches
	} else if a == nil && byContact {
		if a = s.forms[requested.User]; a != nil {
			requested = a.PN // a lookup returns the canonical form of the number
		}
	}
	if a == nil {
		if stanza.Has(query, "contact") && requested.User != "" {
			return node{Tag: "user", Attrs: attrs{"jid": requested.ToNonAD()}, Content: []node{contactNode("out", contact)}}, true
		}
		return node{}, false // unregistered users are omitted
	}
	// A client that queries an account's devices is notified when they change.
	if a != d.account {
		a.contacts[d.account] = struct{}{}
	}
	byLID := requested.Server == types.HiddenUserServer
	out := node{Tag: "user", Attrs: attrs{"jid": requested.ToNonAD()}}
	var content []node
	for _, q := range query.GetChildren() {
		switch q.Tag {
		case "devices":
			content = append(content, a.devicesNodeLocked())
		case "lid":
			if !byLID { // the response to a query by LID omits the LID
				content = append(content, node{Tag: "lid", Attrs: attrs{"val": a.LID}})
			}
		case "contact":
			content = append(content, contactNode("in", contact))
			if stanza.Text(&q, "addressing_mode") == "lid" {
				out.Attrs = attrs{"jid": a.LID, "pn_jid": a.PN}
			}
		case "status":
			content = append(content, a.aboutNode(d.account, stanza.ChildBytes(u, "tctoken")))
		case "text_status":
			content = append(content, a.textStatusNode(d.account, stanza.ChildBytes(u, "tctoken")))
		case "disappearing_mode":
			content = append(content, a.defaultTimerNode())
		case "picture":
			if p := a.profile.picture; p.id != "" && a.shows(privacyPicture, d.account, stanza.ChildBytes(u, "tctoken")) {
				content = append(content, node{Tag: "picture", Attrs: attrs{"id": p.id}})
			}
		case "business":
			if a.business != "" {
				content = append(content, businessNode(a.business))
			}
		case "username":
			if a.username != "" {
				content = append(content, node{Tag: "username", Content: []byte(a.username)})
			}
		case "sidelist", "bot", "feature":
			// Not emulated.
		}
	}
	out.Content = content
	return out, true
}

func contactNode(kind string, requested *node) node {
	n := node{Tag: "contact", Attrs: attrs{"type": kind}}
	if b := stanza.Bytes(requested); len(b) > 0 {
		n.Content = b
	}
	return n
}

// businessNode returns the certificate for a verified business name.
func businessNode(name string) node {
	details, _ := proto.Marshal(&waVnameCert.VerifiedNameCertificate_Details{VerifiedName: &name})
	certificate, _ := proto.Marshal(&waVnameCert.VerifiedNameCertificate{Details: details})
	return node{Tag: "business", Content: []node{
		{Tag: "verified_name", Attrs: attrs{"v": 2, "verified_level": "unknown"}, Content: certificate},
	}}
}

// SetNames sets an account's verified business name and username. An empty value removes the name.
func (s *Server) SetNames(number, business, username string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	a, err := s.accountByNumberLocked(number)
	if err == nil {
		a.business, a.username = business, username
	}
	return err
}
