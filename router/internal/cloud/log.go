package cloud

import (
	"context"
	"errors"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/node/message"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

// Log looks up messages in an account's event log. Cloud API requests identify a message by its ID alone.
type Log interface {
	// Message returns the message with the given ID and sender JID. If sender is "", it prefers the account's own
	// message, and otherwise returns the oldest match.
	Message(ctx context.Context, c ownership.Cliente, id, sender string) (e account.Event, ok bool, err error)
	// EarlierMessages returns up to limit messages that precede the one with a sequence number in its chat, newest first.
	EarlierMessages(ctx context.Context, c ownership.Cliente, sequence int64, limit int) ([]account.Event, error)
}

// find returns a message by its ID.
func (h *Handler) find(ctx context.Context, c ownership.Cliente, id string) (e account.Event, ok bool, err error) {
	log := h.cfg.Log()
	if log == nil {
		return e, false, errStarting
	}
	if !account.IsMessageID(id) {
		return e, false, nil
	}
	return log.Message(ctx, c, id, "")
}

// rejectLookup returns the response to an error of the log.
func rejectLookup(req *call.Request, err error) call.Response {
	if errors.Is(err, account.ErrIndexing) {
		return req.Reject(codes.Indexing)
	}
	return req.Reject(codes.StoreUnavailable)
}

// Marking a message as read also marks earlier messages from the same sender in the chat, within these limits.
const (
	markScanLimit = 100 // earlier messages of the chat
	maxMarked     = 32  // messages
)

// markRead marks a message and its sender's earlier ones as read, and optionally shows a typing indicator.
func (h *Handler) markRead(ctx context.Context, req *call.Request, in object) call.Response {
	id := cloudapi.ParseMessageID(in.require("message_id"))
	typing := in.object("typing_indicator").text("type")
	if in.failed() {
		return reject(req, in.err.metaError, in.err.details)
	}
	e, ok, err := h.find(ctx, req.Cliente, id)
	if m := message.Parse(e); err == nil && ok && !m.FromMe {
		ids := []string{m.ID}
		var before []account.Event
		before, err = h.cfg.Log().EarlierMessages(ctx, req.Cliente, e.Sequence, markScanLimit)
		for _, b := range message.ParseAll(before) {
			if b.Entry.Name == account.EventMessage && b.SameAuthor(&m.Message) && b.Addresses().Is(m.Addresses()) && len(ids) < maxMarked {
				ids = append(ids, b.ID)
			}
		}
		if err == nil {
			return h.mark(req, m, ids, typing != "")
		}
	}
	if err != nil {
		return rejectLookup(req, err)
	}
	return reject(req, metaInvalidParam, "No received message with this message_id is in the event log; it may have expired")
}

func (h *Handler) mark(req *call.Request, m *message.Stored, ids []string, typing bool) call.Response {
	chat := call.Arg{Name: "chat", Value: m.Chat}
	resp := h.native(req, "POST /chats/{chat}/read", map[string]any{"message_ids": ids, "sender": m.From}, chat)
	if resp.Status == 204 && typing { // phones hide the indicator automatically
		resp = h.native(req, "POST /chats/{chat}/typing", map[string]any{"state": account.TypingText}, chat)
	}
	if resp.Status != 204 {
		return resp
	}
	return success()
}
