package chatwoot

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/lib/numberform"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// created is the part of a response that names a new object.
type created struct {
	ID int64 `json:"id"`
}

// conversationFor returns the conversation that a message belongs in, and creates it and its contact if needed. With refresh, it doesn't
// rely on the stored ID of the contact, which an agent may have deleted or merged.
func (c client) conversationFor(ctx context.Context, m *payload.Message, refresh bool) (int64, error) {
	contact, err := c.contactFor(ctx, m, refresh)
	if err != nil {
		return 0, err
	}

	var list struct {
		Payload []struct {
			ID      int64  `json:"id"`
			InboxID int64  `json:"inbox_id"`
			Status  string `json:"status"`
		} `json:"payload"`
	}
	if err := c.call(ctx, http.MethodGet, c.inAccount("/contacts/%d/conversations", contact.ID), nil, &list); err != nil {
		return 0, err
	}

	settings := &c.webhook.Chatwoot
	var newest created
	for _, conversation := range list.Payload {
		if conversation.InboxID == settings.InboxID && (conversation.Status != "resolved" || settings.IsLocked) {
			newest.ID = max(newest.ID, conversation.ID)
		}
	}
	if newest.ID == 0 {
		fields := object{"inbox_id": settings.InboxID, "contact_id": contact.ID, "source_id": contact.SourceID}
		err = c.call(ctx, http.MethodPost, c.inAccount("/conversations"), fields, &newest)
	}
	return newest.ID, err
}

// contactFor returns the contact of a message's chat. It creates the contact, or adds a number that has become known.
func (c client) contactFor(ctx context.Context, m *payload.Message, refresh bool) (account.ChatwootContact, error) {
	known, err := c.Store.ContactsAt(ctx, c.webhook, m.Addresses())
	if err != nil {
		return account.ChatwootContact{}, err
	}

	contact := account.ChatwootContact{SourceID: rand.Text(), Chat: m.Chat}
	if !m.Group && m.LID != nil {
		contact.LID = *m.LID
	}
	if len(known) == 0 { // the source ID is stored first, so that a repeated request finds the same contact
		known = append(known, contact)
		if err := c.Store.PutContact(ctx, c.webhook, contact); err != nil {
			return contact, err
		}
	}

	// A person who wrote with a hidden number may have a second contact under that number. The conversation stays with the first.
	stored := known[max(0, slices.IndexFunc(known, func(k account.ChatwootContact) bool { return k.LID != "" && k.LID == contact.LID }))]
	contact.SourceID = stored.SourceID
	contact.ID = stored.ID
	contact.LID = cmp.Or(contact.LID, stored.LID)
	if phoneOf(contact.Chat) == "" {
		contact.Chat = stored.Chat
	}

	switch {
	case contact.ID == 0 || refresh:
		contact.ID, err = c.createContact(ctx, contact, m)
	case contact.Chat != stored.Chat:
		err = c.call(ctx, http.MethodPatch, c.inAccount("/contacts/%d", contact.ID), object{"phone_number": "+" + phoneOf(contact.Chat)}, nil)
		if statusOf(err) == http.StatusUnprocessableEntity { // another contact has the number, and merging them is up to the agents
			err = nil
		}
	}
	if err == nil && contact != stored {
		err = c.Store.PutContact(ctx, c.webhook, contact)
	}
	return contact, err
}

// phoneOf returns the digits of a phone number's JID, or "" for any other JID.
func phoneOf(jid string) string {
	if phone, ok := strings.CutSuffix(jid, address.PhoneSuffix); ok {
		return phone
	}
	return ""
}

// createContact returns the ID of the contact with a source ID. The public API reuses a contact that has the same number or
// identifier.
func (c client) createContact(ctx context.Context, contact account.ChatwootContact, m *payload.Message) (int64, error) {
	name, err := c.Name(ctx, ownership.Cliente(c.webhook.Cliente), m.Chat)
	if err != nil {
		return 0, err
	}
	if !m.Group && !m.FromMe && m.Name != nil {
		name = cmp.Or(name, *m.Name)
	}

	fields, err := c.identify(ctx, contact.Chat)
	if err != nil {
		return 0, err
	}
	fields["source_id"] = contact.SourceID
	fields["name"] = cmp.Or(name, displayAddress(contact.Chat))

	var out created
	err = c.call(ctx, http.MethodPost, "/public/api/v1/inboxes/"+url.PathEscape(c.webhook.Chatwoot.Identifier)+"/contacts", fields, &out)
	return out.ID, err
}

// identify returns the fields by which Chatwoot recognizes a chat's contact. An existing one may have the number's other national form,
// or only a JID as its identifier.
func (c client) identify(ctx context.Context, chat string) (object, error) {
	phone := phoneOf(chat)
	if phone == "" {
		return object{"identifier": chat}, nil
	}

	var found struct {
		Payload []struct {
			Phone      string `json:"phone_number"`
			Identifier string `json:"identifier"`
		} `json:"payload"`
	}
	const sharedDigits = 8 // both forms end with them
	path := c.inAccount("/contacts/search?q=%s", phone[max(0, len(phone)-sharedDigits):])
	if err := c.call(ctx, http.MethodGet, path, nil, &found); err != nil {
		return nil, err
	}

	for _, form := range []string{phone, cmp.Or(numberform.Other(phone), phone)} {
		for _, contact := range found.Payload {
			switch {
			case contact.Phone == "+"+form:
				return object{"phone_number": contact.Phone}, nil
			case phoneOf(contact.Identifier) == form:
				return object{"identifier": contact.Identifier}, nil
			}
		}
	}
	return object{"phone_number": "+" + phone}, nil
}
