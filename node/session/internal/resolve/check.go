package resolve

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

// Check resolves numbers in the background, and returns the results in their order. country is the default country of numbers without
// a country code, "" for none.
func (r *Recipients) Check(ctx context.Context, numbers []string, country string) ([]account.Contact, error) {
	if err := r.conn.Hold.Check(time.Now()); err != nil {
		return nil, err
	}
	contacts := make([]account.Contact, len(numbers))
	var phones []string
	var places []int // of phones among the contacts
	hidden := make(map[types.JID][]*account.Contact)
	for i, number := range numbers {
		contacts[i].Input = number
		to, err := addr.ParseNational(number, country)
		switch {
		case errors.Is(err, account.ErrInvalidCountry):
			return nil, err
		case err == nil && to.Server == types.GroupServer:
			err = fmt.Errorf("%w: %.50q is a group: GET /groups/{id} reads it", account.ErrInvalidRecipient, number)
		case err == nil && to.Server == types.HiddenUserServer:
			hidden[to] = append(hidden[to], &contacts[i])
		case err == nil:
			phones, places = append(phones, to.User), append(places, i)
		}
		contacts[i].Err = err
	}
	if err := r.show(ctx, hidden); err != nil {
		return nil, r.conn.CheckError(err)
	}
	found, err := r.lookups.Check(ctx, phones)
	if err != nil {
		return nil, r.conn.CheckError(err)
	}
	for n, answer := range found {
		c := &contacts[places[n]]
		if c.Err = r.conn.LookupError(answer.Err); !answer.Exists() {
			continue
		}
		c.Exists, c.Phone, c.Business, c.Username = true, answer.Phone, answer.Business, answer.Username
		c.JID = types.NewJID(answer.Phone, types.DefaultUserServer).String()
		if answer.LID != "" {
			c.LID = types.NewJID(answer.LID, types.HiddenUserServer).String()
		}
	}
	return contacts, nil
}

// show fills in the contacts of LIDs. It shows the phone numbers where events would.
func (r *Recipients) show(ctx context.Context, hidden map[types.JID][]*account.Contact) error {
	if len(hidden) == 0 {
		return nil
	}
	client, err := r.conn.CurrentClient()
	if err != nil {
		return err
	}
	met, err := r.meet(ctx, client, slices.Collect(maps.Keys(hidden))...)
	if err != nil {
		return err
	}
	who := addr.People(ctx, client)
	for lid := range met {
		for _, c := range hidden[lid] {
			c.Exists, c.LID, c.JID, c.Phone = true, lid.String(), lid.String(), who.Other(lid).User
		}
	}
	return nil
}
