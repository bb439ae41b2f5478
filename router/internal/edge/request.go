package edge

import (
	"bytes"
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/accesslog"
	"session-manager/router/internal/cloud"
	"session-manager/router/internal/quota"
	"session-manager/router/keys"
)

// serve is the fasthttp handler of both ports.
func (s *Server) serve(baseCtx context.Context, ctx *fasthttp.RequestCtx, trusted bool) {
	var h headers
	h.read(&ctx.Request.Header)
	start := ctx.Time()
	q := s.requests.Get().(*call.Request)
	*q = call.Request{RequestID: s.requestID(h.requestID)}
	isHead := ctx.IsHead()
	a := s.handle(baseCtx, ctx, q, &h, trusted)
	if h.isCloud {
		a = cloud.TranslateError(q, a)
	}
	if ctx.Request.IsBodyStream() {
		linger(ctx.Conn())
	}
	ctx.Response.SkipBody = isHead
	s.write(ctx, q, &h, &a)
	took := time.Since(start)
	s.cfg.Observe(q.Action, a.Status, took)
	s.cfg.AccessLog.Record(q, accesslog.Caller, ctx.Method(), a.Status, took)
	if a.Stream == nil && a.Report == "" { // otherwise a callback still refers to q
		s.requests.Put(q)
	}
}

// handle routes, authorizes and runs a request. The order of the checks matters: a caller without a key learns nothing,
// and no body is read before authorization.
func (s *Server) handle(baseCtx context.Context, ctx *fasthttp.RequestCtx, q *call.Request, h *headers, trusted bool) (a call.Response) {
	defer func() {
		if p := recover(); p != nil {
			a = s.cfg.OnPanic(q, p)
			ctx.SetConnectionClose()
		}
	}()
	if a, ok := s.admit(ctx, q, h, trusted); !ok {
		return a
	}
	method, path := ctx.Method(), ctx.Path()
	if ctx.IsHead() { // treated as GET; the body is dropped later
		method = []byte(fasthttp.MethodGet)
	}
	action, part := s.find(method, path, h)
	q.Action = action
	start := ctx.Time()
	if action != nil {
		q.Deadline = start.Add(s.cfg.Timeout(action))
		if action.Scope == 0 {
			q.AddPathArg(part)
			return s.cfg.Serve(q)
		}
	}
	if h.isCloud {
		h.readToken(ctx)
	}
	if !trusted {
		if a, ok := s.authenticate(baseCtx, ctx, q, h); !ok {
			return a
		}
	}
	if action == nil {
		return s.notFound(q, string(trimmed(path)))
	}
	forOwner := action.Owner != nil || action.Flags&call.Cloud != 0
	if q.Key = string(h.key); forOwner && (len(h.key) > maxKey || !isVisibleASCII(h.key)) {
		return q.Reject(codes.InvalidRequest, "Idempotency-Key must be 1 to 255 visible ASCII characters")
	}
	if a, ok := s.parameters(ctx, q, h, part); !ok {
		return a
	}
	s.addCallerInfo(ctx, q, h)
	h.isPrivate = true
	if q.Grant != nil {
		if a, ok := s.authorize(ctx, q); !ok {
			return a
		}
	}
	if s.cfg.Rates != nil {
		if wait := s.cfg.Rates.Wait(q.KeyName(), q.Cliente); wait > 0 {
			return q.RejectFor(wait, codes.RateLimited, "Too many requests a second (--rate-limit) - retry after Retry-After")
		}
	}
	isOperators := action.Scope&(keys.Operator|keys.Metrics) != 0
	if isOperators || action.Scope == keys.Webhooks || action.Account == call.NoAccount || action.Flags&call.Expensive != 0 {
		pool, share := s.cfg.Operators, s.cfg.MaxExpensive // operators have their own quota, which tenants can't exhaust
		if !isOperators {
			pool, share = s.cfg.Tenants, s.cfg.MaxExpensive/4
		}
		if !pool.Take(q.KeyName(), 1, s.cfg.MaxExpensive, share) {
			return q.Reject(codes.ServerBusy)
		}
		defer pool.Release(q.KeyName(), 1)
	}
	if forOwner && q.Cliente != 0 {
		counter := s.cfg.InFlight.Begin(q.Cliente)
		if counter == nil {
			return q.Reject(codes.SessionBusy)
		}
		defer counter.End()
	}
	if action.Flags&call.Streaming != 0 && q.Grant != nil && int64(s.cfg.Receivers.CountFor(q.KeyName())) >= quota.MaxShare(s.cfg.MaxStreams) {
		return q.Reject(codes.ServerBusy,
			"This key has too many streams of events at this node - one for all clientes, without X-Cliente-Id, takes the place of many")
	}
	if action.Flags&call.HasBody != 0 {
		b, rejected := s.body(ctx, q)
		if b == nil {
			return rejected
		}
		defer b.release()
		if a, ok := s.recheckKey(ctx, q); !ok {
			return a
		}
	} else if ctx.Request.IsBodyStream() {
		ctx.Request.ResetBody() // fasthttp discards it
	}
	if a = s.cfg.Serve(q); a.Status == codes.Forbidden.Status && a.MissingScopes != 0 {
		s.rejections.add(ctx, q, "API key lacks permission", "cliente", q.Cliente, "scope", a.MissingScopes.String())
	}
	if action.Flags&call.Audited != 0 || a.Started {
		s.audit(ctx, q, &a, start)
	}
	return a
}

