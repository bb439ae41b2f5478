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

// Origins say from where pages in browsers may call. A page of anywhere can make its own name that of
// this machine (DNS rebinding), and then calls as if it were ours. Where callers need no key, the name that
// they call by must be one that cannot be rebound: an address, a name without a dot, or one of Hosts.
type Origins struct {
	Hosts []string // names by which ports without keys may be called, beside those
	Pages []string // origins whose pages may call, as browsers write them: https://hub.example
}

// Refuses returns why a request to a port without keys is refused, or nil if it is not. Host and origin are as in its
// head.
func (o Origins) Refuses(host, origin string) *codes.Code {
	if host != "" && !o.allowsHost(host) { // a browser always says one
		return codes.HostNotAllowed
	}
	if origin != "" && !sameOrigin(origin, host) && !slices.Contains(o.Pages, origin) {
		return codes.OriginNotAllowed
	}
	return nil
}

func (o Origins) allowsHost(host string) bool {
	name := hostName(host)
	if _, err := netip.ParseAddr(name); err == nil || strings.IndexFunc(name, notOfALabel) < 0 {
		return true
	}
	return slices.ContainsFunc(o.Hosts, func(allowed string) bool { return strings.EqualFold(allowed, name) })
}

// notOfALabel reports whether a character cannot stand in a single label of a name.
func notOfALabel(c rune) bool {
	return !(c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '-' || c == '_')
}

// hostName returns a Host without its port and brackets.
func hostName(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		return name
	}
	return strings.TrimSuffix(strings.TrimPrefix(host, "["), "]")
}

// sameOrigin reports whether a page of the origin came from the host that it calls. A port that is the
// scheme's own is not written.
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
	corsHeaders = "Authorization, Content-Type, Idempotency-Key, Prefer, X-API-Key, X-Cliente-Id, X-Request-Id, Last-Event-ID"
	corsExposed = "Content-Disposition, Idempotent-Replayed, Retry-After, X-Request-Id, X-Session-Owner, X-Session-Epoch, " +
		"X-Session-Error, X-Ignored-Fields"
	corsSeconds = "600" // that a browser may remember the answer to a preflight
)

// admit judges a request by where it comes from, before anything else is done for it. If it returns false, it answers the request.
// trusted: no API key is asked for.
func (s *Server) admit(ctx *fasthttp.RequestCtx, q *call.Call, h *head, trusted bool) (a call.Answer, ok bool) {
	if trusted {
		host := ctx.Request.Header.Host()
		last := s.lastHost.Load() // nearly all requests call by the same name
		if len(h.origin) > 0 || last == nil || string(host) != *last || !bytes.Equal(ctx.URI().Host(), host) {
			code := s.cfg.Origins.Refuses(string(host), string(h.origin))
			if code == nil && !bytes.Equal(ctx.URI().Host(), host) { // the URI names one too
				code = s.cfg.Origins.Refuses(string(ctx.URI().Host()), "")
			}
			if code != nil {
				return q.Refuse(code), false
			}
			if len(h.origin) == 0 {
				s.lastHost.Store(new(string(host)))
			}
		}
		// An image or a script of another page comes without its origin. Such a page may link here.
		if string(h.fetchSite) == "cross-site" && len(h.origin) == 0 && string(h.fetchMode) != "navigate" {
			return q.Refuse(codes.OriginNotAllowed), false
		}
	}
	if h.asksForMethod != nil && ctx.IsOptions() && slices.Contains(s.cfg.Origins.Pages, string(h.origin)) {
		return call.NoContent, false
	}
	if h.twice != "" {
		return h.refuse(q), false
	}
	return a, true
}

// permitPage tells a browser whether the page may read the answer, and what else it may ask for where it wants to know.
func (s *Server) permitPage(ctx *fasthttp.RequestCtx, h *head) {
	to := &ctx.Response.Header
	to.Add(fasthttp.HeaderVary, fasthttp.HeaderOrigin)
	if !slices.Contains(s.cfg.Origins.Pages, string(h.origin)) {
		return
	}
	to.SetBytesV(fasthttp.HeaderAccessControlAllowOrigin, h.origin)
	to.Set(fasthttp.HeaderAccessControlExposeHeaders, corsExposed)
	if h.asksForMethod != nil && ctx.IsOptions() {
		to.Set(fasthttp.HeaderAccessControlAllowMethods, corsMethods)
		to.Set(fasthttp.HeaderAccessControlAllowHeaders, corsHeaders)
		to.Set(fasthttp.HeaderAccessControlMaxAge, corsSeconds)
	}
}
