package batches

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// chatNames returns the JIDs that may identify an item's chat, the likeliest first. An erased item has none.
func (r *Reader) chatNames(item *Item) address.Chat {
	if item.event != nil {
		return address.Of(item.event.Chat)
	}
	jids, _ := r.ParseChat(item.To)
	return jids
}

// addRecipients sets the Recipient of the items that are for a person.
func (r *Reader) addRecipients(ctx context.Context, c ownership.Cliente, items []Item) error {
	var phones, lids []string
	var ofPhones, ofLIDs []*Item
	for i := range items {
		for _, jid := range r.chatNames(&items[i]) {
			if address.IsPhone(jid) {
				phones = append(phones, address.User(jid))
				ofPhones = append(ofPhones, &items[i])
			} else if address.IsLID(jid) {
				lids = append(lids, jid)
				ofLIDs = append(ofLIDs, &items[i])
			}
		}
	}

	people, err := r.Log.People(ctx, c, phones, lids)
	if err != nil {
		return err
	}
	for i, item := range append(ofPhones, ofLIDs...) {
		// A number's other national form counts only if it is the only one that WhatsApp is known to have.
		if item.Recipient == (account.NamedPerson{}) || item.Recipient.LID == "" && people[i].LID != "" {
			item.Recipient = people[i]
		}
	}

	// The account may no longer know the number of a message's LID, as after the number has registered again.
	for _, item := range ofLIDs {
		if named, _ := r.ParseChat(item.To); item.Recipient.Phone == "" && address.IsPhone(named.JID()) {
			item.Recipient.Phone = address.User(named.JID())
		}
	}
	return nil
}
