package phone

import (
	"errors"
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
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	if len(contacts) == 0 {
		return fmt.Errorf("%w: contacts is empty", server.ErrBadInput)
	}
	var entries []entry
	for _, c := range contacts {
		pn := types.NewJID(server.Digits(c.Number), types.DefaultUserServer)
		if pn.User == "" {
			return fmt.Errorf("%w: number %q has no digits", server.ErrBadInput, c.Number)
		}
		action := &waSyncAction.ContactAction{}
		if first, _, _ := strings.Cut(c.Name, " "); c.Name != "" {
			action.FullName, action.FirstName, action.SaveOnPrimaryAddressbook = &c.Name, &first, proto.Bool(true)
		}
		if person, ok := ps.server.Owner(pn); ok {
			action.LidJID = proto.String(person.LID.String())
		}
		entries = append(entries, entry{
			index: []string{appstate.IndexContact, pn.String()}, version: 2, removed: c.Name == "",
			value: &waSyncAction.SyncActionValue{ContactAction: action},
		})
	}
	return ps.publish(p, appstate.WAPatchCriticalUnblockLow, entries...)
}

// publish changes a collection of a phone's app state as one patch.
func (ps *Phones) publish(p *Phone, name appstate.WAPatchName, entries ...entry) error {
	p.mu.Lock()
	isFirst := p.state == nil
	_, err := p.stateLocked()
	if err == nil {
		err = p.publishLocked(name, entries...)
	}
	p.mu.Unlock()
	if err != nil || !isFirst {
		return err
	}
	for _, device := range ps.server.DevicesIn(p.self.LID) { // with Options.FewPrekeys, they don't have the key yet
		if device.Device != 0 {
			err = errors.Join(err, p.InitialSync(device))
		}
	}
	return err
}
