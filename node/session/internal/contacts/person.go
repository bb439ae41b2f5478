package contacts

import (
	"context"
	"fmt"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

// Queries about people's profiles, and about whom the account has blocked.

// person is somebody whom a caller has named. Either address is empty if the account doesn't know it.
type person struct{ pn, lid types.JID }

// jid returns the address by which WhatsApp is asked about the person.
func (p person) jid() types.JID {
	if p.pn.IsEmpty() {
		return p.lid
	}
	return p.pn
}

// unknown is the error if WhatsApp doesn't know the person.
func (p person) unknown() error {
	if p.pn.IsEmpty() {
		return account.ErrLIDUnknown
	}
	return account.ErrNotOnWhatsApp
}

// personNamed returns the person behind a number or a JID. Numbers that the store doesn't have are looked up as for Check, within its
// limits. Whether there is a LID shows in the answer to the query that follows. Errors are those of Check, ErrInvalidRecipient and
// ErrNotOnWhatsApp.
func (s *Service) personNamed(ctx context.Context, named string) (person, error) {
	to, err := addr.ParseRecipient(named)
	if err != nil {
		return person{}, err
	}
	client, err := s.conn.CurrentClient()
	if err != nil {
		return person{}, s.conn.CheckError(err)
	}
	switch to.Server {
	case types.GroupServer:
		return person{}, fmt.Errorf("%w: %q is a group, and not a person", account.ErrInvalidRecipient, named)
	case types.HiddenUserServer:
		return person{addr.People(ctx, client).Other(to), to}, nil
	}
	lid, err := client.Store.LIDs.GetLIDForPN(ctx, to)
	if err != nil || !lid.IsEmpty() {
		return person{to, lid}, err
	}
	found, err := s.recipients.Check(ctx, []string{named}, "")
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

// tokenNode returns the part of a query that has this token.
func (s *Service) tokenNode(ctx context.Context, jid types.JID) []waBinary.Node {
	token, err := s.conn.PrivacyToken(ctx, jid)
	if err != nil || token == nil { // if the store is away, the connection ends
		return nil
	}
	return []waBinary.Node{{Tag: "tctoken", Content: token}}
}
