package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/address/addresstext"
	"session-manager/node/codes"
	"session-manager/node/events/chats"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) chatRoutes() []call.Action {
	return []call.Action{
		{Name: "chats", Route: "GET /chats", Scope: keys.Read, Query: "q unread needs_person calls limit cursor", Flags: call.Expensive,
			Local: h.Chats},
		{Name: "chats", Route: "GET /chats/{chat}/messages", Scope: keys.Read, Query: "calls limit cursor", Flags: call.Expensive,
			Local: h.Messages},
		{Name: "chats", Route: "GET /messages/{id}", Scope: keys.Read, Query: "chat", Flags: call.Expensive, Local: h.Message},
		{Name: "read", Route: "POST /chats/{chat}/read", Scope: keys.Send, Number: 26, Flags: call.HasBody | call.Repeatable,
			Owner: h.MarkRead},
		{Name: "typing", Route: "POST /chats/{chat}/typing", Scope: keys.Send, Number: 27, Flags: call.HasBody | call.Repeatable,
			Owner: h.ShowTyping},
	}
}

// pageEnd holds the fields that follow the items of a page of chats or messages.
type pageEnd struct {
	Next     *string `json:"next_cursor"`
	Indexing bool    `json:"indexing,omitempty"` // older messages may be missing
}

// Chats handles GET /chats.
func (h *Handler) Chats(ctx context.Context, req *call.Request) call.Response {
	store := h.Settings()
	if store == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}
	filter, err := h.chatFilter(req)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	needsPerson, err := rest.BoolArg(req, "needs_person")
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}

	filter.Within = req.Chats
	return h.readChats(ctx, req, func(r chats.Reader, limit int, indexing bool) (any, error) {
		set, err := store.Settings(ctx, req.Cliente)
		if err == nil && needsPerson {
			filter.Within, err = h.waitingChats(ctx, req)
		}
		if err != nil {
			return nil, err
		}
		if set.MarkRead { // automatic read receipts aren't recorded
			r.Log = chats.WithMessagesRead(r.Log)
		}

		list, next, err := r.Chats(ctx, req.Cliente, filter, req.Arg("cursor"), limit)
		if err == nil && set.HasBotPauses {
			err = h.addBotPauses(ctx, req.Cliente, list)
		}
		return struct {
			Chats []chats.Chat `json:"chats"`
			pageEnd
		}{list, pageEnd{rest.OrNull(next), indexing}}, err
	})
}

// maxChatQuery is the maximum length of q in GET /chats, in characters.
const maxChatQuery = 100

func (h *Handler) chatFilter(req *call.Request) (f chats.Filter, err error) {
	if f.Unread, err = rest.BoolArg(req, "unread"); err != nil {
		return f, err
	}

	q := strings.TrimSpace(req.Arg("q"))
	if utf8.RuneCountInString(q) > maxChatQuery {
		return f, rest.InvalidError("q must be at most 100 characters")
	}
	if strings.Contains(q, "@") {
		if f.Names, err = h.StoredChat(q); err == nil {
			return f, nil
		}
	}
	return chats.Filter{Query: q, Unread: f.Unread}, nil // a name may contain "@" too
}

// StoredChat is like Chat, for requests that only read. It also accepts the chats with WhatsApp's own services.
func (h *Handler) StoredChat(text string) (address.Chat, error) {
	if addresstext.IsService(text) {
		return address.Of(text), nil
	}
	return h.Chat(text)
}

// Messages handles GET /chats/{chat}/messages.
func (h *Handler) Messages(ctx context.Context, req *call.Request) call.Response {
	names, err := h.StoredChat(req.Arg("chat"))
	if err != nil {
		return req.Reject(codes.InvalidRecipient, err.Error())
	}
	return h.readChats(ctx, req, func(r chats.Reader, limit int, indexing bool) (any, error) {
		list, next, err := r.Messages(ctx, req.Cliente, names, req.Arg("cursor"), limit)
		return struct {
			Messages []json.RawMessage `json:"messages"`
			pageEnd
		}{list, pageEnd{rest.OrNull(next), indexing}}, err
	})
}

// errNoMessage is the error with which a read makes readChats respond with MESSAGE_NOT_FOUND.
var errNoMessage = codes.MessageNotFound.New("message not found")

// Message handles GET /messages/{id}.
func (h *Handler) Message(ctx context.Context, req *call.Request) call.Response {
	var names address.Chat
	if chat := req.Arg("chat"); chat != "" {
		var err error
		if names, err = h.StoredChat(chat); err != nil {
			return req.Reject(codes.InvalidRecipient, err.Error())
		}
	}
	return h.readChats(ctx, req, func(r chats.Reader, _ int, indexing bool) (any, error) {
		if names == nil && req.Chats != nil {
			allowed, err := allowedChatsOf(ctx, r.Log, req, req.Arg("id"))
			if err != nil {
				return nil, err
			}
			// Any of the key's chats will do if none has the message. Without a name, all of the account's chats would match.
			names = append(allowed, req.Chats...)[:1]
		}
		message, err := r.Message(ctx, req.Cliente, req.Arg("id"), names)
		switch {
		case err != nil, message != nil:
			return message, err
		case indexing:
			return nil, account.ErrIndexing
		}
		return nil, errNoMessage
	})
}

// AllowedChatsOf returns the addresses of those of the caller's chats that have a message with this ID. Senders choose IDs, so there may be
// several such chats.
func (h *Handler) AllowedChatsOf(ctx context.Context, req *call.Request, id string) ([]string, error) {
	log, err := h.currentChatLog(ctx, req)
	if err != nil {
		return nil, err
	}
	return allowedChatsOf(ctx, log, req, id)
}

// currentChatLog returns the log after updating the account's index.
func (h *Handler) currentChatLog(ctx context.Context, req *call.Request) (chats.Log, error) {
	log := h.ChatLog()
	if log == nil {
		return nil, rest.ErrStarting
	}
	_, err := log.CatchUp(ctx, req.Cliente)
	return log, err
}

func allowedChatsOf(ctx context.Context, log chats.Log, req *call.Request, id string) ([]string, error) {
	found, err := log.MessagesWithID(ctx, req.Cliente, id)
	if err != nil {
		return nil, err
	}
	var allowed []address.Chat
	for _, m := range found {
		if req.AllowsChat(m.Chat) {
			allowed = append(allowed, []string{m.Chat})
		}
	}
	return chats.Reader{Log: log}.AddressesOfAll(ctx, req.Cliente, allowed) // the index has the LID where the event may have the number
}

// readChats updates the account's index and responds with the body that read returns, or with 404 if the account doesn't exist. indexing
// tells read that the index still lacks older events.
func (h *Handler) readChats(
	ctx context.Context, req *call.Request, read func(r chats.Reader, limit int, indexing bool) (any, error),
) call.Response {
	log := h.ChatLog()
	if log == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}
	limit, _, err := rest.Page(req, false)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	calls, err := rest.BoolArg(req, "calls")
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	if calls {
		log = chats.WithCalls(log)
	}

	known, err := h.Exists(ctx, req.Cliente)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	if !known {
		return req.Reject(codes.SessionNotFound)
	}
	complete, err := log.CatchUp(ctx, req.Cliente)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	body, err := read(chats.Reader{Log: log}, limit, !complete)
	switch {
	case errors.Is(err, chats.ErrCursor):
		return req.Reject(codes.InvalidRequest, err.Error())
	case err != nil:
		return rest.RejectError(h.Log, req, err)
	}
	return call.JSON(http.StatusOK, body)
}
