// Package edge speaks HTTP with callers, and is the only place that knows fasthttp. It turns a request into a call.Call whose caller may
// make it, and writes the call.Answer.
//
//	edge.go      the ports, and what may go wrong at them
//	request.go   from a request to its answer, in the order of the checks
//	head.go      what headers say
//	keys.go      who calls, and what the key allows
//	cloud.go     what requests of the Cloud API's shape need besides
//	origin.go    which web pages may call
//	body.go      bodies, within a bound for all of them
//	attached.go  bodies with a file
//	uploadrate.go the minimum rate of such bodies
//	answer.go    how an answer is written; streams of events
//	conn.go      connections that know when an answer has been written
package edge

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/node/account"
	"session-manager/node/media/spool"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/accesslog"
	"session-manager/router/internal/cloud"
	"session-manager/router/internal/quota"
	"session-manager/router/internal/sse"
	"session-manager/router/keys"
)

// Config is what a Server is made of.
type Config struct {
	Actions *call.Table
	Cloud   *call.Table                        // of the Cloud API's shape
	Serve   func(q *call.Call) call.Answer     // carries out what the caller may ask for; the call's body is valid until it returns
	Limit   func(a *call.Action) time.Duration // until its answer
	// Written hears that the caller has an answer that has a Report, from an owner's epoch. It must not wait.
	Written  func(q *call.Call, report, epoch string)
	Audit    func(begun time.Time, e account.Act) // an order was answered
	Observe  func(a *call.Action, status int, took time.Duration)
	Panicked func(q *call.Call, p any) call.Answer // what the request is answered that has panicked

	Keys           *keys.File // of the public port; nil: none are asked for
	DefaultCliente ownership.Cliente
	Site           string // by which callers reach this product, as https://host/path; "": by the name that each one calls
	Origins        Origins
	RequestIDs     string // begins the names of requests that have none

	Read, Idle   time.Duration // for a whole request to arrive; of a kept connection
	Header, Body int           // bytes of a request's head, and of its body
	BodyBytes    int64         // of all requests' bodies at a time, small ones apart
	Largest      int64         // bytes of a file that comes with a request
	Spool        *spool.Spool  // for such files
	FileTime     time.Duration // from a request with a file to its answer
	Few          int64         // requests at a time that concern all accounts, or ask the store for much
	StreamsOfKey int64
	Bodies       *quota.Shares // of BodyBytes
	Operators    *quota.Shares // of Few
	Tenants      *quota.Shares // likewise
	InFlight     *quota.InFlight
	Rates        *quota.Rates
	Receivers    *sse.Receivers
	Log          *slog.Logger
	AccessLog    *accesslog.Log
}

// Server serves callers at two ports.
type Server struct {
	cfg      Config
	public   *fasthttp.Server
	trusted  *fasthttp.Server
	calls    sync.Pool // of *call.Call
	payloads sync.Pool // of *payload
	refusals refusals
	lastHost atomic.Pointer[string] // by which a port without keys was called last, and may be
	lastID   atomic.Uint64
	leaving  atomic.Bool
}

// New returns a server whose ports are closed. life ends with the process.
func New(life context.Context, cfg Config) *Server {
	s := &Server{cfg: cfg, refusals: refusals{log: cfg.Log}}
	s.calls.New = func() any { return new(call.Call) }
	s.payloads.New = func() any { return &payload{of: s} }
	s.public, s.trusted = s.port(life, cfg.Keys == nil), s.port(life, true)
	if cfg.Keys != nil {
		cfg.Keys.OnChange(cfg.Receivers.Recheck)
	}
	return s
}

// port returns the server of one port. trusted: none of its callers needs a key, which nothing but the port decides: not the address that
// a caller comes from, since behind a load balancer or a proxy on this machine all the world comes from one; not X-Forwarded-For and its
// like, which anybody can write.
func (s *Server) port(life context.Context, trusted bool) *fasthttp.Server {
	return &fasthttp.Server{
		Handler:                      func(ctx *fasthttp.RequestCtx) { s.serve(life, ctx, trusted) },
		ExpectHandler:                func(ctx *fasthttp.RequestCtx) int { return s.expected(life, ctx, trusted) },
		ErrorHandler:                 s.malformed,
		Name:                         serverName,
		ReadTimeout:                  s.cfg.Read,
		WriteTimeout:                 s.cfg.Read,
		IdleTimeout:                  s.cfg.Idle,
		StreamRequestBody:            true,
		MaxRequestBodySize:           promptBody,
		ReadBufferSize:               s.cfg.Header,
		CloseOnShutdown:              true,
		NoDefaultServerHeader:        true,
		Logger:                       quiet{},
		DisablePreParseMultipartForm: true,
		LazyRequestTime:              true,
		KeepHijackedConns:            true, // or each stream would keep its request's buffers
	}
}

