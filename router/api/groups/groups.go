// Package groups serves the routes under /groups. All of them run at the account's owner.
package groups

import (
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// Routes returns the rows of the route table for groups. Their order matters where two patterns match the same path.
func Routes(base *api.Handler) []call.Action {
	h := &handler{base}
	return []call.Action{
		{Name: "groups", Route: "GET /groups", Scope: keys.Read, Number: 29, Flags: call.Slow, Query: "limit cursor exclude refresh",
			Owner: h.Groups},
		{Name: "group", Route: "GET /groups/{id}", Scope: keys.Read, Number: 30, Flags: call.Slow, Owner: h.Group},
		{Name: "group", Route: "GET /groups/{id}/picture", Scope: keys.Read, Number: 31, Flags: call.Slow, Query: "size", Owner: h.GroupPicture},
		{Name: "group", Route: "GET /groups/{id}/invite", Scope: keys.Read, Number: 32, Flags: call.Slow, Owner: h.GroupLink},
		{Name: "group", Route: "GET /groups/invite/{code...}", Scope: keys.Read, Number: 33, Flags: call.Slow, Owner: h.PreviewGroup},
		{Name: "group", Route: "GET /groups/{id}/requests", Scope: keys.Read, Number: 34, Flags: call.Slow, Owner: h.JoinRequests},

		{Name: "create-group", Route: "POST /groups", Scope: keys.Send, Number: 35, Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.CreateGroup},
		{Name: "change-group", Route: "PATCH /groups/{id}", Scope: keys.Send, Number: 36, Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.ChangeGroup},
		{Name: "change-group", Route: "POST /groups/{id}/participants", Scope: keys.Send, Number: 37,
			Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.ChangeMembers},
		{Name: "change-group", Route: "PUT /groups/{id}/picture", Scope: keys.Send, Number: 38,
			Flags: call.Slow | call.Idempotent | call.HasBody | call.AcceptsFile, Owner: h.SetGroupPicture},
		{Name: "change-group", Route: "DELETE /groups/{id}/picture", Scope: keys.Send, Number: 39, Flags: call.Slow | call.Idempotent,
			Owner: h.RemoveGroupPicture},
		{Name: "change-group", Route: "DELETE /groups/{id}/invite", Scope: keys.Send, Number: 40, Flags: call.Slow | call.Idempotent,
			Owner: h.RevokeGroupLink},
		{Name: "join-group", Route: "POST /groups/join", Scope: keys.Send, Number: 41, Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.JoinGroup},
		{Name: "change-group", Route: "POST /groups/{id}/requests", Scope: keys.Send, Number: 42,
			Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.DecideRequests},
		{Name: "leave-group", Route: "POST /groups/{id}/leave", Scope: keys.Send, Number: 43, Flags: call.Slow | call.Idempotent | call.Sweeping,
			Owner: h.LeaveGroup},

		{Name: "group", Route: "GET /groups/{id}/subgroups", Scope: keys.Read, Number: 90, Flags: call.Slow, Query: "limit cursor",
			Owner: h.Subgroups},
		{Name: "change-group", Route: "PUT /groups/{id}/subgroups/{group}", Scope: keys.Send, Number: 91, Flags: call.Slow | call.Idempotent,
			Owner: h.LinkSubgroup},
		{Name: "change-group", Route: "DELETE /groups/{id}/subgroups/{group}", Scope: keys.Send, Number: 92, Flags: call.Slow | call.Idempotent,
			Owner: h.UnlinkSubgroup},
	}
}

type handler struct{ api *api.Handler }
