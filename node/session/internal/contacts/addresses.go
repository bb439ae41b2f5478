package contacts

import (
	"context"

	"go.mau.fi/whatsmeow/types"
)

// AddressesOf returns the phone number and the LID of the person whom a caller has named. Either is empty if it is unknown. A number that
// the account doesn't know is looked up, within the daily limit. AddressesOf returns the errors of Recipients.Check, ErrInvalidRecipient
// or ErrNotOnWhatsApp.
func (s *Service) AddressesOf(ctx context.Context, name string) (pn, lid types.JID, err error) {
	p, err := s.resolvePerson(ctx, name)
	return p.pn.ToNonAD(), p.lid.ToNonAD(), err
}
