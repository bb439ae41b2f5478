package control

import (
	"context"
	"fmt"
	"net/http"

	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
)

// oldMessageIDs is the response to POST /phones/{number}/history.
type oldMessageIDs struct {
	IDs []string `json:"ids"`
}

// historyChunk is the body of POST /phones/{number}/chunks.
type historyChunk struct {
	Data []byte `json:"data"` // an encoded waHistorySync.HistorySync
}

// routeHistory registers the routes for the old messages that linked devices get from their phone.
func (e API) routeHistory(mux *http.ServeMux) {
	mux.HandleFunc("POST /phones/{number}/history", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in phone.OldChat
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		ids, err := e.Phones.AddOldMessages(r.PathValue("number"), in)
		return oldMessageIDs{ids}, err
	}))
	mux.HandleFunc("POST /phones/{number}/chunks", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in historyChunk
		if err := decode(r, &in); err != nil {
			return nil, err
		}

		var chunk waHistorySync.HistorySync
		if err := proto.Unmarshal(in.Data, &chunk); err != nil {
			return nil, fmt.Errorf("%w: data: %w", server.ErrBadInput, err)
		}
		return struct{}{}, e.Phones.ShareHistory(r.PathValue("number"), &chunk)
	}))
	mux.HandleFunc("POST /phones/{number}/sync", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in phone.HistoryPolicy
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.SetHistoryPolicy(r.PathValue("number"), in)
	}))
	mux.HandleFunc("POST /phones/{number}/requests", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in phone.RequestPolicy
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.SetRequestPolicy(r.PathValue("number"), in)
	}))
	mux.HandleFunc("GET /phones/{number}/requests", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		return e.Phones.Requests(r.PathValue("number"))
	}))
}

// AddOldMessages gives a phone messages that its linked devices get only on request, and returns their IDs.
func (c *Client) AddOldMessages(ctx context.Context, number string, old phone.OldChat) ([]string, error) {
	var out oldMessageIDs
	err := c.call(ctx, http.MethodPost, phonePath(number, "history"), old, &out)
	return out.IDs, err
}

// ShareHistory sends an additional history chunk to a phone's linked devices.
func (c *Client) ShareHistory(ctx context.Context, number string, chunk *waHistorySync.HistorySync) error {
	data, err := proto.Marshal(chunk)
	if err != nil {
		return err
	}
	return c.call(ctx, http.MethodPost, phonePath(number, "chunks"), historyChunk{data}, nil)
}

// SetHistoryPolicy sets how a phone sends its history to a new device.
func (c *Client) SetHistoryPolicy(ctx context.Context, number string, policy phone.HistoryPolicy) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "sync"), policy, nil)
}

// SetRequestPolicy sets how a phone treats its linked devices' requests for messages.
func (c *Client) SetRequestPolicy(ctx context.Context, number string, policy phone.RequestPolicy) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "requests"), policy, nil)
}

// Requests returns the requests for messages that a phone has handled.
func (c *Client) Requests(ctx context.Context, number string) (out []phone.Request, err error) {
	err = c.call(ctx, http.MethodGet, phonePath(number, "requests"), nil, &out)
	return out, err
}
