package lookup

import (
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
)

// NamesQuery returns the stanza that asks for the usernames and business names of LIDs. id must be unique for the client.
func NamesQuery(id string, lids []types.JID) []waBinary.Node {
	var users []waBinary.Node
	for _, lid := range lids {
		users = append(users, waBinary.Node{Tag: "user", Attrs: waBinary.Attrs{"jid": lid}})
	}
	return usyncQuery(id, users, []waBinary.Node{{Tag: "business", Content: []waBinary.Node{{Tag: "verified_name"}}}, {Tag: "username"}})
}

// ReadNames parses the response to NamesQuery, and returns the people by their LID's digits. It returns a *RejectedError if WhatsApp
// rejected the whole query.
func ReadNames(resp *waBinary.Node) (map[string]Registration, error) {
	if errNode, ok := resp.GetOptionalChildByTag("usync", "result", "username", "error"); ok {
		return nil, parseRejection(&errNode)
	}

	people := make(map[string]Registration)
	list := resp.GetChildByTag("usync", "list")
	for _, user := range list.GetChildrenByTag("user") {
		p := parsePerson(&user, "")
		people[p.LID] = p
	}
	return people, nil
}

// WithBackoff runs a query that shares WhatsApp's backoff with number lookups. It fails with a *ThrottledError during the backoff, and if
// the query starts one.
func (r *Resolver) WithBackoff(query func() error) error {
	r.mu.Lock()
	left := time.Until(r.backoffEnd)
	r.mu.Unlock()
	if left > 0 {
		return &ThrottledError{left}
	}

	err := query()

	r.mu.Lock()
	defer r.mu.Unlock()
	return r.throttleLocked(err)
}
