package resolve

import (
	"context"
	"slices"
	"sync"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
)

// A caller may write a number in either national form (numberform.Other), and WhatsApp knows one of them. A recipient is looked up if
// necessary. Every other number in a request resolves through the account's own data alone, because WhatsApp bans accounts that look up
// many strangers.

// KnownForms returns the form under which the account knows each of these phone numbers. It omits unknown numbers and
// JIDs that aren't phone numbers. chat is the resolved recipient of the request.
func (r *Recipients) KnownForms(
	ctx context.Context, client *whatsmeow.Client, chat types.JID, people []types.JID,
) (map[types.JID]types.JID, error) {
	var candidates []types.JID
	for _, person := range people {
		candidates = append(candidates, addr.Forms(person)...)
	}
	if len(candidates) == 0 {
		return nil, nil
	}
	lids, err := client.Store.LIDs.GetManyLIDsForPNs(ctx, candidates)
	if err != nil {
		return nil, err
	}
	members := sync.OnceValue(func() []types.JID { return conn.CachedMembers(client, chat) }) // only needed for a number without a LID
	isKnown := func(number types.JID) bool {
		return !lids[number].IsEmpty() || number == chat || number.User == client.Store.GetJID().User || slices.Contains(members(), number)
	}
	known, reads := make(map[types.JID]types.JID, len(people)), 0
	for _, person := range people {
		forms := addr.Forms(person)
		if i := slices.IndexFunc(forms, isKnown); i >= 0 { // if both forms have an account, the one that was written wins
			known[person] = forms[i]
		} else if len(forms) > 0 && reads < addr.MaxLookups { // an earlier lookup may have returned a form that numberform.Other doesn't know
			reads++
			phone, err := r.storedForm(ctx, person.User)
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

// storedForm returns the form that an earlier lookup by this account has found for a number, or "".
func (r *Recipients) storedForm(ctx context.Context, number string) (string, error) {
	if phone, ok := r.lookups.Form(number); ok {
		return phone, nil
	}
	phone, err := r.store.KnownForm(ctx, number)
	if phone != "" {
		r.lookups.PutForm(number, phone)
	}
	return phone, err
}

// CorrectForms replaces each field that has a phone number in its other national form by the JID that the account knows. It leaves
// malformed fields to the code that uses them.
func (r *Recipients) CorrectForms(ctx context.Context, client *whatsmeow.Client, chat types.JID, fields ...*string) error {
	people := make([]types.JID, len(fields))
	for i, field := range fields {
		if *field != "" {
			people[i], _ = addr.ParseRecipient(*field)
		}
	}
	known, err := r.KnownForms(ctx, client, chat, people)
	for i, field := range fields {
		if form, ok := known[people[i]]; ok && form != people[i] {
			*field = form.String()
		}
	}
	return err
}

// PresenceAddress returns the address under which to subscribe to a person's presence. WhatsApp requires the national
// form in which the number is registered.
func (r *Recipients) PresenceAddress(ctx context.Context, client *whatsmeow.Client, person types.JID) types.JID {
	if person.Server != types.DefaultUserServer {
		return person
	}
	if lid, err := client.Store.LIDs.GetLIDForPN(ctx, person); err != nil || !lid.IsEmpty() {
		return person
	}
	phone, err := r.storedForm(ctx, person.User)
	if err == nil && phone == "" {
		found, err := r.lookups.Check(ctx, []string{person.User})
		if err == nil && found[0].Exists() {
			phone = found[0].Phone
		}
	}
	if phone == "" {
		return person
	}
	return types.NewJID(phone, types.DefaultUserServer)
}
