package edge

import (
	"net/url"
	"strings"

	"github.com/valyala/fasthttp"

	"session-manager/router/call"
)

// exactText returns the value of a route's only wildcard as the caller wrote it. normalized is its value in the path that was routed, in
// which "a%2F%2Fb" has become "a/b".
func exactText(ctx *fasthttp.RequestCtx, action *call.Action, normalized string) string {
	_, pattern, _ := strings.Cut(action.Route, " ")
	prefix, _, _ := strings.Cut(pattern, "{")
	escaped, ok := strings.CutPrefix(string(ctx.URI().PathOriginal()), prefix)

	text, err := url.PathUnescape(strings.TrimSuffix(escaped, "/"))
	if !ok || err != nil {
		return normalized
	}
	return text
}
