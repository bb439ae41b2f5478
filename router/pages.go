package router

import (
	"session-manager/router/admin"
	"session-manager/router/call"
	"session-manager/router/internal/console"
	"session-manager/router/keys"
)

// pageActions returns what the pages at / and /docs load, beside /console.js and /console.css. Files need no key: the pages ask for it.
func pageActions(a *admin.Desk) []call.Action {
	open := func(route string, any served) call.Action {
		return call.Action{Name: "page", Route: route, Account: call.NoAccount, Any: any}
	}
	return []call.Action{
		{Name: "key", Route: "GET /key", Scope: keys.Read, Account: call.NoAccount, Is: call.AnyKey, Any: a.OwnKey},
		open("GET /console/{file}", admin.Parts(console.Part)),
		open("GET /docs", admin.File("text/html; charset=utf-8", console.Docs)),
		open("GET /docs/{file}", admin.Parts(console.DocsPart)),
	}
}
