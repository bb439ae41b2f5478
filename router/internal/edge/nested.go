package edge

import (
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/accesslog"
)

// caller implements call.Caller for one HTTP request.
type caller struct {
	server  *Server
	ctx     *fasthttp.RequestCtx
	outer   *call.Request
	account ownership.Cliente
	counted bool // the request has been counted against an account's rate limit

	// send is the nested request whose response the owner wants to see delivered, or nil. report and epoch come from that response.
	send          *call.Request
	report, epoch string
}

// serveNesting runs an action with the flag call.Nests. The action takes no slot in a pool, because its nested requests do.
func (s *Server) serveNesting(ctx *fasthttp.RequestCtx, req *call.Request, h *headers) call.Response {
	c := &caller{server: s, ctx: ctx, outer: req, account: s.impliedAccount(req)}
	if h.cliente != nil {
		var err error
		if c.account, err = ownership.ParseCliente(string(h.cliente)); err != nil {
			return req.Reject(codes.InvalidHeader)
		}
	}
	req.Caller = c
	resp := s.readAndServe(ctx, req)
	req.Caller = nil
	if c.send != nil { // until this response is delivered, the same message counts as a retry
		req.Cliente, req.Key, resp.Report, resp.Epoch = c.send.Cliente, c.send.Key, c.report, c.epoch
	}
	return resp
}

// Header implements call.Caller.
func (c *caller) Header(name string) string { return string(c.ctx.Request.Header.Peek(name)) }

// DefaultAccount implements call.Caller.
func (c *caller) DefaultAccount() ownership.Cliente { return c.account }

// Run implements call.Caller. Each nested request appears in the metrics and the access log, because the outer status hides its failure.
func (c *caller) Run(n call.Nested) call.Response {
	cfg, start := &c.server.cfg, time.Now()
	action := cfg.Actions.Route(n.Route)
	timeout := cfg.Timeout(action) // also for a file: MCP clients and proxies give up long before FileTimeout
	if n.Timeout != 0 {
		timeout = min(timeout, n.Timeout)
	}
	req := &call.Request{Action: action, Cliente: n.Cliente, Key: n.Key, RequestID: c.outer.RequestID, Deadline: start.Add(timeout),
		Args: n.Args, Body: n.Body, Grant: c.outer.Grant}
	resp := c.run(req)
	if resp.Report != "" {
		c.send, c.report, c.epoch = req, resp.Report, resp.Epoch
	}
	method, _, _ := strings.Cut(n.Route, " ")
	took := time.Since(start)
	cfg.Observe(action, resp.Status, took)
	cfg.AccessLog.Record(req, accesslog.Caller, []byte(method), &resp, took)
	return resp
}

// run applies the checks of Server.handle to a nested request, and serves it.
func (c *caller) run(req *call.Request) call.Response {
	s := c.server
	if !isIdempotencyKey([]byte(req.Key)) {
		return req.Reject(codes.InvalidRequest, invalidIdempotencyKey)
	}
	if resp, ok := s.recheckKey(c.ctx, req); !ok {
		return resp
	}
	if !c.counted && req.Cliente != 0 { // the outer request has counted against the key's limit
		c.counted = true
		if resp, ok := s.checkRate(req, ""); !ok {
			return resp
		}
	}
	return s.withinQuotas(req, func() call.Response { return s.cfg.Serve(req) })
}
