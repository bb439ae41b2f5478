package chatscope

import (
	"bytes"
	"maps"
	"slices"

	"session-manager/router/call"
)

// rule says how a route keeps to a key's chats. The zero rule suits a route that reveals no chat and no QR code.
type rule struct {
	// check rejects a request by returning an error. If check isn't nil, call.Request.Chats is set for it, for serve and for the handler.
	check check
	// serve replaces Guard.Next for a route whose response must be filtered.
	serve func(g *Guard, req *call.Request) call.Response
}

// rules lists all routes that a key with a limit can use. TestChatLimitedKeyOnEveryRoute in package router tests each of them.
var rules = map[string]rule{
	"GET /key":          {},
	"GET /openapi.yaml": {},
	"GET /session":      {},
	"GET /sessions":     {},
	"POST /mcp":         {}, // each tool makes a request to another route
	"GET /search":       {}, // its handler calls Guard.Addresses for each account
	"GET /status":       {serve: (*Guard).statusWithoutQR},
	"GET /events":       {serve: (*Guard).events},
	"GET /groups":       {check: narrowed, serve: (*Guard).groups},

	"GET /chats":                    {check: narrowed},
	"GET /contacts":                 {check: narrowed},
	"GET /sends/{id}":               {check: narrowed},
	"GET /rejected-sends":           {check: (*Guard).checkRecipientFilter},
	"GET /outbox":                   {check: (*Guard).checkRecipientFilter},
	"GET /outbox/{id}":              {check: narrowed},
	"DELETE /outbox/{id}":           {check: narrowed},
	"GET /messages":                 {check: narrowedTo("chat")},
	"GET /messages/{id}":            {check: narrowedTo("chat")},
	"GET /messages/{id}/media":      {check: narrowedTo("chat")},
	"GET /messages/{id}/order":      {check: narrowedTo("chat")},
	"GET /messages/{id}/transcript": {check: narrowedTo("chat")},

	"GET /chats/{chat}/messages":     {check: inArg("chat")},
	"POST /chats/{chat}/read":        {check: inArg("chat")},
	"POST /chats/{chat}/typing":      {check: inArg("chat")},
	"PUT /chats/{chat}/bot-pause":    {check: inArg("chat")},
	"DELETE /chats/{chat}/bot-pause": {check: inArg("chat")},
	"GET /contacts/{number}":         {check: inArg("number")},
	"GET /contacts/{number}/about":   {check: inArg("number")},
	"GET /contacts/{number}/picture": {check: inArg("number")},
	"GET /lids/{lid}":                {check: (*Guard).checkLID},
	"GET /groups/{id}":               {check: inArg("id")},
	"GET /groups/{id}/picture":       {check: inArg("id")},
	"DELETE /messages/{id}":          {check: inArg("chat")},
	"DELETE /messages/{id}/pin":      {check: inArg("chat")},
	"GET /chats/{chat}":              {check: inArg("chat")},
	"PATCH /chats/{chat}":            {check: inArg("chat")},
	"DELETE /messages/{id}/star":     {check: inArg("chat")},

	"POST /send":                   {check: (*Guard).checkMessage},
	"POST /outbox":                 {check: (*Guard).checkMessage},
	"PUT /messages/{id}":           {check: inBody("chat")},
	"POST /messages/{id}/reaction": {check: inBody("chat")},
	"POST /messages/{id}/pin":      {check: inBody("chat")},
	"PUT /messages/{id}/star":      {check: inBody("chat")},
	"POST /messages/{id}/vote":     {check: inBody("chat")},
	"POST /messages/{id}/forward":  {check: inBody("chat", "to")},
}

// Routes returns, sorted, the routes that a key with a limit can use.
func Routes() []string { return slices.Sorted(maps.Keys(rules)) }

// statusWithoutQR serves GET /status. It omits the QR code, with which the key's holder could link another phone to the account.
func (g *Guard) statusWithoutQR(req *call.Request) call.Response {
	const field = `"qr_code_base64":` // the contract fixes it as the last field
	resp := g.Next(req)
	if before, _, ok := bytes.Cut(resp.Body, []byte(field)); ok {
		resp.Body = slices.Concat(before, []byte(field+"null}"))
	}
	return resp
}
