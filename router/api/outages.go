package api

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// maxStatusEvents limits how far back outages are listed. Most outages have two events.
const maxStatusEvents = 100

// outageBody is a time in which an account that had been READY wasn't.
type outageBody struct {
	From    *string       `json:"from"`
	To      *string       `json:"to"`
	State   account.State `json:"state"`
	Message *string       `json:"message"`
}

// listOutages handles GET /session/outages.
func (h *Handler) listOutages(ctx context.Context, req *call.Request) call.Response {
	all := h.Sessions()
	if all == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}

	events, err := all.StatusEvents(ctx, req.Cliente, maxStatusEvents)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	return call.JSON(http.StatusOK, map[string][]outageBody{"outages": outagesOf(events)})
}

// outagesOf derives outages from session.status events. Both have the latest first.
func outagesOf(events []account.Event) []outageBody {
	outages := []outageBody{}
	var open *outageBody
	for _, e := range slices.Backward(events) {
		var status struct {
			State        account.State `json:"state"`
			Previous     account.State `json:"previous"`
			Message      *string       `json:"message"`
			OfflineSince time.Time     `json:"offline_since"`
		}
		if json.Unmarshal(e.Payload, &status) != nil {
			continue
		}

		switch {
		case open != nil && status.State == account.Ready:
			open.To = rest.TimeOrNull(e.At)
			open = nil
		case open != nil && open.State.IsTransitional(): // a failed reconnection reveals the cause, such as a ban
			open.State = status.State
			open.Message = status.Message
		case open == nil && status.State != account.Ready && (status.Previous == account.Ready || !status.OfflineSince.IsZero()):
			from := rest.TimeOrNull(cmp.Or(status.OfflineSince, e.At))
			outages = append(outages, outageBody{From: from, State: status.State, Message: status.Message})
			open = &outages[len(outages)-1]
		}
	}

	slices.Reverse(outages)
	return outages
}
