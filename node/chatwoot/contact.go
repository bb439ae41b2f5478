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
	known, err := c.Store.ContactsAt(ctx, c.webhook, addressesOf(m))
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
	if phone, ok := strings.CutSuffix(jid, "@s.whatsapp.net"); ok {
		return phone
	}
	return ""
}

// createContact returns the ID of the contact with a source ID. The public API reuses a contact that has the same number.
func (c client) createContact(ctx context.Context, contact account.ChatwootContact, m *payload.Message) (int64, error) {
	name, err := c.Name(ctx, ownership.Cliente(c.webhook.Cliente), m.Chat)
	if err != nil {
		return 0, err
	}
	if !m.Group && !m.FromMe && m.Name != nil {
		name = cmp.Or(name, *m.Name)
	}

	fields := object{"source_id": contact.SourceID, "name": cmp.Or(name, displayAddress(contact.Chat))}
	if phone := phoneOf(contact.Chat); phone == "" {
		fields["identifier"] = contact.Chat
	} else if fields["phone_number"], err = c.numberInChatwoot(ctx, phone); err != nil {
		return 0, err
	}

	var out created
	err = c.call(ctx, http.MethodPost, "/public/api/v1/inboxes/"+url.PathEscape(c.webhook.Chatwoot.Identifier)+"/contacts", fields, &out)
	return out.ID, err
}

// numberInChatwoot returns a number with a plus sign. It uses the other national form if only that one has a contact.
func (c client) numberInChatwoot(ctx context.Context, phone string) (string, error) {
	other := numberform.Other(phone)
	if other == "" {
		return "+" + phone, nil
	}

	type contact struct {
		Phone string `json:"phone_number"`
	}
	var found struct {
		Payload []contact `json:"payload"`
	}
	const sharedDigits = 8 // both forms end with them
	err := c.call(ctx, http.MethodGet, c.inAccount("/contacts/search?q=%s", phone[len(phone)-sharedDigits:]), nil, &found)
	if slices.Contains(found.Payload, contact{"+" + other}) && !slices.Contains(found.Payload, contact{"+" + phone}) {
		return "+" + other, err
	}
	return "+" + phone, err
}
