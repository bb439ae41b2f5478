// Package stories serves the routes under /stories, which post and delete WhatsApp statuses. Both run at the account's owner.
package stories

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"net/http"
	"strconv"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// Routes returns the rows of the route table for statuses.
func Routes(base *api.Handler) []call.Action {
	h := &handler{base}
	return []call.Action{
		{Name: "story", Route: "POST /stories", Scope: keys.Control, Number: 93,
			Flags: call.Slow | call.Idempotent | call.HasBody | call.AcceptsFile | call.Replays, Owner: h.post},
		{Name: "story", Route: "DELETE /stories/{id}", Scope: keys.Control, Number: 94,
			Flags: call.Slow | call.Idempotent | call.Replays | call.Sweeping | call.Audited, Owner: h.delete},
	}
}

type handler struct{ api *api.Handler }

// postedBody is the response to POST /stories.
type postedBody struct {
	ID         string        `json:"id"`
	Timestamp  *string       `json:"timestamp"`
	Recipients int           `json:"recipients"`
	LeftOut    []leftOutBody `json:"left_out"`
}

type leftOutBody struct {
	To     string                `json:"to"`
	Phone  *string               `json:"phone"`
	LID    *string               `json:"lid"`
	Reason account.LeftOutReason `json:"reason"`
}

// post handles POST /stories.
func (h *handler) post(ctx context.Context, req *call.Request, s account.Session) call.Response {
	story, ignored, rejected := parseStory(req)
	if rejected.Status != 0 {
		return rejected
	}
	encoded, _ := json.Marshal(story) // can't fail for this type
	c := account.PostStory{Story: story, Key: req.Key, BodyHash: hashOf(req, encoded), MaxPaceWait: paceWait(req)}
	if resp, ok := api.CheckRejection(ctx, req, s, c.BodyHash); !ok {
		return resp
	}

	resp, ok := h.api.Do(ctx, req, s, &c)
	if ok {
		body := postedBody{c.Posted.ID, rest.TimeOrNull(c.Posted.Timestamp), c.Posted.Recipients, []leftOutBody{}}
		for _, p := range c.Posted.LeftOut {
			body.LeftOut = append(body.LeftOut, leftOutBody{p.To, rest.OrNull(p.Phone), rest.OrNull(p.LID), p.Reason})
		}
		resp = call.JSON(http.StatusCreated, body)
		resp.Replayed = c.Posted.Replayed
		resp.Ignore(ignored)
	}
	return api.WithReport(req, resp)
}

// delete handles DELETE /stories/{id}.
func (h *handler) delete(ctx context.Context, req *call.Request, s account.Session) call.Response {
	id := req.Arg("id")
	if !account.IsMessageID(id) {
		return req.Reject(codes.InvalidRequest, "The path must end with the id from POST /stories")
	}
	c := account.DeleteStory{ID: id, Key: req.Key, BodyHash: hashOf(req, []byte(id)), MaxPaceWait: paceWait(req)}
	if resp, ok := api.CheckRejection(ctx, req, s, c.BodyHash); !ok {
		return resp
	}

	resp, ok := h.api.Do(ctx, req, s, &c)
	if ok {
		resp = call.NoContent
		resp.Replayed = c.Replayed
	}
	return api.WithReport(req, resp)
}

// hashOf returns the hash that compares requests with the same idempotency key. The hashes are stored, so they must not change between
// releases.
func hashOf(req *call.Request, content []byte) [sha256.Size]byte {
	return sha256.Sum256(append([]byte(req.Action.Route+"\n"), content...))
}

// paceWait returns how long the header Prefer lets a request wait for the account's pace.
func paceWait(req *call.Request) time.Duration {
	seconds, _ := strconv.Atoi(req.Arg(call.Wait)) // already validated
	return time.Duration(seconds) * time.Second
}
