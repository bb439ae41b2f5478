package session

import (
	"context"
	"slices"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/lookup"
)

// A caller may write a number in either national form (lookup.Other), and WhatsApp knows one of them. A recipient is looked up if
// necessary. Every other number in a request resolves through the account's own data alone, because WhatsApp bans accounts that look up
// many strangers.

// knownForms returns the form under which the account knows each of these phone numbers. It leaves out the numbers that the account knows
// in no form, and ignores JIDs that are no phone numbers. chat is the resolved recipient of the request.
func (s *Session) knownForms(
	ctx context.Context, client *whatsmeow.Client, chat types.JID, people []types.JID,
) (map[types.JID]types.JID, error) {
	var candidates []types.JID
	for _, person := range people {
		candidates = append(candidates, formsOf(person)...)
	}
	if len(candidates) == 0 {
		return nil, nil
	}
	lids, err := client.Store.LIDs.GetManyLIDsForPNs(ctx, candidates)
	if err != nil {
		return nil, err
	}
	members, _ := cachedGroup(client, chat)
	isKnown := func(number types.JID) bool {
		return !lids[number].IsEmpty() || number == chat || number.User == client.Store.GetJID().User || slices.Contains(members, number)
	}
	known, reads := make(map[types.JID]types.JID, len(people)), 0
	for _, person := range people {
		forms := formsOf(person)
		if i := slices.IndexFunc(forms, isKnown); i >= 0 { // if both forms have an account, the one that was written wins
			known[person] = forms[i]
		} else if len(forms) > 0 && reads < maxLookups { // WhatsApp may have answered with a form that lookup.Other doesn't have
			reads++
			phone, err := s.storedForm(ctx, person.User)
			if err != nil {
				return nil, err
			}
			if phone != "" {
				known[person] = types.NewJID(phone, types.DefaultUserServer)
			}
		}
	}
	return known, nil
}

// formsOf returns a phone number followed by its other national form, if it has one. It returns nil for any other JID.
func formsOf(number types.JID) []types.JID {
	if number.Server != types.DefaultUserServer {
		return nil
	}
	if other := lookup.Other(number.User); other != "" {
		return []types.JID{number, types.NewJID(other, types.DefaultUserServer)}
	}
	return []types.JID{number}
}

// storedForm returns the form that an earlier lookup by this account has found for a number, or "".
func (s *Session) storedForm(ctx context.Context, number string) (string, error) {
	if phone, ok := s.desk.Form(number); ok {
		return phone, nil
	}
	phone, err := s.stores.Forms.KnownForm(ctx, number)
	if phone != "" {
		s.desk.PutForm(number, phone)
	}
	return phone, err
}

// correctForms replaces each field that has a phone number in its other national form by the JID that the account knows. It leaves
// malformed fields to the code that uses them.
func (s *Session) correctForms(ctx context.Context, client *whatsmeow.Client, chat types.JID, fields ...*string) error {
	people := make([]types.JID, len(fields))
	for i, field := range fields {
		if *field != "" {
			people[i], _ = ParseRecipient(*field)
		}
	}
	known, err := s.knownForms(ctx, client, chat, people)
	for i, field := range fields {
		if form, ok := known[people[i]]; ok && form != people[i] {
			*field = form.String()
		}
	}
	return err
}

// correctReferences applies correctForms to the senders and chats by which m names earlier messages. It replaces the parts of m that it may
// change with copies, because the caller still owns them.
func (s *Session) correctReferences(ctx context.Context, client *whatsmeow.Client, chat types.JID, m *account.Message) error {
	var fields []*string
	if m.ReplyTo != nil {
		m.ReplyTo = new(*m.ReplyTo)
		fields = append(fields, &m.ReplyTo.Sender)
	}
	if m.Change != nil {
		m.Change = new(*m.Change)
		fields = append(fields, &m.Change.Of.Sender)
	}
	if m.File != nil && m.File.Of != nil {
		m.File = new(*m.File)
		m.File.Of = new(*m.File.Of)
		fields = append(fields, &m.File.Of.Sender, &m.File.OfChat)
	}
	return s.correctForms(ctx, client, chat, fields...)
}
