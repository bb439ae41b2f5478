package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/events/chats"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) chatRoutes() []call.Action {
	return []call.Action{
		{Name: "chats", Route: "GET /chats", Scope: keys.Read, Query: "limit cursor", Flags: call.Expensive, Local: h.Chats},
		{Name: "chats", Route: "GET /chats/{chat}/messages", Scope: keys.Read, Query: "limit cursor", Flags: call.Expensive, Local: h.Messages},
		{Name: "read", Route: "POST /chats/{chat}/read", Scope: keys.Send, Number: 26, Flags: call.HasBody, Needs: markReadNeeds,
			Owner: h.MarkRead},
		{Name: "typing", Route: "POST /chats/{chat}/typing", Scope: keys.Send, Number: 27, Flags: call.HasBody, Owner: h.ShowTyping},
	}
}

// Chats handles GET /chats, which lists the chats found in the account's event log.
func (h *Handler) Chats(ctx context.Context, req *call.Request) call.Response {
	store := h.Settings()
	if store == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}
	return h.readChats(ctx, req, func(r chats.Reader, limit int) (any, error) {
		list, next, err := r.Chats(ctx, req.Cliente, req.Arg("cursor"), limit)
		if err != nil {
			return nil, err
		}
		set, err := store.Settings(ctx, req.Cliente)
		for i := range list {
			if set.MarkRead { // automatic read receipts leave no event
				list[i].Unread = 0
			}
		}
		return struct {
			Chats []chats.Chat `json:"chats"`
			Next  *string      `json:"next_cursor"`
		}{list, rest.OrNull(next)}, err
	})
}

// Messages handles GET /chats/{chat}/messages.
func (h *Handler) Messages(ctx context.Context, req *call.Request) call.Response {
	names, err := h.Chat(req.Arg("chat"))
	if err != nil {
		return req.Reject(codes.InvalidRecipient, err.Error())
	}
	return h.readChats(ctx, req, func(r chats.Reader, limit int) (any, error) {
		list, next, err := r.Messages(ctx, req.Cliente, names, req.Arg("cursor"), limit)
		return struct {
			Messages []json.RawMessage `json:"messages"`
			Next     *string           `json:"next_cursor"`
		}{list, rest.OrNull(next)}, err
	})
}

// readChats responds with the page that read returns, or with 404 if the account doesn't exist.
func (h *Handler) readChats(ctx context.Context, req *call.Request, read func(r chats.Reader, limit int) (any, error)) call.Response {
	log := h.ChatLog()
	if log == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}
	limit, _, err := rest.Page(req, false)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	known, err := h.Exists(ctx, req.Cliente)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	if !known {
		return req.Reject(codes.SessionNotFound)
	}
	body, err := read(chats.Reader{Log: log}, limit)
	if errors.Is(err, chats.ErrCursor) {
		err = rest.InvalidError("cursor must be the next_cursor of a previous response")
	}
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	return call.JSON(http.StatusOK, body)
}

// ShowTyping handles POST /chats/{chat}/typing.
func (h *Handler) ShowTyping(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "state")
	show := account.ShowTyping{Chat: req.Arg("chat"), State: account.Typing(r.Text("state"))}
	switch show.State {
	case account.TypingText, account.TypingRecording, account.TypingPaused:
	default:
		r.Fail("state must be typing, recording or paused")
	}
	return h.runIfValid(ctx, req, s, &r, &show)
}

// IsGroupJID reports whether text is a group's JID.
func IsGroupJID(text string) bool { return strings.HasSuffix(text, "@g.us") }
