package edge

import (
	"github.com/valyala/fasthttp"

	"session-manager/node/cloudapi"
	"session-manager/router/call"
)

// readToken reads the key of a GET that shows it in its query. Nothing may log that query.
func (h *head) readToken(ctx *fasthttp.RequestCtx) {
	if (ctx.IsGet() || ctx.IsHead()) && len(h.shownKey()) == 0 {
		h.apiKey = ctx.QueryArgs().Peek("access_token")
	}
}

// introduce has an action learn of its caller what it needs and no other does.
func (s *Server) introduce(ctx *fasthttp.RequestCtx, q *call.Call, h *head) {
	if q.Action.Is&call.Signs != 0 && len(h.shownKey()) > 0 {
		q.AppSecret = cloudapi.AppSecret(string(h.shownKey()))
	}
	if q.Action.Is&call.Links == 0 {
		return
	}
	if q.Site = s.cfg.Site; q.Site == "" {
		scheme := "http://"
		if ctx.IsTLS() {
			scheme = "https://"
		}
		q.Site = scheme + string(ctx.Request.Header.Host())
	}
}
