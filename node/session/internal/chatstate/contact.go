package chatstate

import (
	"context"
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/address"
)

// SaveContact adds a person to the address book, or renames them. Unlike a chat, a contact is always named by its phone number.
func (s *Service) SaveContact(ctx context.Context, c *account.SaveContact) error {
	pn, lid, err := s.Contacts.AddressesOf(ctx, c.Who)
	if err != nil {
		return err
	}
	if pn.IsEmpty() {
		return fmt.Errorf("%w: a contact needs a phone number, and the account doesn't know the one of this LID", account.ErrInvalidRecipient)
	}
	c.Person = address.Person{Phone: pn.User, LID: lid.String()}
	index := []string{appstate.IndexContact, pn.String()}
	return s.write(ctx, appstate.WAPatchCriticalUnblockLow, func(ctx context.Context) ([]appstate.MutationInfo, error) {
		entries, err := s.Sync.Read(ctx, appstate.WAPatchCriticalUnblockLow, index...)
		contact := new(waSyncAction.ContactAction)
		proto.Merge(contact, newest(entries).GetContactAction()) // keeps other fields, such as the username
		first, _, _ := strings.Cut(c.Name, " ")
		contact.FullName, contact.FirstName, contact.SaveOnPrimaryAddressbook = &c.Name, &first, new(true)
		if !lid.IsEmpty() {
			contact.LidJID = new(lid.String())
		}
		return []appstate.MutationInfo{{Index: index, Version: 2, Value: &waSyncAction.SyncActionValue{ContactAction: contact}}}, err
	})
}
