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

// serve serves a caller's request. life ends with the process.
func (s *Server) serve(life context.Context, ctx *fasthttp.RequestCtx, trusted bool) {
	var h head
	h.read(&ctx.Request.Header)
	begun := ctx.Time()
	q := s.calls.Get().(*call.Call)
	*q = call.Call{RequestID: s.name(h.requestID)}
	isHead := ctx.IsHead()
	a := s.answer(life, ctx, q, &h, trusted)
	if h.isCloud {
		a = cloud.Refusal(q, a)
	}
	if ctx.Request.IsBodyStream() {
		linger(ctx.Conn())
	}
	ctx.Response.SkipBody = isHead
	s.write(ctx, q, &h, &a)
	took := time.Since(begun)
	s.cfg.Observe(q.Action, a.Status, took)
	s.cfg.AccessLog.Record(q, accesslog.Caller, ctx.Method(), a.Status, took)
	if a.Stream == nil && a.Report == "" { // else it is still needed
		s.calls.Put(q)
	}
}

// answer finds out what a request asks for, whether its caller may have that, and what is answered. The order of the checks counts: whoever
// has no key learns nothing, and nobody's body is read before that.
func (s *Server) answer(life context.Context, ctx *fasthttp.RequestCtx, q *call.Call, h *head, trusted bool) (a call.Answer) {
	defer func() {
		if p := recover(); p != nil {
			a = s.cfg.Panicked(q, p)
			ctx.SetConnectionClose()
		}
	}()
	if a, ok := s.admit(ctx, q, h, trusted); !ok {
		return a
	}
	method, path := ctx.Method(), ctx.Path()
	if ctx.IsHead() { // which is a GET, whose answer goes without its body
		method = []byte(fasthttp.MethodGet)
	}
	action, part := s.find(method, path, h)
	q.Action = action
	begun := ctx.Time()
	if action != nil {
		q.Deadline = begun.Add(s.cfg.Limit(action))
		if action.Scope == 0 {
			q.Part(part)
			return s.cfg.Serve(q)
		}
	}
	if h.isCloud {
		h.readToken(ctx)
	}
	if !trusted {
		if a, ok := s.authenticate(life, ctx, q, h); !ok {
			return a
		}
	}
	if action == nil {
		return s.notFound(q, string(trimmed(path)))
	}
	forOwner := action.Owner != nil || action.Is&call.Cloud != 0
	if q.Key = string(h.key); forOwner && (len(h.key) > maxKey || !visible(h.key)) {
		return q.Refuse(codes.InvalidRequest, "Idempotency-Key must be 1 to 255 visible ASCII characters")
	}
	if a, ok := s.parameters(ctx, q, h, part); !ok {
		return a
	}
	s.introduce(ctx, q, h)
	h.isPrivate = true
	if q.Grant != nil {
		if a, ok := s.permit(ctx, q); !ok {
			return a
		}
	}
	if s.cfg.Rates != nil {
		if wait := s.cfg.Rates.Wait(q.KeyName(), q.Cliente); wait > 0 {
			return q.RefuseFor(wait, codes.RateLimited, "Too many requests a second (--rate-limit) - retry after Retry-After")
		}
	}
	isOperators := action.Scope&(keys.Operator|keys.Metrics) != 0
	if isOperators || action.Scope == keys.Webhooks || action.Account == call.NoAccount || action.Is&call.Large != 0 {
		among, share := s.cfg.Operators, s.cfg.Few // operators have theirs, whatever tenants do
		if !isOperators {
			among, share = s.cfg.Tenants, s.cfg.Few/4
		}
		if !among.Take(q.KeyName(), 1, s.cfg.Few, share) {
			return q.Refuse(codes.ServerBusy)
		}
		defer among.GiveBack(q.KeyName(), 1)
	}
	if forOwner && q.Cliente != 0 {
		tally := s.cfg.InFlight.Begin(q.Cliente)
		if tally == nil {
			return q.Refuse(codes.SessionBusy)
		}
		defer tally.End()
	}
	if action.Is&call.Long != 0 && q.Grant != nil && int64(s.cfg.Receivers.Of(q.KeyName())) >= quota.Most(s.cfg.StreamsOfKey) {
		return q.Refuse(codes.ServerBusy,
			"This key has too many streams of events at this node - one for all clientes, without X-Cliente-Id, takes the place of many")
	}
	if action.Is&call.Body != 0 {
		b, refused := s.body(ctx, q)
		if b == nil {
			return refused
		}
		defer b.release()
		if a, ok := s.recheckKey(ctx, q); !ok {
			return a
		}
	} else if ctx.Request.IsBodyStream() {
		ctx.Request.ResetBody() // fasthttp drops it
	}
	if a = s.cfg.Serve(q); a.Status == codes.Forbidden.Status && a.Lacks != 0 {
		s.refusals.add(ctx, q, "its key does not allow that", "cliente", q.Cliente, "scope", a.Lacks.String())
	}
	if action.Is&call.Audited != 0 || a.Started {
		s.audit(ctx, q, &a, begun)
	}
	return a
}

