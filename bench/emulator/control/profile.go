package control

import (
	"context"
	"net/http"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
)

// routeProfiles registers the routes for profiles and address books.
func (e API) routeProfiles(mux *http.ServeMux) {
	mux.HandleFunc("POST /phones/{number}/profile", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in server.Profile
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Server.SetProfile(r.PathValue("number"), in)
	}))
	mux.HandleFunc("POST /phones/{number}/contacts", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct{ Contacts []phone.AddressBookEntry }
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.SaveContacts(r.PathValue("number"), in.Contacts)
	}))
}

// SetProfile replaces a phone's profile.
func (c *Client) SetProfile(ctx context.Context, number string, p server.Profile) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "profile"), p, nil)
}

// SaveContacts saves contacts in a phone's address book. An entry without a name deletes the contact.
func (c *Client) SaveContacts(ctx context.Context, number string, contacts ...phone.AddressBookEntry) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "contacts"), map[string]any{"contacts": contacts}, nil)
}
