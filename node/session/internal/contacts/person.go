package contacts

import (
	"context"
	"fmt"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

// person holds the addresses of a person whom a caller has named. An address is empty if the account doesn't know it.
type person struct{ pn, lid types.JID }

// jid returns the address to use in queries about the person.
func (p person) jid() types.JID {
	if p.pn.IsEmpty() {
		return p.lid
	}
	return p.pn
}

// notFoundError returns the error for a person whom WhatsApp doesn't know.
func (p person) notFoundError() error {
	if p.pn.IsEmpty() {
		return account.ErrLIDUnknown
	}
	return account.ErrNotOnWhatsApp
}

// resolvePerson resolves a phone number or a JID. Numbers that the store doesn't have are looked up with
// Recipients.Check, within its limits. A LID isn't verified; the caller's query shows whether it exists. resolvePerson
// returns the errors of Check, ErrInvalidRecipient or ErrNotOnWhatsApp.
func (s *Service) resolvePerson(ctx context.Context, name string) (person, error) {
	to, err := addr.ParseRecipient(name)
	if err != nil {
		return person{}, err
	}
	client, err := s.conn.CurrentClient()
	if err != nil {
		return person{}, s.conn.CheckError(err)
	}
	switch to.Server {
	case types.GroupServer:
		return person{}, fmt.Errorf("%w: %q is a group, not a person", account.ErrInvalidRecipient, name)
	case types.HiddenUserServer:
		return person{addr.People(ctx, client).Other(to), to}, nil
	}
	lid, err := client.Store.LIDs.GetLIDForPN(ctx, to)
	if err != nil || !lid.IsEmpty() {
		return person{to, lid}, err
	}
	found, err := s.recipients.Check(ctx, []string{name}, "")
	switch {
	case err != nil:
		return person{}, err
	case found[0].Err != nil:
		return person{}, found[0].Err
	case !found[0].Exists:
		return person{}, account.ErrNotOnWhatsApp
	}
	p := person{pn: types.NewJID(found[0].Phone, types.DefaultUserServer)}
	if found[0].LID != "" {
		p.lid, err = types.ParseJID(found[0].LID)
	}
	return p, err
}

// tokenNode returns the query content that carries a person's privacy token, or nil if there is none.
func (s *Service) tokenNode(ctx context.Context, jid types.JID) []waBinary.Node {
	token, err := s.conn.PrivacyToken(ctx, jid)
	if err != nil || token == nil { // if the store is unavailable, the connection ends
		return nil
	}
	return []waBinary.Node{{Tag: "tctoken", Content: token}}
}
