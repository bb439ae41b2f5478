package groups

import (
	"context"
	"net/http"
	"slices"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
)

// CreateGroup handles POST /groups.
func (h *handler) CreateGroup(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := api.ReadFields(req, slices.Concat(groupFields, []string{"participants", "invite", "is_community", "community"})...)
	create := account.CreateGroup{Key: req.Key, GroupSettings: groupSettings(&r), Invite: r.Bool("invite")}
	create.IsCommunity, create.Community = communityFields(&r)
	isPlain := !create.IsCommunity && create.Community == ""
	if isPlain || r.Raw["participants"] != nil {
		create.People = people(&r)
	}
	if create.Subject == nil {
		r.Fail("subject is required")
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	hashed := []any{"create", create.GroupSettings, create.People, create.Invite}
	if !isPlain { // the hashes that older releases have stored must still match
		hashed = append(hashed, create.IsCommunity, create.Community)
	}
	create.BodyHash = hashOfRequest(hashed)
	create.APIKey = req.KeyReference()
	create.SentBy = req.KeyName()
	resp, ok := h.api.Do(ctx, req, s, &create)
	if ok {
		resp = call.JSON(http.StatusCreated, struct {
			groupBody
			Results []resultBody `json:"results"`
		}{groupBodyOf(create.Group), resultsOf(create.Results)})
		resp.Replayed = create.Replayed
	}
	return api.WithReport(req, resp)
}

// ChangeGroup handles PATCH /groups/{id}.
func (h *handler) ChangeGroup(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := api.ReadFields(req, groupFields...)
	change := account.ChangeGroup{ID: req.Arg("id"), GroupSettings: groupSettings(&r)}
	if change.GroupSettings == (account.GroupSettings{}) {
		r.Fail("The body must contain at least one field to change")
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	if resp, ok := h.api.Do(ctx, req, s, &change); !ok {
		return api.WithApplied(resp, change.Applied)
	}
	return call.JSON(http.StatusOK, groupBodyOf(change.Group))
}

// ChangeMembers handles POST /groups/{id}/participants.
func (h *handler) ChangeMembers(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := api.ReadFields(req, "action", "participants", "invite")
	change := account.ChangeMembers{ID: req.Arg("id"), Action: r.Text("action"), People: people(&r), Invite: r.Bool("invite"), Key: req.Key}
	if !slices.Contains([]string{"add", "remove", "promote", "demote"}, change.Action) {
		r.Fail("action must be add, remove, promote or demote")
	}
	if change.Invite && change.Action != "add" {
		r.Fail("invite requires the action add")
	}
	change.BodyHash = hashOfRequest([]any{change.Action, change.ID, change.People, change.Invite})
	change.APIKey = req.KeyReference()
	change.SentBy = req.KeyName()
	resp := h.results(ctx, req, s, &r, &change, &change.Results)
	resp.Replayed = change.Replayed
	return api.WithReport(req, resp)
}

// DecideRequests handles POST /groups/{id}/requests.
func (h *handler) DecideRequests(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := api.ReadFields(req, "action", "participants")
	action := r.Text("action")
	if action != "approve" && action != "reject" {
		r.Fail("action must be approve or reject")
	}
	decide := account.DecideRequests{ID: req.Arg("id"), People: people(&r), Approve: action == "approve"}
	return h.results(ctx, req, s, &r, &decide, &decide.Results)
}

// results runs a command and responds with its result for each participant.
func (h *handler) results(
	ctx context.Context, req *call.Request, s account.Session, r *api.Fields, c account.Command, results *[]account.MemberResult,
) call.Response {
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	if resp, ok := h.api.Do(ctx, req, s, c); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, struct {
		Results []resultBody `json:"results"`
	}{resultsOf(*results)})
}

// RevokeGroupLink handles DELETE /groups/{id}/invite.
func (h *handler) RevokeGroupLink(ctx context.Context, req *call.Request, s account.Session) call.Response {
	renew := account.RenewLink{ID: req.Arg("id")}
	if resp, ok := h.api.Do(ctx, req, s, &renew); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, linkBody{renew.Code, inviteURL + renew.Code})
}

// JoinGroup handles POST /groups/join.
func (h *handler) JoinGroup(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := api.ReadFields(req, "code")
	join := account.JoinGroup{Code: inviteCode(r.Text("code"))}
	if join.Code == "" {
		r.Fail("code must be an invite link (https://chat.whatsapp.com/CODE) or its code")
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	if resp, ok := h.api.Do(ctx, req, s, &join); !ok {
		return resp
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
func (h *handler) LeaveGroup(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, req, s, &account.LeaveGroup{ID: req.Arg("id")})
}
