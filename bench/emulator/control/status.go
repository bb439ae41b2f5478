package control

import (
	"context"
	"net/http"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
)

// statusID is the body that identifies a status.
type statusID struct {
	ID string `json:"id"`
}

// routeStatuses registers the routes for statuses.
func (e API) routeStatuses(mux *http.ServeMux) {
	mux.HandleFunc("GET /phones/{number}/statuses", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		return e.Phones.Statuses(r.PathValue("number"))
	}))
	mux.HandleFunc("POST /phones/{number}/statuses", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in phone.StatusRequest
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		id, err := e.Phones.PostStatus(r.PathValue("number"), in)
		return statusID{id}, err
	}))
	mux.HandleFunc("POST /phones/{number}/view", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in statusID
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.ViewStatus(r.PathValue("number"), in.ID)
	}))
	mux.HandleFunc("POST /phones/{number}/audience", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in server.StatusSettings
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Server.SetStatusSettings(r.PathValue("number"), in)
	}))
}

// Statuses returns the statuses that a phone has received.
func (c *Client) Statuses(ctx context.Context, number string) (statuses []phone.Status, err error) {
	err = c.call(ctx, http.MethodGet, phonePath(number, "statuses"), nil, &statuses)
	return statuses, err
}

// PostStatus posts a text status from a phone and returns its ID.
func (c *Client) PostStatus(ctx context.Context, number string, r phone.StatusRequest) (string, error) {
	var out statusID
	err := c.call(ctx, http.MethodPost, phonePath(number, "statuses"), r, &out)
	return out.ID, err
}

// ViewStatus opens a status on a phone.
func (c *Client) ViewStatus(ctx context.Context, number, id string) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "view"), statusID{id}, nil)
}

// SetStatusSettings replaces an account's settings for statuses.
func (c *Client) SetStatusSettings(ctx context.Context, number string, settings server.StatusSettings) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "audience"), settings, nil)
}
