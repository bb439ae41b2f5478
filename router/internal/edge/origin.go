package edge

import (
	"bytes"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/valyala/fasthttp"

	"session-manager/node/codes"
	"session-manager/router/call"
)

// Origins restricts requests from browsers. With DNS rebinding, any page can point its own host name at this machine
// and appear to be same-origin. A port without keys therefore accepts only hosts that can't be rebound: IP addresses,
// names without a dot, and Hosts.
type Origins struct {
	Hosts []string // additional host names allowed on ports without keys
	Pages []string // allowed CORS origins, such as https://hub.example
}

// Check returns the error code for a request to a port without keys, or nil if its Host and Origin headers are allowed.
func (o Origins) Check(host, origin string) *codes.Code {
	if host != "" && !o.allowsHost(host) { // browsers always send a Host
		return codes.HostNotAllowed
	}
	if origin != "" && !sameOrigin(origin, host) && !slices.Contains(o.Pages, origin) {
		return codes.OriginNotAllowed
	}
	return nil
}

func (o Origins) allowsHost(host string) bool {
	name := hostName(host)
	if _, err := netip.ParseAddr(name); err == nil || strings.IndexFunc(name, notLabelChar) < 0 {
		return true
	}
	return slices.ContainsFunc(o.Hosts, func(allowed string) bool { return strings.EqualFold(allowed, name) })
}

// notLabelChar reports whether c is invalid in a DNS label.
func notLabelChar(c rune) bool {
	return !(c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '-' || c == '_')
}

// hostName returns a Host without its port and brackets.
func hostName(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		return name
	}
	return strings.TrimSuffix(strings.TrimPrefix(host, "["), "]")
}

// sameOrigin reports whether origin refers to host, ignoring the scheme's default port.
func sameOrigin(origin, host string) bool {
	scheme, own, ok := strings.Cut(origin, "://")
	if !ok {
		return false
	}
	if port := map[string]string{"http": ":80", "https": ":443"}[scheme]; port != "" {
		own, host = strings.TrimSuffix(own, port), strings.TrimSuffix(host, port)
	}
	return strings.EqualFold(own, host)
}

const (
	corsMethods = "GET, HEAD, POST, PUT, PATCH, DELETE"
	corsHeaders = "Authorization, Content-Type, Idempotency-Key, Prefer, X-API-Key, X-Cliente-Id, X-Request-Id, Last-Event-ID, " +
		"Mcp-Protocol-Version, Mcp-Method, Mcp-Name, Mcp-Session-Id"
	corsExposed = "Content-Disposition, Idempotent-Replayed, Retry-After, X-Request-Id, X-Session-Owner, X-Session-Epoch, " +
		"X-Session-Error, X-Ignored-Fields, X-Will-Fail"
	corsSeconds = "600" // how long a browser may cache a preflight response
)

// admit runs the checks that precede authentication: host, origin, preflight and conflicting headers. If ok is false,
// the caller must return resp. trusted means that the port requires no key.
func (s *Server) admit(ctx *fasthttp.RequestCtx, req *call.Request, h *headers, trusted bool) (resp call.Response, ok bool) {
	if trusted {
		host := ctx.Request.Header.Host()
		last := s.lastHost.Load() // nearly all requests use the same host
		if len(h.origin) > 0 || last == nil || string(host) != *last || !bytes.Equal(ctx.URI().Host(), host) {
			code := s.cfg.Origins.Check(string(host), string(h.origin))
			if code == nil && !bytes.Equal(ctx.URI().Host(), host) { // an absolute request URI has its own host
				code = s.cfg.Origins.Check(string(ctx.URI().Host()), "")
			}
			if code != nil {
				return req.Reject(code), false
			}
			if len(h.origin) == 0 {
				s.lastHost.Store(new(string(host)))
			}
		}
		// Cross-site images and scripts are requested without an Origin. Links from other sites are allowed.
		if string(h.fetchSite) == "cross-site" && len(h.origin) == 0 && string(h.fetchMode) != "navigate" {
			return req.Reject(codes.OriginNotAllowed), false
		}
	}
	if h.preflightMethod != nil && ctx.IsOptions() && slices.Contains(s.cfg.Origins.Pages, string(h.origin)) {
		return call.NoContent, false
	}
	if h.conflict != "" {
		req.Action, _ = s.find(routeMethod(ctx), ctx.Path(), h) // the route determines the shape of the error
		return h.rejectConflict(req), false
	}
	return resp, true
}

// setCORSHeaders adds the CORS headers for an allowed origin, including those for a preflight.
func (s *Server) setCORSHeaders(ctx *fasthttp.RequestCtx, h *headers) {
	to := &ctx.Response.Header
	to.Add(fasthttp.HeaderVary, fasthttp.HeaderOrigin)
	if !slices.Contains(s.cfg.Origins.Pages, string(h.origin)) {
		return
	}
	to.SetBytesV(fasthttp.HeaderAccessControlAllowOrigin, h.origin)
	to.Set(fasthttp.HeaderAccessControlExposeHeaders, corsExposed)
	if h.preflightMethod != nil && ctx.IsOptions() {
		to.Set(fasthttp.HeaderAccessControlAllowMethods, corsMethods)
		to.Set(fasthttp.HeaderAccessControlAllowHeaders, corsHeaders)
		to.Set(fasthttp.HeaderAccessControlMaxAge, corsSeconds)
	}
}
