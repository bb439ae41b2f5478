package phone

import (
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// AddressBookEntry is a contact in a phone's address book.
type AddressBookEntry struct {
	Number string `json:"number"`
	Name   string `json:"name"` // empty deletes the contact
}

// SaveContacts saves contacts in a phone's address book as one patch. The numbers don't have to be registered.
func (ps *Phones) SaveContacts(number string, contacts []AddressBookEntry) error {
	if _, err := ps.find(number); err != nil {
		return err
	}
	if len(contacts) == 0 {
		return fmt.Errorf("%w: contacts is empty", server.ErrBadInput)
	}
	return ps.ChangeAppState(number, AppStateChange{Contacts: contacts})
}

// contactEntry returns the entry that saves or deletes a contact.
func (p *Phone) contactEntry(c AddressBookEntry) (entry, error) {
	pn := types.NewJID(server.Digits(c.Number), types.DefaultUserServer)
	if pn.User == "" {
		return entry{}, fmt.Errorf("%w: number %q has no digits", server.ErrBadInput, c.Number)
	}
	action := &waSyncAction.ContactAction{}
	if first, _, _ := strings.Cut(c.Name, " "); c.Name != "" {
		action.FullName, action.FirstName, action.SaveOnPrimaryAddressbook = &c.Name, &first, proto.Bool(true)
	}
	if person, ok := p.server.Owner(pn); ok {
		action.LidJID = proto.String(person.LID.String())
	}
	e := newEntry(&waSyncAction.SyncActionValue{ContactAction: action}, appstate.IndexContact, pn.String())
	e.removed = c.Name == ""
	return e, nil
}