// find returns the action for a request and the argument in its path.
func (s *Server) find(method, path []byte, h *headers) (*call.Action, call.Arg) {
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

// notFound returns 404, or 405 if the path exists with another method.
func (s *Server) notFound(q *call.Request, path string) call.Response {
	methods := s.cfg.Actions.Methods(path)
	if len(methods) == 0 {
		return q.Reject(codes.NotFound)
	}
	allow := strings.Join(methods, ", ")
	a := q.Reject(codes.MethodNotAllowed, "This route takes "+allow)
	a.Allow = allow
	return a
}

// parameters sets the account and the arguments of q. If ok is false, the caller must return the response a.
func (s *Server) parameters(ctx *fasthttp.RequestCtx, q *call.Request, h *headers, part call.Arg) (a call.Response, ok bool) {
	cliente, hasCliente := string(h.cliente), h.cliente != nil
	if !hasCliente && s.cfg.DefaultCliente != 0 && (q.Action.Account == call.ByHeader || q.Action.Flags&call.Streaming != 0) {
		cliente, hasCliente = s.cfg.DefaultCliente.String(), true
	}
	c, code := q.Action.Cliente(cliente, hasCliente, part.Value)
	if code == codes.InvalidClientID {
		return invalidClientID, false
	} else if code != nil {
		return q.Reject(code), false
	}
	q.Cliente = c
	q.AddPathArg(part)
	if query := ctx.URI().QueryString(); len(query) > 0 {
		for name, value := range ctx.QueryArgs().All() {
			if !q.Action.HasParam(string(name)) {
				if q.Action.Flags&(call.Contract|call.Cloud) != 0 {
					continue // these routes ignore unknown parameters
				}
				return q.UnknownParameter(string(name)), false
			}
			q.Args = append(q.Args, call.Arg{Name: string(name), Value: string(value)})
		}
	}
	if len(h.prefer) > 0 && q.Action.Flags&call.Idempotent != 0 {
		q.Args = append(q.Args, call.Arg{Name: call.Wait, Value: strconv.Itoa(call.ParsePrefer(string(h.prefer)))})
	}
	if len(h.lastEvent) > 0 && q.Action.Flags&call.Streaming != 0 {
		q.Args = append(q.Args, call.Arg{Name: call.LastEvent, Value: string(h.lastEvent)})
	}
	if len(h.accept) > 0 && q.Action.Flags&call.Negotiated != 0 {
		q.Args = append(q.Args, call.Arg{Name: call.Accept, Value: string(h.accept)})
	}
	return a, true
}

// invalidClientID is the error in the format that the hub's front end expects.
var invalidClientID = call.JSON(codes.InvalidClientID.Status, struct {
	OK      bool   `json:"ok"`
	Error   string `json:"error"`
	Message string `json:"message"`
}{false, codes.InvalidClientID.Name, codes.InvalidClientID.Text})

// audit records a command and its result.
func (s *Server) audit(ctx *fasthttp.RequestCtx, q *call.Request, a *call.Response, start time.Time) {
	path := string(ctx.Path())
	if a.Location != "" {
		path = a.Location
	}
	s.cfg.Audit(start, account.AuditEntry{
		At: time.Now().UTC(), Key: q.KeyName(), From: ctx.RemoteAddr().String(), Method: string(ctx.Method()), Path: path,
		Cliente: int64(q.Cliente), Status: a.Status, RequestID: q.RequestID,
	})
}
