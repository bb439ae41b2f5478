package netguard

import (
	"bytes"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

// Check looks only at the URL and doesn't use DNS.
func TestCheckRejectsPrivateHosts(t *testing.T) {
	for host, isPublic := range map[string]bool{
		"hub.example": true, "8.8.8.8": true, "[2606:4700::1111]:443": true, "no..name": true,
		"localhost": false, "hub": false, "HUB.internal.": false, "nas.local:80": false, "127.0.0.1:80": false, "10.0.0.1": false,
		"[::1]": false, "[::ffff:10.0.0.1]": false, "169.254.169.254": false,
		"[64:ff9b::808:808]": true, "[64:ff9b::7f00:1]": false, "[64:ff9b::a00:1]": false,
	} {
		if err := New(false).Check(&url.URL{Host: host}); (err == nil) != isPublic {
			t.Errorf("%s: %v", host, err)
		}
		if err := New(true).Check(&url.URL{Host: host}); err != nil {
			t.Errorf("%s with allowPrivate: %v", host, err)
		}
	}
}

// If all callers are on the node's own machine, they may use its loopback addresses, but no other private ones.
func TestLocalGuardAllowsLoopback(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	_, port, _ := net.SplitHostPort(server.Listener.Addr().String())
	for host, allowed := range map[string]bool{
		"localhost": true, "127.0.0.1": true, "127.8.8.8": true, "[::1]": true, "hub.localhost": true, "hub.example": true,
		"hub": false, "nas.local": false, "10.0.0.1": false, "192.168.1.2": false, "169.254.169.254": false, "[fe80::1]": false, "0.0.0.0": false,
		"[::ffff:127.0.0.1]": true, "[64:ff9b::7f00:1]": false, // the NAT64 gateway's own loopback address
	} {
		if err := NewLocal().Check(&url.URL{Host: host}); (err == nil) != allowed {
			t.Errorf("%s: %v", host, err)
		}
	}
	for host, allowed := range map[string]bool{"127.0.0.1": true, "localhost": true, "0.0.0.0": false} {
		conn, err := NewLocal().Dialer(net.Dialer{})(t.Context(), "tcp", net.JoinHostPort(host, port))
		if (err == nil) != allowed || !allowed && !errors.Is(err, ErrPrivate) {
			t.Errorf("dialing %s: got %v", host, err)
		}
		if err == nil {
			_ = conn.Close()
		}
	}
}

// A caller can't tell a name in the nodes' network from one that doesn't exist. The log has the difference.
func TestRejectionsAreIndistinguishable(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	_, port, _ := net.SplitHostPort(server.Listener.Addr().String())
	for host, cause := range map[string]string{"localhost": "prohibited IP address", "no..name": "no such host"} {
		var log bytes.Buffer
		g := New(false).WithLogger(slog.New(slog.NewTextHandler(&log, nil)))
		_, err := g.Dialer(net.Dialer{})(t.Context(), "tcp", net.JoinHostPort(host, port))
		if !errors.Is(err, ErrPrivate) || SafeMessage(err) != ErrPrivate.Error() || !strings.Contains(log.String(), cause) {
			t.Errorf("%s: %v, log: %s", host, err, &log)
		}
	}
}

// On an IPv6-only machine, names resolve to NAT64 addresses. The embedded IPv4 address is what gets checked.
func TestNAT64(t *testing.T) {
	for address, isPublic := range map[string]bool{"[64:ff9b::808:808]:443": true, "[64:ff9b::a9fe:a9fe]:80": false} {
		if err := New(false).control("tcp6", address, nil); (err == nil) != isPublic {
			t.Errorf("%s: %v", address, err)
		}
	}
}
