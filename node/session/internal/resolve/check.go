package resolve

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lookup"
)

// Check resolves numbers as background lookups, which are paced and limited per day, and returns the results in the
// same order. country applies to numbers without a country code, and may be empty.
func (r *Recipients) Check(ctx context.Context, numbers []string, country string) ([]account.Contact, error) {
	if err := r.conn.Hold.Check(time.Now()); err != nil {
		return nil, err
	}
	contacts := make([]account.Contact, len(numbers))
	var phones []string
	var indexes []int // index in contacts of each entry of phones
	byLID := make(map[types.JID][]*account.Contact)
	for i, number := range numbers {
		contacts[i].Input = number
		to, err := addr.ParseNational(number, country)
		switch {
		case errors.Is(err, account.ErrInvalidCountry):
			return nil, err
		case err == nil && to.Server == types.GroupServer:
			err = fmt.Errorf("%w: %.50q is a group; use GET /groups/{id}", account.ErrInvalidRecipient, number)
		case err == nil && to.Server == types.HiddenUserServer:
			byLID[to] = append(byLID[to], &contacts[i])
		case err == nil:
			phones, indexes = append(phones, to.User), append(indexes, i)
		}
		contacts[i].Err = err
	}
	if err := r.fillLIDContacts(ctx, byLID); err != nil {
		return nil, r.conn.CheckError(err)
	}
	found, err := r.lookups.Check(ctx, phones)
	if err != nil {
		return nil, r.conn.CheckError(err)
	}
	for n, result := range found {
		c := &contacts[indexes[n]]
		if c.Err = r.conn.LookupError(result.Err); !result.Exists() {
			continue
		}
		c.Exists, c.Phone, c.Business, c.Username = true, result.Phone, result.Business, result.Username
		c.JID = types.NewJID(result.Phone, types.DefaultUserServer).String()
		if result.LID != "" {
			c.LID = types.NewJID(result.LID, types.HiddenUserServer).String()
		}
	}
	return contacts, nil
}

// fillLIDContacts fills in the contacts that were given as LIDs. It reveals a phone number only where events would.
func (r *Recipients) fillLIDContacts(ctx context.Context, byLID map[types.JID][]*account.Contact) error {
	if len(byLID) == 0 {
		return nil
	}
	client, err := r.conn.CurrentClient()
	if err != nil {
		return err
	}
	exists, err := r.existingLIDs(ctx, client, slices.Collect(maps.Keys(byLID))...)
	if err != nil || len(exists) == 0 {
		return err
	}

	var names map[string]lookup.Registration
	err = r.lookups.WithBackoff(func() (err error) {
		names, err = r.queryNames(ctx, client, slices.Collect(maps.Keys(exists)))
		lookupSource{r}.reportThrottling(nil, err)
		return err
	})
	if err != nil {
		return err
	}

	people := addr.People(ctx, client)
	for lid := range exists {
		for _, c := range byLID[lid] {
			c.Exists, c.LID, c.JID, c.Phone = true, lid.String(), lid.String(), people.Other(lid).User
			c.Username = names[lid.User].Username
			c.Business = names[lid.User].Business
		}
	}
	return nil
}

// queryNames asks WhatsApp for the usernames and business names of LIDs.
func (r *Recipients) queryNames(ctx context.Context, client *whatsmeow.Client, lids []types.JID) (map[string]lookup.Registration, error) {
	resp, err := r.conn.Query(ctx, conn.IQ{Namespace: "usync", Type: "get", Content: lookup.NamesQuery(conn.NewRequestID(client), lids)})
	if err != nil {
		return nil, translateRateLimit(err)
	}
	return lookup.ReadNames(resp)
}
