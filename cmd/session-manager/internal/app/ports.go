package app

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/go-sockaddr"
	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/etcd"
	"session-manager/node/lib/certificate"
	"session-manager/router"
	"session-manager/router/listener"
)

// ports holds a node's HTTP listeners.
type ports struct {
	public, peer net.Listener
	trusted      net.Listener // may be nil
	profile      net.Listener // may be nil
}

// listen opens the ports, with TLS on those that have a certificate. The trusted port never uses TLS, because it is
// meant for loopback and trusted networks.
func listen(ctx context.Context, o Options, d fdBudget, m *listener.Metrics) (p ports, err error) {
	defer func() {
		if err != nil {
			p.close()
		}
	}()
	for _, port := range []struct {
		name, flag, address string
		on                  *net.Listener
		cert                *certificate.Certificate
		limits              listener.Limits
	}{
		{"public", "listen", o.Listen, &p.public, o.TLS, o.connLimits(d.public, o.TLS != nil)},
		{"trusted", "trusted-listen", o.TrustedListen, &p.trusted, nil, o.connLimits(d.trusted, false)},
		{"peer", "peer-listen", o.PeerListen, &p.peer, o.PeerTLS, listener.Limits{Max: d.peers, TLS: o.PeerTLS != nil}},
		{"profile", "pprof-listen", o.ProfileListen, &p.profile, nil, listener.Limits{Max: d.profiles}},
	} {
		if port.address == "" {
			continue
		}
		var l net.Listener
		err := o.retryStartup(ctx, func() (err error) {
			if l, err = net.Listen("tcp", port.address); err != nil {
				err = configError(fmt.Errorf("--%s: %w", port.flag, err))
			}
			return err
		})
		if err != nil {
			return p, err
		}
		l = listener.New(l, port.name, port.limits, m, o.Log)
		switch {
		case port.cert == nil:
		case port.on == &p.peer && o.PeerTLSStep != etcd.PeerTLSRequire:
			l = certificate.Optional(l, port.cert.Server())
		default:
			l = tls.NewListener(l, port.cert.Server())
		}
		*port.on = l
	}
	return p, nil
}

func (p ports) close() {
	for _, l := range []net.Listener{p.public, p.trusted, p.peer, p.profile} {
		if l != nil {
			_ = l.Close()
		}
	}
}

// serve serves the ports until the router shuts down. It calls fail if a port stops earlier.
func (p ports) serve(r *router.Router, servers *sync.WaitGroup, fail func(error)) {
	for _, port := range []struct {
		on    net.Listener
		serve func(net.Listener) error
	}{{p.public, r.Serve}, {p.trusted, r.ServeTrusted}, {p.peer, r.ServePeer}} {
		if port.on == nil {
			continue
		}
		servers.Go(func() {
			if err := port.serve(port.on); err != nil {
				fail(fmt.Errorf("serve on %s: %w", port.on.Addr(), err))
			}
		})
	}
}

// certificatePollInterval is how often the certificate files are checked for changes.
const certificatePollInterval = 2 * time.Second

// followCertificates reloads renewed certificates until ctx is done, and exports their expiry times as metrics.
func (o Options) followCertificates(ctx context.Context, servers *sync.WaitGroup, registry prometheus.Registerer) {
	for port, c := range map[string]*certificate.Certificate{"public": o.TLS, "peer": o.PeerTLS, "etcd": o.Etcd.Certificate} {
		if c == nil {
			continue
		}
		registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name:        "session_manager_certificate_expires_seconds",
			Help:        "Expiry of the public, peer or etcd TLS certificate, as a Unix timestamp.",
			ConstLabels: prometheus.Labels{"port": port},
		}, func() float64 { return float64(c.Expires().Unix()) }))
		servers.Go(func() { c.Watch(ctx, certificatePollInterval, o.Log) })
	}
}

// peerClientTLS returns the TLS configuration for connections to other nodes, or nil if they are unencrypted.
func (o Options) peerClientTLS() *tls.Config {
	if o.PeerTLS == nil || o.PeerTLSStep == etcd.PeerTLSAccept {
		return nil
	}
	return o.PeerTLS.Client()
}

// peerCAs identifies the certificate authorities that this node trusts for peers.
func (o Options) peerCAs() string {
	if o.PeerTLS == nil {
		return ""
	}
	return o.PeerTLS.Authorities()
}

// origins returns the allowed hosts and origins: the configured ones, plus the host names in this node's listen
// addresses.
func (o Options) origins() router.Origins {
	hosts := slices.Clone(o.AllowedHosts)
	for _, address := range []string{o.Listen, o.TrustedListen, o.ProfileListen} {
		if name, _, err := net.SplitHostPort(address); err == nil && name != "" {
			hosts = append(hosts, name)
		}
	}
	return router.Origins{Hosts: hosts, Pages: o.CORSOrigins}
}

// advertisedAddress returns the address at which others reach a listener: the configured one if set, and otherwise the
// bound one. For a wildcard address it uses this machine's private IP, as gossip does.
func advertisedAddress(configured string, l net.Listener) (string, error) {
	if configured != "" {
		return configured, nil
	}
	bound, ok := l.Addr().(*net.TCPAddr)
	if !ok || !bound.IP.IsUnspecified() {
		return l.Addr().String(), nil
	}
	ip, err := sockaddr.GetPrivateIP()
	if err != nil || ip == "" {
		return "", fmt.Errorf("%w to advertise for %s: pass --peer-advertise (%v)", errNoAddress, l.Addr(), err)
	}
	return net.JoinHostPort(ip, strconv.Itoa(bound.Port)), nil
}

// advertisedPublic returns the address at which callers reach the public listener. If that is bound to a wildcard address, it prefers the
// host of the peer address to the machine's first private IP, which may be unreachable. A host that isn't the machine's own is used only if
// there is no private IP, as in a Kubernetes pod with a global IPv6 address.
func advertisedPublic(l net.Listener, peerAddress string) (string, error) {
	host, _, err := net.SplitHostPort(peerAddress)
	if err != nil {
		return "", err
	}

	address, err := advertisedAddress("", l)
	if address == l.Addr().String() || !errors.Is(err, errNoAddress) && !isOwnIP(host) {
		return address, err
	}

	_, port, err := net.SplitHostPort(l.Addr().String())
	return net.JoinHostPort(host, port), err
}

// isOwnIP reports whether host is the address of one of this machine's network interfaces, other than loopback.
func isOwnIP(host string) bool {
	addresses, _ := net.InterfaceAddrs() // without them, no address is known to be one
	return slices.ContainsFunc(addresses, func(address net.Addr) bool {
		network, ok := address.(*net.IPNet)
		return ok && !network.IP.IsLoopback() && network.IP.Equal(net.ParseIP(host))
	})
}
