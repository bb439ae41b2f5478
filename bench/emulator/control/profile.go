package control

import (
	"context"
	"net/http"
	"net/url"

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
	mux.HandleFunc("PATCH /phones/{number}/profile", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in server.ProfileChange
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Server.ChangeProfile(r.PathValue("number"), in)
	}))
	mux.HandleFunc("GET /phones/{number}/profile", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		return e.Server.ViewProfile(r.PathValue("number"), r.URL.Query().Get("viewer"))
	}))
	mux.HandleFunc("GET /phones/{number}/timer", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		seconds, err := e.Phones.ChatTimer(r.PathValue("number"), r.URL.Query().Get("chat"))
		return map[string]int{"seconds": seconds}, err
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

// ChangeProfile changes a profile or its privacy settings on the phone.
func (c *Client) ChangeProfile(ctx context.Context, number string, change server.ProfileChange) error {
	return c.call(ctx, http.MethodPatch, phonePath(number, "profile"), change, nil)
}

// ViewProfile returns a phone's profile as the phone of viewer shows it. An empty viewer means the owner.
func (c *Client) ViewProfile(ctx context.Context, number, viewer string) (view server.ProfileView, err error) {
	err = c.call(ctx, http.MethodGet, phonePath(number, "profile")+"?viewer="+url.QueryEscape(viewer), nil, &view)
	return view, err
}

// ChatTimer returns the disappearing timer that a phone shows for a chat, in seconds.
func (c *Client) ChatTimer(ctx context.Context, number, chat string) (int, error) {
	var out struct{ Seconds int }
	err := c.call(ctx, http.MethodGet, phonePath(number, "timer")+"?chat="+url.QueryEscape(chat), nil, &out)
	return out.Seconds, err
}

// SaveContacts saves contacts in a phone's address book. An entry without a name deletes the contact.
func (c *Client) SaveContacts(ctx context.Context, number string, contacts ...phone.AddressBookEntry) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "contacts"), map[string]any{"contacts": contacts}, nil)
}
