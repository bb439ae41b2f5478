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
	h := cloud.New(cloud.Config{
		Find: func(route string) *call.Action { return r.table.Route(route) }, Serve: r.serve, Exists: r.exists, Country: r.country,
		Log: r.cloudLog, Webhooks: r.admin, Files: r.media, FileTimeout: r.cfg.Limits.FileTimeout,
	})
	row := func(
		name, route string, scope keys.Scopes, flags call.Flags, serve func(context.Context, *call.Request) call.Response,
	) call.Action {
		return call.Action{Name: name, Route: route, Scope: scope, Account: call.ByCloudID, Flags: flags | call.Cloud, Local: serve}
	}
	const changes = call.HasBody | call.Slow | call.Audited | call.NeedsAppSecret
	return []call.Action{
		{Name: "cloud", Route: "GET /debug_token", Scope: keys.Read, Account: call.NoAccount,
			Flags: call.Cloud | call.AnyKey | call.NeedsAppSecret,
			Query: "input_token", Local: h.Token},
		row("cloud-message", "POST /{id}/messages", keys.Send, call.HasBody|call.Slow|call.Idempotent, h.ForAccount((*cloud.Handler).Messages)),
		row("cloud", "GET /{id}/phone_numbers", keys.Read, 0, h.ForAccount((*cloud.Handler).Numbers)),
		row("cloud", "GET /{id}/message_templates", keys.Read, 0, h.ForAccount((*cloud.Handler).Templates)),
		row("cloud", "GET /{id}/subscribed_apps", keys.Read, 0, h.ForAccount((*cloud.Handler).Apps)),
		row("cloud-webhook", "POST /{id}/subscribed_apps", keys.Webhooks, changes|call.Repeatable, h.ForAccount((*cloud.Handler).Subscribe)),
		row("cloud-webhook", "DELETE /{id}/subscribed_apps", keys.Webhooks, call.Audited|call.Repeatable,
			h.ForAccount((*cloud.Handler).Unsubscribe)),
		row("cloud-webhook", "POST /{id}", keys.Webhooks, changes|call.Repeatable, h.ForAccount((*cloud.Handler).SetUp)),
		row("cloud-file", "POST /{id}/media", keys.Send, call.HasBody|call.Slow|call.AcceptsFile|call.Repeatable,
			h.ForAccount((*cloud.Handler).Upload)),
		row("cloud-file", "GET /{id}/content", keys.Read, call.Slow, h.Content),
		row("cloud-file", "DELETE /{id}", keys.Send, call.Slow|call.Audited|call.Repeatable, h.Delete),
		row("cloud", "GET /{id}", keys.Read, call.Slow|call.NeedsBaseURL, h.Get),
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
