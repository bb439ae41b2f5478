// Package edge is the public HTTP server, and the only package that uses fasthttp. It turns an HTTP request into an
// authorized call.Request, and writes the call.Response.
//
// Start with Server.handle in request.go, which runs the checks in order: origin (origin.go), API key (keys.go),
// quotas (quotas.go), and then the body (body.go, attachment.go). response.go writes the result, and conn.go detects when it has
// reached the wire. nested.go applies the same checks to the requests that an action makes for its caller.
package edge

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/media/spool"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/accesslog"
	"session-manager/router/internal/cloud"
	"session-manager/router/internal/oauth"
	"session-manager/router/internal/quota"
	"session-manager/router/internal/sse"
	"session-manager/router/keys"
)

// Config configures a Server.
type Config struct {
	Actions *call.Table
	Cloud   *call.Table                           // actions of the Cloud API
	Serve   func(req *call.Request) call.Response // runs an authorized request, whose body is valid until it returns
	Timeout func(a *call.Action) time.Duration    // returns an action's timeout
	// OnDelivered is called once a response with a Report has been written to the caller. epoch is that of the owner.
	// It must not block.
	OnDelivered func(req *call.Request, report, epoch string)
	Audit       func(req *call.Request, start time.Time, e account.AuditEntry) // called after an audited request
	OnUnserved  func(req *call.Request, resp call.Response)                    // a limit has kept an authorized request from Serve; may be nil
	Observe     func(a *call.Action, status int, took time.Duration)
	OnPanic     func(req *call.Request, p any) call.Response // returns the response for a request that panicked
	EndsStream  func(req *call.Request) bool                 // reports whether a stream must end although its key is valid

	Keys            *keys.File // API keys of the public port; nil if none are required
	DefaultCliente  ownership.Cliente
	BaseURL         string // public URL of this service, https://host/path; if empty, derived from each request
	Origins         Origins
	RequestIDPrefix string // prefix of generated request IDs

	OAuth *oauth.Server // nil if no access tokens are accepted

	TrustedProxies []netip.Prefix // proxies whose X-Forwarded-For names the caller in logs

	ReadTimeout, IdleTimeout time.Duration // for reading a whole request, and for an idle connection
	MaxHeader, MaxBody       int           // size limits of a request's headers and body
	MaxFile                  int64         // size limit of an attached file
	Spool                    *spool.Spool  // holds attached files
	FileTimeout              time.Duration // timeout for a request with a file
	UploadSlack              time.Duration // how far an upload may fall behind minUploadRate, and therefore also its longest pause
	MaxStreamsPerKey         int64
	Bodies                   *fair.Pool // bytes of the bodies in memory, not counting small ones
	Operators                *fair.Pool // requests to operator routes, which tenants can't crowd out
	Tenants                  *fair.Pool // tenants' expensive requests, and those that span all accounts
	InFlight                 *quota.InFlight
	Rates                    *quota.Rates
	Receivers                *sse.Receivers
	Log                      *slog.Logger
	AccessLog                *accesslog.Log
}

// Server serves the public port and the trusted port.
type Server struct {
	cfg         Config
	public      *fasthttp.Server
	trusted     *fasthttp.Server
	requests    sync.Pool // of *call.Request
	bodyBuffers sync.Pool // of *bodyBuffer
	rejections  rejectionLog
	lastHost    atomic.Pointer[string] // the last Host that passed the check on a port without keys
	lastID      atomic.Uint64
	noKeepAlive atomic.Bool
}

// New returns a server that isn't listening yet. baseCtx must last until the process shuts down.
func New(baseCtx context.Context, cfg Config) *Server {
	s := &Server{cfg: cfg, rejections: rejectionLog{log: cfg.Log, proxies: cfg.TrustedProxies}}
	s.requests.New = func() any { return new(call.Request) }
	s.bodyBuffers.New = func() any { return &bodyBuffer{server: s} }
	s.public, s.trusted = s.port(baseCtx, cfg.Keys == nil), s.port(baseCtx, true)
	if cfg.Keys != nil {
		cfg.Keys.OnChange(cfg.Receivers.Recheck)
	}
	return s
}

