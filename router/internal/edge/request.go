package edge

import (
	"bytes"
	"cmp"
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/accesslog"
	"session-manager/router/internal/cloud"
	"session-manager/router/keys"
)

// serve is the fasthttp handler of both ports.
func (s *Server) serve(baseCtx context.Context, ctx *fasthttp.RequestCtx, trusted bool) {
	var h headers
	h.read(&ctx.Request.Header)
	start := ctx.Time()
	req := s.requests.Get().(*call.Request)
	*req = call.Request{RequestID: s.requestID(h.requestID)}
	isHead := ctx.IsHead()
	resp := s.handle(baseCtx, ctx, req, &h, trusted)
	if h.isCloud {
		resp = cloud.TranslateError(req, resp)
	}
	if ctx.Request.IsBodyStream() {
		linger(ctx.Conn())
	}
	ctx.Response.SkipBody = isHead
	s.write(ctx, req, &h, &resp)
	took := time.Since(start)
	s.cfg.Observe(req.Action, resp.Status, took)
	s.cfg.AccessLog.Record(req, accesslog.Caller, ctx.Method(), &resp, took)
	if resp.Stream == nil && resp.Report == "" { // otherwise a callback still refers to req
		s.requests.Put(req)
	}
}

// handle routes, authorizes and runs a request. The order of the checks matters: a caller without a key learns nothing,
// and no body is read before authorization.
func (s *Server) handle(baseCtx context.Context, ctx *fasthttp.RequestCtx, req *call.Request, h *headers,
	trusted bool) (resp call.Response) {
	defer func() {
		if p := recover(); p != nil {
			resp = s.cfg.OnPanic(req, p)
			ctx.SetConnectionClose()
		}
	}()
	if resp, ok := s.admit(ctx, req, h, trusted); !ok {
		return resp
	}
	path := ctx.Path()
	action, args := s.find(routeMethod(ctx), path, h)
	req.Action = action
	if action != nil {
		req.Deadline = ctx.Time().Add(s.cfg.Timeout(action))
		if action.Scope == 0 {
			req.AddPathArgs(args)
			return s.handleKeyless(baseCtx, ctx, req, h)
		}
	}
	if action == nil && bytes.Contains(path, []byte("/.well-known/")) { // MCP clients look for OAuth here, and a 401 would mislead them
		return req.Reject(codes.NotFound)
	}
	if h.isCloud {
		h.readToken(ctx)
	}
	if !trusted {
		if resp, ok := s.authenticate(baseCtx, ctx, req, h); !ok {
			return resp
		}
	}
	if action == nil {
		return s.notFound(req, string(trimmed(path)))
	}
	if action.Flags&call.TextInPath != 0 {
		args[0].Value = exactText(ctx, action, args[0].Value)
	}
	usesKey := isForOwner(action) || action.Flags&call.Idempotent != 0
	if req.Key = string(h.key); usesKey && !isIdempotencyKey(h.key) {
		return req.Reject(codes.InvalidRequest, invalidIdempotencyKey)
	}
	if resp, ok := s.parameters(ctx, req, h, args); !ok {
		return resp
	}
	if mayLackID(action, path) {
		req.RejectUnlessRetry("The path ends with a slash, as if an ID were missing, so nothing was done; omit it for " + action.Route)
	}
	s.addCallerInfo(ctx, req, h)
	h.isPrivate = true
	if req.Grant != nil {
		if !isAllowed(req) { // the key may have just been widened
			req.Grant = cmp.Or(s.cfg.Keys.Lookup(baseCtx, h.presentedKey()), req.Grant)
		}
		if resp, ok := s.authorize(ctx, req); !ok {
			return resp
		}
	}
	if resp, ok := s.checkRate(req, req.KeyName()); !ok {
		return resp
	}
	if action.Flags&call.Nests != 0 {
		return s.serveNesting(ctx, req, h)
	}
	return s.withinQuotas(req, func() call.Response { return s.readAndServe(ctx, req) })
}

// readAndServe reads the body of an authorized request, runs the request and audits it.
func (s *Server) readAndServe(ctx *fasthttp.RequestCtx, req *call.Request) (resp call.Response) {
	action := req.Action
	length := ctx.Request.Header.ContentLength()
	checksBody := (length > 0 || length == chunked) && action.Flags&(call.Contract|call.Cloud) == 0 // see package intake
	if action.Flags&call.HasBody != 0 || checksBody {
		b, rejected := s.body(ctx, req)
		if b == nil {
			req.Body = nil
			return s.unserved(req, rejected)
		}
		defer b.release()
		if resp, ok := s.recheckKey(ctx, req); !ok {
			return resp
		}
	} else if ctx.Request.IsBodyStream() {
		ctx.Request.ResetBody() // fasthttp discards it
	}

	if action.Flags&call.Audited != 0 {
		req.From = callerAddress(ctx, s.cfg.TrustedProxies)
	}
	if resp = s.cfg.Serve(req); resp.Status == codes.Forbidden.Status && resp.MissingScopes != 0 {
		s.rejections.add(ctx, req, "API key lacks permission", "cliente", req.Cliente, "scope", resp.MissingScopes.String())
	}
	if action.Flags&call.Audited != 0 || resp.Started {
		s.audit(ctx, req, &resp, ctx.Time())
	}
	return resp
}