// find returns the action of a request, and the argument that its path holds.
func (s *Server) find(method, path []byte, h *head) (*call.Action, call.Arg) {
	path = trimmed(path)
	if path, h.isCloud = cloud.Path(path); h.isCloud {
		return s.cfg.Cloud.Find(method, path)
	}
	return s.cfg.Actions.Find(method, path)
}

// trimmed returns a path without slashes at its end.
func trimmed(path []byte) []byte {
	if path = bytes.TrimRight(path, "/"); len(path) == 0 {
		return []byte("/")
	}
	return path
}

// notFound refuses a request for which there is no action.
func (s *Server) notFound(q *call.Call, path string) call.Answer {
	methods := s.cfg.Actions.Methods(path)
	if len(methods) == 0 {
		return q.Refuse(codes.NotFound)
	}
	allow := strings.Join(methods, ", ")
	a := q.Refuse(codes.MethodNotAllowed, "This route takes "+allow)
	a.Allow = allow
	return a
}

// parameters reads which account the request is for, and the arguments of its action. If it returns false, it refuses the request.
func (s *Server) parameters(ctx *fasthttp.RequestCtx, q *call.Call, h *head, part call.Arg) (a call.Answer, ok bool) {
	cliente, hasCliente := string(h.cliente), h.cliente != nil
	if !hasCliente && s.cfg.DefaultCliente != 0 && (q.Action.Account == call.ByHeader || q.Action.Is&call.Long != 0) {
		cliente, hasCliente = s.cfg.DefaultCliente.String(), true
	}
	c, code := q.Action.Cliente(cliente, hasCliente, part.Value)
	if code == codes.InvalidClientID {
		return invalidClientID, false
	} else if code != nil {
		return q.Refuse(code), false
	}
	q.Cliente = c
	q.Part(part)
	if query := ctx.URI().QueryString(); len(query) > 0 {
		for name, value := range ctx.QueryArgs().All() {
			if !q.Action.Takes(string(name)) {
				if q.Action.Is&(call.Contract|call.Cloud) != 0 {
					continue // as ever
				}
				return q.UnknownParameter(string(name)), false
			}
			q.Args = append(q.Args, call.Arg{Name: string(name), Value: string(value)})
		}
	}
	if len(h.prefer) > 0 && q.Action.Is&call.Keyed != 0 {
		q.Args = append(q.Args, call.Arg{Name: call.Wait, Value: strconv.Itoa(call.ParsePrefer(string(h.prefer)))})
	}
	if len(h.lastEvent) > 0 && q.Action.Is&call.Long != 0 {
		q.Args = append(q.Args, call.Arg{Name: call.LastEvent, Value: string(h.lastEvent)})
	}
	if len(h.accept) > 0 && q.Action.Is&call.Picture != 0 {
		q.Args = append(q.Args, call.Arg{Name: call.Accept, Value: string(h.accept)})
	}
	return a, true
}

// invalidClientID is what the hub's front-end knows.
var invalidClientID = call.JSON(codes.InvalidClientID.Status, struct {
	OK      bool   `json:"ok"`
	Error   string `json:"error"`
	Message string `json:"message"`
}{false, codes.InvalidClientID.Name, codes.InvalidClientID.Text})

// audit says who has ordered what, and what became of it.
func (s *Server) audit(ctx *fasthttp.RequestCtx, q *call.Call, a *call.Answer, begun time.Time) {
	path := string(ctx.Path())
	if a.Location != "" {
		path = a.Location
	}
	s.cfg.Audit(begun, account.Act{
		At: time.Now().UTC(), Key: q.KeyName(), From: ctx.RemoteAddr().String(), Method: string(ctx.Method()), Path: path,
		Cliente: int64(q.Cliente), Status: a.Status, RequestID: q.RequestID,
	})
}
