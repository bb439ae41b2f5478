// Package netguard prevents server-side request forgery (SSRF): it stops callers from making the nodes connect to
// private addresses through webhooks, file URLs and tenants' proxies. Guard.Check validates a URL up front, and
// Guard.Dialer enforces the rule for every connection.
package netguard

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"syscall"

	"code.dny.dev/ssrf"

	"session-manager/node/lib/lograte"
)

// ErrPrivate means that a URL leads to a private, loopback or link-local address, which the caller couldn't reach directly, or that its
// name doesn't resolve. Callers can't tell which: they would learn the names in the nodes' network. The log has the cause.
var ErrPrivate = errors.New("the host has no public address")

// errLookupTimeout is the only failure of a lookup that differs from ErrPrivate, because callers can measure a timeout anyway. SERVFAIL
// must not differ: a name server that is cut off from the internet returns it for every name except the private ones that exist.
var errLookupTimeout = errors.New("the DNS lookup timed out")

// Guard decides which addresses nodes may connect to on a caller's behalf. The zero Guard allows all.
type Guard struct {
	guardian *ssrf.Guardian
	loopback bool         // allow loopback addresses as well as public ones
	log      *slog.Logger // may be nil
	throttle *lograte.Limiter
}

// New returns a guard that allows only public addresses, or all of them if allowPrivate is set.
func New(allowPrivate bool) Guard {
	if allowPrivate {
		return Guard{}
	}
	return Guard{guardian: ssrf.New(ssrf.WithAnyPort())}
}

// NewLocal returns a guard that allows public and loopback addresses. It is for nodes whose callers are all on the same
// machine, and could connect to its loopback addresses themselves.
func NewLocal() Guard {
	return Guard{loopback: true, guardian: ssrf.New(ssrf.WithAnyPort())}
}

// WithLogger returns a copy of the guard that logs the cause of each rejection.
func (g Guard) WithLogger(log *slog.Logger) Guard {
	g.log, g.throttle = log, new(lograte.Limiter)
	return g
}

// Check returns ErrPrivate if the text of the URL shows that its host isn't public. It doesn't resolve names, because
// the result would tell callers which names exist in the nodes' network. Dialer enforces the rule for each connection.
func (g Guard) Check(u *url.URL) error {
	if g.guardian == nil {
		return nil
	}
	host := strings.ToLower(strings.TrimSuffix(u.Hostname(), "."))
	if a, err := netip.ParseAddr(host); err == nil {
		if !g.allowsLoopback(a) && g.guardian.SafeAddr(target(a)) != nil {
			return ErrPrivate
		}
		return nil
	}
	last := host[strings.LastIndexByte(host, '.')+1:]
	if g.loopback && last == "localhost" {
		return nil
	}
	if last == host || slices.Contains(localDomains, last) {
		return ErrPrivate
	}
	return nil
}

// IsPublic reports whether the address of a connection is one that every guard allows.
func IsPublic(remote net.Addr) bool {
	a, err := netip.ParseAddrPort(remote.String())
	return err == nil && ssrf.New().SafeAddr(target(a.Addr())) == nil
}

// allowsLoopback reports whether a is a loopback address and the guard allows those.
func (g Guard) allowsLoopback(a netip.Addr) bool { return g.loopback && a.Unmap().IsLoopback() }

// target returns the IPv4 address embedded in a NAT64 (RFC 6052) or IPv4-mapped address, or else the address itself.
func target(a netip.Addr) netip.Addr {
	if ssrf.IPv6NAT64Prefix.Contains(a) {
		b := a.As16()
		return netip.AddrFrom4([4]byte(b[12:]))
	}
	return a.Unmap()
}

// localDomains are the top-level domains reserved for local networks (RFC 6761, RFC 6762, ICANN's .internal), and those
// commonly used by home routers.
var localDomains = []string{"localhost", "local", "internal", "lan", "home", "corp", "localdomain", "intranet", "private"}

// reject logs why a host is rejected, and returns ErrPrivate.
func (g Guard) reject(host string, cause error) error {
	if g.log != nil {
		g.throttle.Log(g.log, slog.LevelWarn, "a URL of a caller leads to no public address", cause, "host", host)
	}
	return ErrPrivate
}

// Dialer returns the dialer's DialContext, restricted to the addresses that the guard allows. For others, and for names
// that don't resolve, the error wraps ErrPrivate, unless the lookup timed out.
func (g Guard) Dialer(d net.Dialer) func(ctx context.Context, network, address string) (net.Conn, error) {
	if g.guardian == nil {
		return d.DialContext
	}
	d.Control = g.control
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := d.DialContext(ctx, network, address)
		lookup, unresolved := errors.AsType[*net.DNSError](err)
		switch {
		case unresolved && lookup.IsTimeout:
			return nil, &net.OpError{Op: "dial", Net: network, Err: errLookupTimeout}
		case errors.Is(err, ErrPrivate), unresolved && ctx.Err() == nil:
			return nil, &net.OpError{Op: "dial", Net: network, Err: g.reject(address, err)}
		}
		return conn, err
	}
}

// control implements net.Dialer.Control, which is called with each address before it is dialed.
func (g Guard) control(network, address string, c syscall.RawConn) error {
	if a, err := netip.ParseAddrPort(address); err == nil {
		if g.allowsLoopback(a.Addr()) {
			return nil
		}
		address = netip.AddrPortFrom(target(a.Addr()), a.Port()).String()
	}
	if err := g.guardian.Safe(network, address, c); err != nil {
		return fmt.Errorf("%w: %w", ErrPrivate, err)
	}
	return nil
}

// SafeMessage returns the text of a request error in a form that the API caller may see. It omits the URL, which may
// contain a secret, and the addresses of both ends and of the name server.
func SafeMessage(err error) string {
	if name, ok := errors.AsType[*net.DNSError](err); ok {
		return "the name " + name.Name + " does not resolve"
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		return op.Err.Error()
	}
	if request, ok := errors.AsType[*url.Error](err); ok {
		return request.Err.Error()
	}
	return err.Error()
}
