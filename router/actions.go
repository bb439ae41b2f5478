package router

import (
	"context"
	"slices"

	"session-manager/node/account"
	"session-manager/router/admin"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/console"
	"session-manager/router/keys"
)

// actions returns all that callers may ask for, a row each. call.Action says what the columns mean.
//
// The owner of the account answers by Owner, and the node that was asked by Any, which may ask the owner. Numbers are what nodes call an
// action among themselves: a new one takes the next, 52.
func (r *Router) actions() []call.Action {
	o, a := r.owner, r.admin
	const (
		order  = call.Order | call.Audited
		known  = order | call.Known
		change = call.Slow | call.Keyed
		steps  = call.Body | call.Slow | call.Audited
	)
	code := call.Action{Name: "code", Number: readCode, Is: call.Brief, Owner: api.ShowQR(o.Code)}
	list := []call.Action{
		{Name: "probe", Route: "GET /health", Is: call.Contract, Account: call.NoAccount, Any: a.Health},
		{Name: "probe", Route: "GET /livez", Is: call.Contract, Account: call.NoAccount, Any: a.Live},
		{Name: "probe", Route: "GET /readyz", Is: call.Contract, Account: call.NoAccount, Any: a.Ready},

		{Name: "status", Route: "GET /status", Scope: keys.Read, Number: 0, Is: call.Contract | call.Brief, Owner: api.Show(o.Status)},
		{Name: "send", Route: "POST /send", Scope: keys.Send, Number: 3, Is: call.Contract | call.Body | call.Slow | call.Keyed | call.Attached,
			Owner: o.Send},
		{Name: "connect", Route: "POST /connect", Scope: keys.Control, Number: 7, Is: call.Contract, Owner: o.Connect},
		{Name: "disconnect", Route: "POST /disconnect", Scope: keys.Control, Number: 14, Is: known | call.Contract,
			Owner: o.Disconnect, Any: a.Disconnect},

		{Name: "qr-code", Route: "GET /qr-code", Scope: keys.Read, Number: 1, Is: call.Contract | call.Brief | call.Picture, Query: "format",
			Owner: api.ShowQR(o.QRCode), Any: a.QRCode(&code, true)},
		{Name: "qr", Route: "GET /qr", Scope: keys.Read, Number: 2, Is: call.Contract | call.Brief | call.Picture, Query: "format",
			Owner: api.ShowQR(o.QR), Any: a.QRCode(&code, false)},
		code,
		{Name: "pairing-code", Route: "POST /pairing-code", Scope: keys.Control, Number: 16, Is: steps, Owner: o.PairingCode},
		{Name: "passkey", Route: "GET /passkey", Scope: keys.Control, Number: 17, Is: call.Brief, Owner: api.Show(api.Passkey)},
		{Name: "passkey-answer", Route: "POST /passkey", Scope: keys.Control, Number: 18, Is: steps | call.Once, Owner: o.AnswerPasskey},
		{Name: "passkey-confirm", Route: "POST /passkey/confirm", Scope: keys.Control, Number: 19, Is: steps | call.Once, Owner: o.ConfirmPasskey},

		{Name: "contact", Route: "GET /contacts/{number}", Scope: keys.Read, Number: 21, Is: call.Slow, Owner: o.Contact},
		{Name: "contacts", Route: "POST /contacts/check", Scope: keys.Read, Number: 22, Is: call.Body | call.Slow, Owner: o.Contacts},

		{Name: "reaction", Route: "POST /messages/{id}/reaction", Scope: keys.Send, Number: 23, Is: change | call.Body, Owner: o.React},
		{Name: "edit", Route: "PUT /messages/{id}", Scope: keys.Send, Number: 24, Is: change | call.Body, Owner: o.Edit},
		{Name: "revoke", Route: "DELETE /messages/{id}", Scope: keys.Send, Number: 25, Is: change, Query: "chat sender", Owner: o.Revoke},
		{Name: "media", Route: "GET /messages/{id}/media", Scope: keys.Read, Is: call.Slow, Query: "sender chat thumbnail download",
			Any: a.Media},
		{Name: "upload", Number: uploadFile, Is: call.Slow | call.Known | call.Attached, Owner: o.Upload},
		{Name: "reupload", Number: askPhone, Is: call.Slow | call.Known, Owner: o.Reupload},
		{Name: "read", Route: "POST /chats/{chat}/read", Scope: keys.Send, Number: 26, Is: call.Body, Owner: o.MarkRead},
		{Name: "typing", Route: "POST /chats/{chat}/typing", Scope: keys.Send, Number: 27, Is: call.Body, Owner: o.ShowTyping},

		{Name: "sessions", Route: "GET /sessions", Scope: keys.Read, Account: call.NoAccount, Query: "limit cursor state owner", Any: a.ListSessions},
		{Name: "sessions", Route: "GET /session", Scope: keys.Read, Any: a.ShowSession},
		{Name: "start", Route: "POST /session/start", Scope: keys.Control, Number: 10, Is: order, Owner: o.Order(&account.Start{})},
		{Name: "stop", Route: "POST /session/stop", Scope: keys.Control, Number: 11, Is: known, Owner: o.Order(&account.Halt{}), Any: a.OrderKnown},
		{Name: "restart", Route: "POST /session/restart", Scope: keys.Control, Number: 8, Is: order, Owner: o.Order(&account.Restart{})},
		{Name: "logout", Route: "POST /session/logout", Scope: keys.Control, Number: 12, Is: known | call.Slow, Owner: o.Logout, Any: a.OrderKnown},
		{Name: "delete", Route: "DELETE /session", Scope: keys.Control, Number: 13, Is: known | call.Slow | call.Deletes,
			Owner: o.Delete, Any: a.Delete},

		{Name: "sessions", Route: "GET /session/settings", Scope: keys.Control, Any: a.ShowSettings},
		{Name: "settings", Route: "PATCH /session/settings", Scope: keys.Control, Number: readSettings, Is: call.Body | call.Audited,
			Owner: o.ReadSettings, Any: a.ChangeSettings},
		{Name: "settings", Route: "POST /presence", Scope: keys.Control, Is: call.Body | call.Audited, Any: a.SetPresence},
		{Name: "settings", Route: "PUT /chats/{chat}/presence", Scope: keys.Control, Is: call.Audited, Any: a.WatchPresence},
		{Name: "settings", Route: "DELETE /chats/{chat}/presence", Scope: keys.Control, Is: call.Audited, Any: a.UnwatchPresence},

		{Name: "hub-session", Route: "GET /api/session-manager/sessions/{name}", Scope: keys.Read, Account: call.ByHubName, Number: 4,
			Is: call.Contract | call.Brief, Owner: api.Show(o.HubSession), Any: a.OrderKnown},
		{Name: "hub-qr", Route: "POST /api/session-manager/sessions/{name}/qr", Scope: keys.Control, Account: call.ByHubName, Number: 5,
			Is: call.Contract, Owner: o.HubQR},
		{Name: "front-status", Route: "GET /api/whatsapp/{cliente}/status", Scope: keys.Read, Account: call.ByPath, Number: 6,
			Is: call.Contract | call.Brief, Owner: api.Show(o.FrontStatus)},

		{Name: "events", Route: "GET /events", Scope: keys.Read, Account: call.ByHeaderOrAll, Number: 9, Is: call.Slow | call.Long, Query: "types",
			Owner: r.openStream, Any: r.events},
		{Name: "sends", Route: "GET /sends/{id}", Scope: keys.Read, Any: a.Sent},
		{Name: "chats", Route: "GET /chats", Scope: keys.Read, Query: "limit cursor", Is: call.Large, Any: a.Chats},
		{Name: "chats", Route: "GET /chats/{chat}/messages", Scope: keys.Read, Query: "limit cursor", Is: call.Large, Any: a.Messages},

		webhooks("GET /webhooks", "limit cursor", 0, a.Webhook((*admin.WebhookCall).List)),
		webhooks("POST /webhooks", "", call.Body|call.Slow|call.Audited, a.Webhook((*admin.WebhookCall).Create)),
		webhooks("GET /webhooks/{id}", "", 0, a.Webhook((*admin.WebhookCall).Get)),
		webhooks("PATCH /webhooks/{id}", "", call.Body|call.Slow|call.Audited, a.Webhook((*admin.WebhookCall).Change)),
		webhooks("DELETE /webhooks/{id}", "", call.Audited, a.Webhook((*admin.WebhookCall).Remove)),
		webhooks("POST /webhooks/{id}/test", "", call.Slow|call.Audited, a.Webhook((*admin.WebhookCall).Test)),
		webhooks("POST /webhooks/{id}/rotate-secret", "", call.Audited, a.Webhook((*admin.WebhookCall).Rotate)),
		webhooks("POST /webhooks/{id}/redrive", "", call.Audited, a.Webhook((*admin.WebhookCall).Redrive)),
		webhooks("POST /webhooks/{id}/pause", "", call.Body|call.Audited, a.Webhook((*admin.WebhookCall).Pause)),
		webhooks("GET /webhooks/{id}/deliveries", "limit cursor state", 0, a.Webhook((*admin.WebhookCall).Deliveries)),

		operators("GET /", call.Contract|call.Page, admin.File("text/html; charset=utf-8", console.Page)),
		{Name: "operator", Route: "GET /console.js", Is: call.Contract, Account: call.NoAccount,
			Any: admin.File("text/javascript; charset=utf-8", console.Script)}, // the page asks for a key with them
		{Name: "operator", Route: "GET /console.css", Is: call.Contract, Account: call.NoAccount,
			Any: admin.File("text/css; charset=utf-8", console.Style)},
		operators("GET /openapi.yaml", call.Contract|call.AnyKey, admin.File("application/yaml", openAPI)),
		{Name: "operator", Route: "GET /metrics", Scope: keys.Metrics, Account: call.NoAccount, Is: call.Contract, Any: r.showMetrics},
		operators("GET /cluster", call.Contract, a.Cluster),
		operators("GET /owners/{cliente}", 0, a.Owner),
		orders("PUT /owners/{cliente}/target", "", call.Body|call.Audited, a.Target),
		orders("DELETE /owners/{cliente}/target", "", call.Audited, a.Untarget),
		orders("PUT /drains/{node}", "", call.Audited, a.Drain),
		orders("DELETE /drains/{node}", "", call.Audited, a.Undrain),
		orders("GET /keys", "limit cursor", 0, a.ListKeys),
		orders("POST /keys", "", call.Body|call.Audited, a.MakeKey),
		orders("DELETE /keys/{name}", "", call.Audited, a.RevokeKey),
		{Name: "order", Route: "GET /audit", Scope: keys.Operator, Account: call.ByHeaderOrAll, Query: "limit cursor", Any: a.Audit},
	}
	return slices.Concat(list, groupActions(o), peopleActions(o, a), pageActions(a))
}

// Numbers of what only nodes ask for.
const (
	readCode     = 15 // the text of a QR code
	readSettings = 20 // once settings have changed
	askPhone     = 28 // to upload a file again
	uploadFile   = 51 // that came with the call
)

// served is what answers at the node that was asked.
type served = func(context.Context, *call.Call) call.Answer

func webhooks(route, query string, is call.Traits, any served) call.Action {
	return call.Action{Name: "webhooks", Route: route, Scope: keys.Webhooks, Account: call.ByHeaderOrAll, Query: query, Is: is, Any: any}
}

func operators(route string, is call.Traits, any served) call.Action {
	return call.Action{Name: "operator", Route: route, Scope: keys.Operator, Account: call.NoAccount, Is: is, Any: any}
}

func orders(route, query string, is call.Traits, any served) call.Action {
	return call.Action{Name: "order", Route: route, Scope: keys.Operator, Account: call.NoAccount, Query: query, Is: is, Any: any}
}