// routeMethod returns the method under which a request is routed. HEAD is treated as GET, and the body is dropped later.
func routeMethod(ctx *fasthttp.RequestCtx) []byte {
	if ctx.IsHead() {
		return []byte(fasthttp.MethodGet)
	}
	return ctx.Method()
}

// find returns the action for a request and the arguments in its path.
func (s *Server) find(method, path []byte, h *headers) (*call.Action, call.PathArgs) {
	path = trimmed(path)
	if path, h.isCloud = cloud.Path(path); h.isCloud {
		return s.cfg.Cloud.Find(method, path)
	}
	return s.cfg.Actions.Find(method, path)
}

// trimmed removes trailing slashes from a path.
func trimmed(path []byte) []byte {
	if path = bytes.TrimRight(path, "/"); len(path) == 0 {
		return []byte("/")
	}
	return path
}

// mayLackID reports whether a request that affects many items may have been meant for one, as in /chats/N/messages/$ID with an empty ID.
func mayLackID(action *call.Action, path []byte) bool {
	return action.Flags&call.Sweeping != 0 && !strings.HasSuffix(action.Route, "}") && bytes.HasSuffix(path, []byte("/"))
}

// notFound returns 404, or 405 if the path exists with another method.
func (s *Server) notFound(req *call.Request, path string) call.Response {
	methods := s.cfg.Actions.Methods(path)
	if len(methods) == 0 {
		return req.Reject(codes.NotFound)
	}
	allow := strings.Join(methods, ", ")
	resp := req.Reject(codes.MethodNotAllowed, "Method not allowed; this route accepts "+allow)
	resp.Allow = allow
	return resp
}

// parameters sets the account and the arguments of req. If ok is false, the caller must return resp.
func (s *Server) parameters(ctx *fasthttp.RequestCtx, req *call.Request, h *headers, args call.PathArgs) (resp call.Response, ok bool) {
	cliente, hasCliente := string(h.cliente), h.cliente != nil
	if !hasCliente {
		if implied := s.impliedAccount(req); implied != 0 {
			cliente, hasCliente = implied.String(), true
		}
	}
	c, code := req.Action.Cliente(cliente, hasCliente, args)
	if code == codes.InvalidClientID {
		return invalidClientID, false
	} else if code != nil {
		return req.Reject(code), false
	}
	req.Cliente = c
	req.AddPathArgs(args)
	if query := ctx.URI().QueryString(); len(query) > 0 {
		for name, value := range ctx.QueryArgs().All() {
			if call.IsCountry(string(name)) {
				name = []byte(call.Country)
			}
			if !req.Action.HasParam(string(name)) {
				if req.Action.Flags&(call.Contract|call.Cloud) != 0 {
					continue // these routes ignore unknown parameters
				}
				return req.UnknownParameter(string(name)), false
			}
			req.Args = append(req.Args, call.Arg{Name: string(name), Value: string(value)})
		}
	}
	if len(h.prefer) > 0 && req.Action.Flags&call.Idempotent != 0 {
		req.Args = append(req.Args, call.Arg{Name: call.Wait, Value: strconv.Itoa(call.ParsePrefer(string(h.prefer)))})
	}
	if len(h.lastEvent) > 0 && req.Action.Flags&call.Streaming != 0 {
		req.Args = append(req.Args, call.Arg{Name: call.LastEvent, Value: string(h.lastEvent)})
	}
	if len(h.accept) > 0 && req.Action.Flags&call.Negotiated != 0 {
		req.Args = append(req.Args, call.Arg{Name: call.Accept, Value: string(h.accept)})
	}
	return resp, true
}

// impliedAccount returns the account of a request without X-Cliente-Id, or 0 if there is none. The request is then authorized, audited
// and forwarded as if it had named that account.
func (s *Server) impliedAccount(req *call.Request) ownership.Cliente {
	switch g := req.Grant; {
	case g != nil && len(g.Clientes) != 1 && (req.Action.Flags&call.OwnAccounts != 0 || req.Action.Scope == keys.Operator):
		return 0 // a default would hide the key's other accounts
	case g.DefaultAccount() != 0:
		return g.DefaultAccount()
	case req.Action.Account == call.ByHeader || req.Action.Flags&(call.Streaming|call.Nests) != 0:
		return s.cfg.DefaultCliente
	}
	return 0
}

// invalidClientID is the error in the format that the hub's front end expects.
var invalidClientID = call.JSON(codes.InvalidClientID.Status, struct {
	OK      bool   `json:"ok"`
	Error   string `json:"error"`
	Message string `json:"message"`
}{false, codes.InvalidClientID.Name, codes.InvalidClientID.Text})

// audit records a command and its result.
func (s *Server) audit(ctx *fasthttp.RequestCtx, req *call.Request, resp *call.Response, start time.Time) {
	path := loggedPath(req.Action, ctx.Path())
	if resp.Location != "" {
		path = resp.Location
	}
	s.cfg.Audit(req, start, account.AuditEntry{
		At: time.Now().UTC(), Key: req.KeyName(), From: callerAddress(ctx, s.cfg.TrustedProxies), Method: string(ctx.Method()), Path: path,
		Cliente: int64(req.Cliente), Status: resp.Status, RequestID: req.RequestID, AuditDetails: resp.Audit,
		Chat: lastDigits(cmp.Or(req.Arg("chat"), req.Arg("to"))), Tag: loggedTag(req.Arg("tag")),
	})
}
