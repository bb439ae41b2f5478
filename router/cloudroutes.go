package router

import (
	"context"

	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/cloud"
	"session-manager/router/keys"
)

// cloudActions returns the route table for requests in the format of Meta's Cloud API. The paths omit the version
// prefix.
func (r *Router) cloudActions() []call.Action {
	d := cloud.New(cloud.Config{
		Find: func(route string) *call.Action { return r.table.Route(route) }, Serve: r.serve, Known: r.exists, Chat: r.cfg.Chat,
		Log: r.cloudLog, Webhooks: r.admin, Files: r.media, FileTime: r.cfg.Limits.File,
	})
	row := func(name, route string, scope keys.Scopes, is call.Traits, serve func(context.Context, *call.Call) call.Answer) call.Action {
		return call.Action{Name: name, Route: route, Scope: scope, Account: call.ByCloudID, Is: is | call.Cloud, Any: serve}
	}
	const changes = call.Body | call.Slow | call.Audited | call.Signs
	return []call.Action{
		{Name: "cloud", Route: "GET /debug_token", Scope: keys.Read, Account: call.NoAccount, Is: call.Cloud | call.AnyKey | call.Signs,
			Query: "input_token", Any: d.Token},
		row("cloud-message", "POST /{id}/messages", keys.Send, call.Body|call.Slow, d.Of((*cloud.Desk).Messages)),
		row("cloud", "GET /{id}/phone_numbers", keys.Read, 0, d.Of((*cloud.Desk).Numbers)),
		row("cloud", "GET /{id}/message_templates", keys.Read, 0, d.Of((*cloud.Desk).Templates)),
		row("cloud", "GET /{id}/subscribed_apps", keys.Read, 0, d.Of((*cloud.Desk).Apps)),
		row("cloud-webhook", "POST /{id}/subscribed_apps", keys.Webhooks, changes, d.Of((*cloud.Desk).Subscribe)),
		row("cloud-webhook", "DELETE /{id}/subscribed_apps", keys.Webhooks, call.Audited, d.Of((*cloud.Desk).Unsubscribe)),
		row("cloud-webhook", "POST /{id}", keys.Webhooks, changes, d.Of((*cloud.Desk).SetUp)),
		row("cloud-file", "POST /{id}/media", keys.Send, call.Body|call.Slow|call.Attached, d.Of((*cloud.Desk).Upload)),
		row("cloud-file", "GET /{id}/content", keys.Read, call.Slow, d.Content),
		row("cloud-file", "DELETE /{id}", keys.Send, call.Slow, d.Delete),
		row("cloud", "GET /{id}", keys.Read, call.Slow|call.Links, d.Get),
	}
}

// exists reports whether an account exists. It doesn't query the store for an account that has an owner.
func (r *Router) exists(ctx context.Context, c ownership.Cliente) (bool, error) {
	if r.isOwned(c) {
		return true, nil
	}
	return r.cfg.Operator.Known(ctx, c)
}

// cloudLog returns nil while this node is starting.
func (r *Router) cloudLog() cloud.Log {
	if log := r.cfg.Events(); log != nil {
		return log
	}
	return nil
}