// port returns the server for one port. Callers of a trusted port need no key. Only the port decides that: behind a
// load balancer or a local proxy all callers share one source address, and anyone can forge X-Forwarded-For.
func (s *Server) port(baseCtx context.Context, trusted bool) *fasthttp.Server {
	return &fasthttp.Server{
		Handler:                      func(ctx *fasthttp.RequestCtx) { s.serve(baseCtx, ctx, trusted) },
		ExpectHandler:                func(ctx *fasthttp.RequestCtx) int { return s.handleExpect(baseCtx, ctx, trusted) },
		ErrorHandler:                 s.malformed,
		Name:                         serverName,
		ReadTimeout:                  s.cfg.ReadTimeout,
		WriteTimeout:                 s.cfg.ReadTimeout,
		IdleTimeout:                  s.cfg.IdleTimeout,
		StreamRequestBody:            true,
		MaxRequestBodySize:           prefetchSize,
		ReadBufferSize:               s.cfg.MaxHeader,
		CloseOnShutdown:              true,
		NoDefaultServerHeader:        true,
		Logger:                       discardLogger{},
		DisablePreParseMultipartForm: true,
		LazyRequestTime:              true,
		KeepHijackedConns:            true, // otherwise each stream would hold on to its request's buffers
	}
}

// serverName is the value of the Server header.
const serverName = "session-manager"

// discardLogger drops fasthttp's log lines, which concern single connections.
type discardLogger struct{}

func (discardLogger) Printf(string, ...any) {}

// Serve serves the public port. It returns nil after Shutdown.
func (s *Server) Serve(l net.Listener) error {
	return ignoreClosed(s.public.Serve(listener{l}))
}

// ServeTrusted serves callers that need no key. It returns nil after Shutdown.
func (s *Server) ServeTrusted(l net.Listener) error {
	return ignoreClosed(s.trusted.Serve(listener{l}))
}

// ServeConn serves one connection as if it had reached the public port.
func (s *Server) ServeConn(c net.Conn) error { return s.public.ServeConn(c) }

func ignoreClosed(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// DisableKeepAlive makes every response close its connection, so that a load balancer sends the next request to another
// node.
func (s *Server) DisableKeepAlive() { s.noKeepAlive.Store(true) }

// Shutdown closes both ports and waits for requests in flight, or until ctx is done.
func (s *Server) Shutdown(ctx context.Context) error {
	s.DisableKeepAlive()
	return errors.Join(s.public.ShutdownWithContext(ctx), s.trusted.ShutdownWithContext(ctx))
}

// Malformed is the action under which unreadable requests are counted.
var Malformed = &call.Action{Name: "malformed"}

// requestID returns the caller's request ID if it is valid, and a new one otherwise.
func (s *Server) requestID(id []byte) string {
	if len(id) > 0 && len(id) <= maxRequestID && isVisibleASCII(id) {
		return string(id)
	}
	var space [64]byte
	return string(strconv.AppendUint(append(space[:0], s.cfg.RequestIDPrefix...), s.lastID.Add(1), 10))
}

// handleExpect handles "Expect: 100-continue", so that a request can be rejected before its body is sent.
func (s *Server) handleExpect(baseCtx context.Context, ctx *fasthttp.RequestCtx, trusted bool) int {
	s.allowWrite(ctx)
	var h headers
	h.read(&ctx.Request.Header)
	req := &call.Request{RequestID: s.requestID(h.requestID)}
	resp, ok := s.admit(ctx, req, &h, trusted)
	action, _ := s.find(ctx.Method(), ctx.Path(), &h)
	if ok && !trusted && (action == nil || action.Scope != 0) {
		resp, ok = s.authenticate(baseCtx, ctx, req, &h)
	}
	if ok && ctx.Request.Header.ContentLength() <= s.maxBodySize(action) {
		return fasthttp.StatusContinue
	}
	if ok {
		resp = rejectUnread(req, tooLargeError(action))
	}
	if h.isCloud {
		resp = cloud.TranslateError(req, resp)
	}
	s.write(ctx, req, &h, &resp)
	s.cfg.Observe(Malformed, resp.Status, 0)
	req.Action = action
	s.cfg.AccessLog.Record(req, accesslog.Caller, ctx.Method(), &resp, 0)
	return resp.Status
}

// malformed responds to input that can't be read as a request.
func (s *Server) malformed(ctx *fasthttp.RequestCtx, err error) {
	s.allowWrite(ctx)
	linger(ctx.Conn())
	req := &call.Request{RequestID: s.requestID(nil)}
	resp := rejectUnread(req, err)
	s.write(ctx, req, &headers{}, &resp)
	ctx.Response.Header.SetConnectionClose()
	s.cfg.Observe(Malformed, resp.Status, 0)
	s.cfg.AccessLog.Record(req, accesslog.Caller, nil, &resp, 0)
}

// allowWrite extends the write deadline for a response sent outside the handler. fasthttp leaves the previous
// response's deadline in place, which has expired on an idle connection.
func (s *Server) allowWrite(ctx *fasthttp.RequestCtx) {
	_ = ctx.Conn().SetWriteDeadline(time.Now().Add(s.cfg.ReadTimeout)) // if this fails, so does the write
}
