package outbox

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/batches"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// isErrorCode matches all error codes, also those of other releases.
var isErrorCode = regexp.MustCompile(`^[A-Z_]{0,64}$`)

// parseFilter returns the items that a request's query parameters select.
func (h *handler) parseFilter(ctx context.Context, req *call.Request, stores Stores) (f batches.Filter, err error) {
	f.Tag = req.Arg("tag")
	f.Result = batches.Result(strings.ToLower(req.Arg("result")))
	f.ErrorCode = strings.ToUpper(req.Arg("error"))
	switch {
	case !isTag(f.Tag):
		return f, rest.InvalidError(invalidTag)
	case f.Result != "" && !slices.Contains(batches.Results, f.Result) && !slices.Contains(batches.Uncounted, f.Result):
		return f, rest.InvalidError("result must be delivered, read, answered, opted_out, undelivered, unread, unanswered, replaced or current")
	case !isErrorCode.MatchString(f.ErrorCode):
		return f, rest.InvalidError("error must be an error code, such as NOT_ON_WHATSAPP")
	}

	if f.States, err = parseStates(req); err != nil {
		return f, err
	}
	if f.Since, err = rest.TimeArg(req, "since"); err != nil {
		return f, err
	}
	if req.HasArg("to") { // ignoring an empty one would select everyone's items
		f.Chats, err = h.chatsOf(ctx, req, stores, req.Arg("to"))
	}
	return f, err
}

// parseStates parses the query parameter state.
func parseStates(req *call.Request) (states []account.OutboxState, err error) {
	for _, name := range rest.ListArg(req, "state") {
		state := account.OutboxState(strings.Replace(strings.ToLower(name), "cancelled", "canceled", 1))
		if !slices.Contains(account.OutboxStates, state) {
			return nil, rest.InvalidError("state must be queued, sending, sent, failed, expired or canceled")
		}
		states = append(states, state)
	}
	return states, nil
}

// chatsOf returns the chats under which a recipient's items may be stored. An item keeps its chat when the account learns another address.
func (h *handler) chatsOf(ctx context.Context, req *call.Request, stores Stores, to string) ([]string, error) {
	jids, err := h.api.Chat(to)
	if err != nil || jids.IsGroup() {
		return jids, err
	}
	return stores.allAddresses(ctx, req.Cliente, jids)
}