// serverName is what answers have as Server.
const serverName = "session-manager"

// quiet drops fasthttp's own lines: they are about single connections.
type quiet struct{}

func (quiet) Printf(string, ...any) {}

// Serve serves callers until Shutdown; then it returns nil.
func (s *Server) Serve(l net.Listener) error {
	return served(s.public.Serve(listener{l}))
}

// ServeTrusted serves callers who need no key until Shutdown; then it returns nil.
func (s *Server) ServeTrusted(l net.Listener) error {
	return served(s.trusted.Serve(listener{l}))
}

// ServeConn serves one connection of a caller to the public port.
func (s *Server) ServeConn(c net.Conn) error { return s.public.ServeConn(c) }

func served(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// Leave makes every answer close its connection, so that the next request comes by a new one, which a load balancer opens elsewhere.
func (s *Server) Leave() { s.leaving.Store(true) }

// Shutdown closes the ports, and returns when their requests have ended, or with ctx.
func (s *Server) Shutdown(ctx context.Context) error {
	s.Leave()
	return errors.Join(s.public.ShutdownWithContext(ctx), s.trusted.ShutdownWithContext(ctx))
}

// Malformed is the action of what can't be read as a request.
var Malformed = &call.Action{Name: "malformed"}

// name returns the request's ID: the caller's, or else a new one.
func (s *Server) name(id []byte) string {
	if len(id) > 0 && len(id) <= maxRequestID && visible(id) {
		return string(id)
	}
	var space [64]byte
	return string(strconv.AppendUint(append(space[:0], s.cfg.RequestIDs...), s.lastID.Add(1), 10))
}

// expected answers a caller that asks before it sends a body (Expect: 100-continue).
func (s *Server) expected(life context.Context, ctx *fasthttp.RequestCtx, trusted bool) int {
	s.allowWrite(ctx)
	var h head
	h.read(&ctx.Request.Header)
	q := &call.Call{RequestID: s.name(h.requestID)}
	a, ok := s.admit(ctx, q, &h, trusted)
	if ok && !trusted {
		a, ok = s.authenticate(life, ctx, q, &h)
	}
	action, _ := s.find(ctx.Method(), ctx.Path(), &h)
	if ok && ctx.Request.Header.ContentLength() <= s.longest(action) {
		return fasthttp.StatusContinue
	}
	if ok {
		a = refuseUnread(q, tooLong(action))
	}
	if h.isCloud {
		a = cloud.Refusal(q, a)
	}
	s.write(ctx, q, &h, &a)
	s.cfg.Observe(Malformed, a.Status, 0)
	q.Action = action
	s.cfg.AccessLog.Record(q, accesslog.Caller, ctx.Method(), a.Status, 0)
	return a.Status
}

// malformed answers what can't be read as a request.
func (s *Server) malformed(ctx *fasthttp.RequestCtx, err error) {
	s.allowWrite(ctx)
	linger(ctx.Conn())
	q := &call.Call{RequestID: s.name(nil)}
	a := refuseUnread(q, err)
	s.write(ctx, q, &head{}, &a)
	ctx.Response.Header.SetConnectionClose()
	s.cfg.Observe(Malformed, a.Status, 0)
	s.cfg.AccessLog.Record(q, accesslog.Caller, nil, a.Status, 0)
}

// allowWrite gives the connection time for what is written before a handler has answered. fasthttp leaves the deadline
// of the answer before, which has passed on a connection that was idle, and the caller would hear nothing.
func (s *Server) allowWrite(ctx *fasthttp.RequestCtx) {
	_ = ctx.Conn().SetWriteDeadline(time.Now().Add(s.cfg.Read)) // where it fails, so does the write
}
