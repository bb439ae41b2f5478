package main

import (
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"os"
	"strings"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/account"
)

// checkAddresses validates the flags that configure addresses, and rejects those that would expose the node
// unintentionally.
func (c *serveCmd) checkAddresses(o *app.Options) error {
	for _, network := range c.TrustedProxy {
		prefix, err := netip.ParsePrefix(network)
		if err != nil {
			return fmt.Errorf("--trusted-proxy: %q is not a network, such as 10.0.0.0/8 or 127.0.0.1/32", network)
		}
		o.TrustedProxies = append(o.TrustedProxies, prefix)
	}

	for _, host := range c.AllowedHost {
		if host == "" || strings.ContainsAny(host, "*/:@ ") {
			return fmt.Errorf("--allowed-host: %q is not a host name", host)
		}
	}
	for _, origin := range c.CORSOrigin {
		u, err := url.Parse(origin)
		if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" || u.Scheme+"://"+u.Host != origin {
			return fmt.Errorf("--cors-origin: %q is not http://HOST[:PORT] or https://HOST[:PORT]", origin)
		}
	}
	if u, err := account.ParseURL(c.PublicURL); c.PublicURL != "" && (err != nil || u.User != nil || u.RawQuery+u.Fragment != "") {
		return fmt.Errorf("--public-url: %q is not https://HOST[:PORT][/PATH]", c.PublicURL)
	}
	o.PublicURL = strings.TrimRight(c.PublicURL, "/")
	if c.MaxConnections < 0 {
		return fmt.Errorf("--max-connections: must not be negative, got %d", c.MaxConnections)
	}
	if c.MaxConnectionsPerSource < 0 {
		return fmt.Errorf("--max-connections-per-source: must not be negative, got %d", c.MaxConnectionsPerSource)
	}
	for flag, address := range map[string]string{
		"listen": o.Listen, "trusted-listen": o.TrustedListen, "peer-listen": o.PeerListen, "gossip-listen": o.GossipListen,
		"peer-advertise": o.PeerAdvertise, "gossip-advertise": o.GossipAdvertise, "pprof-listen": o.ProfileListen,
	} {
		if address == "" {
			continue
		}
		if err := checkHostPort(address); err != nil {
			if flag == "listen" && os.Getenv("PORT") != "" && c.Listen != address {
				flag = "listen (from the PORT environment variable)"
			}
			return fmt.Errorf("--%s: %w", flag, err)
		}
	}
	if strings.TrimSpace(c.NodeName) == "" || strings.ContainsAny(c.NodeName, "/ \t\n") {
		return fmt.Errorf("--node-name: %q must not be empty or contain slashes or spaces", c.NodeName)
	}
	if !isLoopback(o.Listen) && !c.requiresKey() && !c.Insecure {
		return fmt.Errorf("--listen: %s is reachable from other machines; pass --api-keys-file or --admin-key-file, "+
			"or --insecure if a firewall protects it", o.Listen)
	}
	// A specific address limits who can call. The wildcard address would trust every network that the machine ever
	// joins.
	if isWildcard(o.TrustedListen) && !c.Insecure {
		return fmt.Errorf("--trusted-listen: %s binds all interfaces; "+
			"use the address of a trusted network, or pass --insecure", o.TrustedListen)
	}
	if o.ProfileListen != "" && !isLoopback(o.ProfileListen) {
		return fmt.Errorf("--pprof-listen: %s is reachable from other machines and requires no key; "+
			"use a loopback address", o.ProfileListen)
	}
	return nil
}

// checkHostPort returns an error unless address is HOST:PORT with a valid port.
func checkHostPort(address string) error {
	_, port, err := net.SplitHostPort(address)
	if err != nil || port == "" {
		return fmt.Errorf("%q is not HOST:PORT", address)
	}
	if _, err := net.LookupPort("tcp", port); err != nil {
		return fmt.Errorf("%q: port %s must be between 0 and 65535", address, port)
	}
	return nil
}

// isLoopback reports whether address is reachable only from this machine.
func isLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	if host == "localhost" {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.IsLoopback()
}

// isWildcard reports whether address binds all interfaces.
func isWildcard(address string) bool {
	host, _, err := net.SplitHostPort(address)
	ip, parseErr := netip.ParseAddr(host)
	return err == nil && (host == "" || parseErr == nil && ip.Unmap().IsUnspecified())
}
