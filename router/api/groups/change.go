package groups

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
)

// CreateGroup handles POST /groups.
func (h *handler) CreateGroup(ctx context.Context, q *call.Request, s account.Session) call.Response {
	r := api.ReadFields(q, slices.Concat(groupFields, []string{"participants", "invite"})...)
	create := account.CreateGroup{Key: q.Key, GroupSettings: groupSettings(&r), People: people(&r), Invite: r.Bool("invite")}
	if create.Subject == nil {
		r.Fail("subject is missing")
	}
	if r.Problem != "" {
		return q.Reject(codes.InvalidRequest, r.Problem)
	}
	create.BodyHash = hashOfRequest([]any{"create", create.GroupSettings, create.People, create.Invite})
	a, ok := h.api.Do(ctx, q, s, &create)
	if ok {
		a = call.JSON(http.StatusCreated, struct {
			groupBody
			Results []resultBody `json:"results"`
		}{groupBodyOf(create.Group), resultsOf(create.Results)})
		a.Replayed = create.Replayed
	}
	return api.WithReport(q, a)
}

// ChangeGroup handles PATCH /groups/{id}.
func (h *handler) ChangeGroup(ctx context.Context, q *call.Request, s account.Session) call.Response {
	r := api.ReadFields(q, groupFields...)
	change := account.ChangeGroup{ID: q.Arg("id"), GroupSettings: groupSettings(&r)}
	if change.GroupSettings == (account.GroupSettings{}) {
		r.Fail("Body has nothing to change")
	}
	if r.Problem != "" {
		return q.Reject(codes.InvalidRequest, r.Problem)
	}
	if a, ok := h.api.Do(ctx, q, s, &change); !ok {
		return withApplied(a, change.Applied)
	}
	return call.JSON(http.StatusOK, groupBodyOf(change.Group))
}

// withApplied adds to an error response the fields that were changed before the error.
func withApplied(a call.Response, applied []string) call.Response {
	if len(applied) == 0 || a.NotStarted != "" {
		return a
	}
	list, _ := json.Marshal(applied) // strings can always be marshaled
	a.Body = slices.Concat(a.Body[:len(a.Body)-1], []byte(`,"applied":`), list, []byte("}"))
	return a
}

// ChangeMembers handles POST /groups/{id}/participants.
func (h *handler) ChangeMembers(ctx context.Context, q *call.Request, s account.Session) call.Response {
	r := api.ReadFields(q, "action", "participants", "invite")
	change := account.ChangeMembers{ID: q.Arg("id"), Action: r.Text("action"), People: people(&r), Invite: r.Bool("invite"), Key: q.Key}
	if !slices.Contains([]string{"add", "remove", "promote", "demote"}, change.Action) {
		r.Fail("action must be add, remove, promote or demote")
	}
	if change.Invite && change.Action != "add" {
		r.Fail("invite goes with the action add")
	}
	change.BodyHash = hashOfRequest([]any{change.Action, change.ID, change.People, change.Invite})
	a := h.results(ctx, q, s, &r, &change, &change.Results)
	a.Replayed = change.Replayed
	return api.WithReport(q, a)
}

// DecideRequests handles POST /groups/{id}/requests.
func (h *handler) DecideRequests(ctx context.Context, q *call.Request, s account.Session) call.Response {
	r := api.ReadFields(q, "action", "participants")
	action := r.Text("action")
	if action != "approve" && action != "reject" {
		r.Fail("action must be approve or reject")
	}
	decide := account.DecideRequests{ID: q.Arg("id"), People: people(&r), Approve: action == "approve"}
	return h.results(ctx, q, s, &r, &decide, &decide.Results)
}

// results runs a command and responds with its result for each participant.
func (h *handler) results(
	ctx context.Context, q *call.Request, s account.Session, r *api.Fields, c account.Command, results *[]account.MemberResult,
) call.Response {
	if r.Problem != "" {
		return q.Reject(codes.InvalidRequest, r.Problem)
	}
	if a, ok := h.api.Do(ctx, q, s, c); !ok {
		return a
	}
	return call.JSON(http.StatusOK, struct {
		Results []resultBody `json:"results"`
	}{resultsOf(*results)})
}

// RevokeGroupLink handles DELETE /groups/{id}/invite.
func (h *handler) RevokeGroupLink(ctx context.Context, q *call.Request, s account.Session) call.Response {
	renew := account.RenewLink{ID: q.Arg("id")}
	if a, ok := h.api.Do(ctx, q, s, &renew); !ok {
		return a
	}
	return call.JSON(http.StatusOK, linkBody{renew.Code, inviteURL + renew.Code})
}

// JoinGroup handles POST /groups/join.
func (h *handler) JoinGroup(ctx context.Context, q *call.Request, s account.Session) call.Response {
	r := api.ReadFields(q, "code")
	join := account.JoinGroup{Code: inviteCode(r.Text("code"))}
	if join.Code == "" {
		r.Fail("code must be a link https://chat.whatsapp.com/CODE, or its code")
	}
	if r.Problem != "" {
		return q.Reject(codes.InvalidRequest, r.Problem)
	}
	if a, ok := h.api.Do(ctx, q, s, &join); !ok {
		return a
	}
	state := "joined"
	if join.Waiting {
		state = "requested"
	}
	return call.JSON(http.StatusOK, struct {
		ID    string `json:"id"`
		State string `json:"state"`
	}{join.ID, state})
}

// LeaveGroup handles POST /groups/{id}/leave.
func (h *handler) LeaveGroup(ctx context.Context, q *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, q, s, &account.LeaveGroup{ID: q.Arg("id")})
}
