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

func (c *serveCmd) addresses(o *app.Options) error {
	for _, host := range c.AllowedHost {
		if host == "" || strings.ContainsAny(host, "*/:@ ") {
			return fmt.Errorf("--allowed-host: %q is not a name", host)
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
		return fmt.Errorf("--max-connections: %d is negative", c.MaxConnections)
	}
	if c.MaxConnectionsPerSource < 0 {
		return fmt.Errorf("--max-connections-per-source: %d is negative", c.MaxConnectionsPerSource)
	}
	for flag, address := range map[string]string{
		"listen": o.Listen, "trusted-listen": o.TrustedListen, "peer-listen": o.PeerListen, "gossip-listen": o.GossipListen,
		"peer-advertise": o.PeerAdvertise, "gossip-advertise": o.GossipAdvertise, "pprof-listen": o.ProfileListen,
	} {
		if address == "" {
			continue
		}
		if err := hostPort(address); err != nil {
			if flag == "listen" && os.Getenv("PORT") != "" && c.Listen != address {
				flag = "listen, by PORT in the environment"
			}
			return fmt.Errorf("--%s: %w", flag, err)
		}
	}
	if strings.TrimSpace(c.NodeName) == "" || strings.ContainsAny(c.NodeName, "/ \t\n") {
		return fmt.Errorf("--node-name: %q is empty, or has a slash or a space in it", c.NodeName)
	}
	if !loopback(o.Listen) && c.APIKeysFile == "" && !c.Insecure {
		return fmt.Errorf("--listen: %s can be reached from other machines: give --api-keys-file, "+
			"or --insecure where a firewall stands between", o.Listen)
	}
	// One address is a choice of callers; all of them are whatever network comes along.
	if everywhere(o.TrustedListen) && !c.Insecure {
		return fmt.Errorf("--trusted-listen: %s is every address of this machine: "+
			"name the one whose callers are trusted, or give --insecure", o.TrustedListen)
	}
	if o.ProfileListen != "" && !loopback(o.ProfileListen) {
		return fmt.Errorf("--pprof-listen: %s can be reached from other machines, and nobody is asked for a key there: "+
			"name a loopback address", o.ProfileListen)
	}
	return nil
}

// hostPort refuses what is not HOST:PORT with a port that there is.
func hostPort(address string) error {
	_, port, err := net.SplitHostPort(address)
	if err != nil || port == "" {
		return fmt.Errorf("%q is not HOST:PORT", address)
	}
	if _, err := net.LookupPort("tcp", port); err != nil {
		return fmt.Errorf("%q: port %s is not from 0 to 65535", address, port)
	}
	return nil
}

// loopback says whether only this machine reaches the address.
func loopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	if host == "localhost" {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.IsLoopback()
}

// everywhere says whether the address stands for all those of this machine.
func everywhere(address string) bool {
	host, _, err := net.SplitHostPort(address)
	ip, notIP := netip.ParseAddr(host)
	return err == nil && (host == "" || notIP == nil && ip.Unmap().IsUnspecified())
}
