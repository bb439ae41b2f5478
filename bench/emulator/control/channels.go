package control

import (
	"context"
	"net/http"
	"net/url"

	"session-manager/bench/emulator/server"
)

// routeChannels registers the routes for channels.
func (e API) routeChannels(mux *http.ServeMux) {
	mux.HandleFunc("POST /channels", jsonHandler(http.StatusCreated, func(r *http.Request) (any, error) {
		var in server.NewChannel
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return e.Server.AddChannel(in)
	}))
	mux.HandleFunc("GET /channels/{jid}", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		return e.Server.Channel(r.PathValue("jid"))
	}))
	mux.HandleFunc("POST /channels/{jid}/posts", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in server.NewPost
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return e.Server.PostToChannel(r.PathValue("jid"), in)
	}))
}

// AddChannel creates a channel.
func (c *Client) AddChannel(ctx context.Context, in server.NewChannel) (out server.ChannelInfo, err error) {
	err = c.call(ctx, http.MethodPost, "/channels", in, &out)
	return out, err
}

// Channel returns a channel with its posts.
func (c *Client) Channel(ctx context.Context, jid string) (out server.ChannelInfo, err error) {
	err = c.call(ctx, http.MethodGet, "/channels/"+url.PathEscape(jid), nil, &out)
	return out, err
}

// PostToChannel adds, edits or deletes a post as the channel's owner.
func (c *Client) PostToChannel(ctx context.Context, jid string, in server.NewPost) (out server.ChannelPost, err error) {
	err = c.call(ctx, http.MethodPost, "/channels/"+url.PathEscape(jid)+"/posts", in, &out)
	return out, err
}
