package api

import (
	"bytes"
	"context"

	"session-manager/node/account"
	"session-manager/router/call"
)

// maxRead limits the message IDs in one request.
const maxRead = 256

// MarkRead handles POST /chats/{chat}/read.
func (h *Handler) MarkRead(ctx context.Context, req *call.Request, s account.Session) call.Response {
	mark, r := parseMarkRead(req)
	return h.runIfValid(ctx, req, s, &r, &mark)
}

func parseMarkRead(req *call.Request) (mark account.MarkRead, r Fields) {
	mark.Chat = req.Arg("chat")
	if len(bytes.TrimSpace(req.Body)) == 0 {
		return mark, r
	}
	r = ReadFields(req, "message_ids", "sender")
	mark.Sender, mark.IDs = r.Text("sender"), r.Texts("message_ids", maxRead)
	for _, id := range mark.IDs {
		if !account.IsMessageID(id) {
			r.Fail("message_ids must be a list of message IDs")
		}
	}
	switch {
	case len(mark.IDs) > 0:
	case r.Raw["message_ids"] != nil: // a caller that passes an empty page doesn't mean the whole chat
		r.Fail("message_ids must not be empty; omit it to mark the whole chat as read")
	case mark.Sender != "":
		r.Fail("sender requires message_ids")
	}
	return mark, r
}
