package control

import (
	"context"
	"net/http"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
)

// routeAppState registers the routes for app state.
func (e API) routeAppState(mux *http.ServeMux) {
	mux.HandleFunc("GET /phones/{number}/app-state", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		return e.Phones.AppState(r.PathValue("number"))
	}))
	mux.HandleFunc("POST /phones/{number}/app-state", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in phone.AppStateChange
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.ChangeAppState(r.PathValue("number"), in)
	}))
	mux.HandleFunc("POST /phones/{number}/app-state/faults", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in server.AppStateFaults
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.SetAppStateFaults(r.PathValue("number"), in)
	}))
}

// AppState returns what a phone shows of its app state.
func (c *Client) AppState(ctx context.Context, number string) (view phone.AppStateView, err error) {
	err = c.call(ctx, http.MethodGet, phonePath(number, "app-state"), nil, &view)
	return view, err
}

// ChangeAppState applies a user's change on a phone.
func (c *Client) ChangeAppState(ctx context.Context, number string, change phone.AppStateChange) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "app-state"), change, nil)
}

// SetAppStateFaults replaces the app state faults of a phone's account.
func (c *Client) SetAppStateFaults(ctx context.Context, number string, faults server.AppStateFaults) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "app-state/faults"), faults, nil)
}
