package admin

import (
	"context"
	"net/http"

	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/console"
	"session-manager/router/manual"
)

// pageRoutes returns the rows for the console at /, the API reference at /docs and the manual. The files that they load need no key,
// because the pages themselves ask for it.
func pageRoutes(openAPI []byte) []call.Action {
	public := func(name, route string, flags call.Flags, serve handlerFunc) call.Action {
		return call.Action{Name: name, Route: route, Account: call.NoAccount, Flags: flags, Local: serve}
	}
	return []call.Action{
		operatorRoute("GET /", call.Contract|call.Page, File("text/html; charset=utf-8", console.Page)),
		operatorRoute("GET /openapi.yaml", call.Contract|call.AnyKey, File("application/yaml", openAPI)),
		public("operator", "GET /console.js", call.Contract, File("text/javascript; charset=utf-8", console.Script)),
		public("operator", "GET /console.css", call.Contract, File("text/css; charset=utf-8", console.Style)),
		public("page", "GET /console/{file...}", 0, Assets(console.Part)),
		public("page", "GET /link", 0, File("text/html; charset=utf-8", console.LinkPage)),
		public("page", "GET /link/{file}", 0, Assets(console.LinkPart)),
		public("page", "GET /docs", 0, File("text/html; charset=utf-8", console.Docs)),
		public("page", "GET /docs/{file}", 0, Assets(console.DocsPart)),
		public("page", "GET /manual", 0, serveManual("")),
		public("page", "GET /manual/{file...}", 0, serveManual("/")),
		public("page", "GET /llms.txt", 0, listManual),
	}
}

// serveManual returns the handler of "/manual" + separator + file. The relative links of /manual and /manual/ differ.
func serveManual(separator string) handlerFunc {
	serve := Assets(func(name string) (console.File, bool) { return manual.Part(separator + name) })

	return func(ctx context.Context, req *call.Request) call.Response {
		resp := serve(ctx, req)
		resp.Policy = manual.Policy
		return resp
	}
}

func listManual(context.Context, *call.Request) call.Response {
	return call.Response{Status: http.StatusOK, Type: manual.PlainText, Body: manual.List()}
}

// File returns a handler that serves fixed content.
func File(kind string, content []byte) func(context.Context, *call.Request) call.Response {
	return func(context.Context, *call.Request) call.Response {
		return call.Response{Status: http.StatusOK, Type: kind, Body: content, Policy: console.Policy}
	}
}

// Assets returns a handler that serves the files that a page loads, looking them up with find.
func Assets(find func(name string) (console.File, bool)) func(context.Context, *call.Request) call.Response {
	return func(_ context.Context, req *call.Request) call.Response {
		f, ok := find(req.Arg("file"))
		if !ok {
			return req.Reject(codes.NotFound)
		}
		return call.Response{Status: http.StatusOK, Type: f.Type, Encoding: f.Encoding, Body: f.Body, Policy: console.Policy}
	}
}
