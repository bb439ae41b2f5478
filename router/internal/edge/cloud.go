package edge

import (
	"github.com/valyala/fasthttp"

	"session-manager/node/cloudapi"
	"session-manager/router/call"
)

// readToken takes the API key of a GET from the access_token parameter. The query must therefore never be logged.
func (h *headers) readToken(ctx *fasthttp.RequestCtx) {
	if (ctx.IsGet() || ctx.IsHead()) && len(h.presentedKey()) == 0 {
		h.apiKey = ctx.QueryArgs().Peek("access_token")
	}
}

// addCallerInfo sets the credential, the app secret and the base URL, for the actions that need them.
func (s *Server) addCallerInfo(ctx *fasthttp.RequestCtx, req *call.Request, h *headers) {
	if req.Cliente == 0 && req.Action.Route == "POST /webhooks" {
		req.Set(call.MisspelledAccount, misspelledAccount(&ctx.Request.Header))
	}
	if req.Action.Flags&call.NeedsCredential != 0 {
		req.Credential = string(h.presentedKey())
	}
	if req.Action.Flags&call.NeedsAppSecret != 0 && len(h.presentedKey()) > 0 {
		req.AppSecret = cloudapi.AppSecret(string(h.presentedKey()))
	}
	if req.Action.Flags&call.NeedsBaseURL == 0 {
		return
	}
	if req.BaseURL = s.cfg.BaseURL; req.BaseURL == "" {
		scheme := "http://"
		if ctx.IsTLS() {
			scheme = "https://"
		}
		req.BaseURL = scheme + string(ctx.Request.Header.Host())
	}
}
