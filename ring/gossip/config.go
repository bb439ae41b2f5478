package gossip

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/hashicorp/memberlist"
)

// secretSize is the key size of AES-256. memberlist would also accept 16 and 24 bytes.
const secretSize = 32

// pushPull is the interval at which a node exchanges its whole state with another. That is a last resort: keepJoined
// does so sooner with a node that is registered in etcd but missing from gossip.
const pushPull = 30 * time.Second

// resolveTimeout limits the lookup of one host name.
const resolveTimeout = 5 * time.Second

// Config holds the settings of a gossip member.
type Config struct {
	Name string // unique in the cluster, stable across restarts
	Bind string // host:port, UDP and TCP; port 0: any free one
	// Advertise is the host:port that other nodes dial. Port 0 means the bound port. If Advertise is empty, the bound
	// address is used, or this machine's first private address if that is 0.0.0.0.
	Advertise string
	// Secrets are AES-256 keys of 32 bytes each. The first encrypts, and all decrypt. Without any, gossip is
	// unencrypted and anyone can join.
	Secrets [][]byte
	Seeds   func() []string // returns the addresses of the other nodes; called every 10 s
	Alone   bool            // no other node can join, so periodic probes and gossip are off
	Log     *slog.Logger
}

// memberlist returns the library's configuration, without the delegates.
func (c Config) memberlist() (*memberlist.Config, error) {
	if c.Name == "" {
		return nil, errors.New("gossip: the node's name is empty")
	}
	for _, secret := range c.Secrets {
		if len(secret) != secretSize {
			return nil, fmt.Errorf("gossip: the secret has %d bytes, must have %d", len(secret), secretSize)
		}
	}
	mc := memberlist.DefaultLANConfig()
	mc.Name = c.Name
	if len(c.Secrets) > 0 {
		ring, err := memberlist.NewKeyring(c.Secrets, c.Secrets[0])
		if err != nil {
			return nil, fmt.Errorf("gossip: %w", err)
		}
		mc.Keyring = ring
	}
	if err := c.addresses(mc); err != nil {
		return nil, err
	}

	// Detecting a crash takes the wait for the next probe (0-1 s, more if other nodes are probed first), its timeout (1
	// s, including indirect probes) and the suspicion period (2 s). With the LAN defaults it takes 5.4-7.6 s, longer
	// than the dead node's lease.
	mc.ProbeInterval = time.Second
	mc.ProbeTimeout = 250 * time.Millisecond // for the direct ping; about 100 times a round trip within a data center
	mc.SuspicionMult = 2                     // suspect a node for 2 * max(1, log10(N)) * ProbeInterval
	// A node that is slow itself stretches its probes to at most 2 s. The default would allow 8 s.
	mc.AwarenessMaxMultiplier = 2
	mc.GossipInterval = 250 * time.Millisecond
	mc.PushPullInterval = pushPull
	mc.TCPTimeout = 2 * time.Second // an unresponsive seed must not delay the others
	// A node that restarts at another address reclaims its name as soon as it is found dead. 0 would mean never.
	mc.DeadNodeReclaimTime = time.Nanosecond
	mc.EnableCompression = false // probes are too small to shrink, and each attempt allocates 64 KB
	mc.DNSConfigPath = ""        // seeds are addresses

	if c.Alone {
		mc.ProbeInterval, mc.GossipInterval, mc.PushPullInterval = 0, 0, 0
	}
	mc.LogOutput = logWriter{c.Log}
	return mc, nil
}

func (c Config) addresses(mc *memberlist.Config) error {
	var err error
	if mc.BindAddr, mc.BindPort, err = resolve(c.Bind); err != nil {
		return fmt.Errorf("gossip address %q: %w", c.Bind, err)
	}
	mc.AdvertisePort = mc.BindPort
	if c.Advertise == "" {
		if net.ParseIP(mc.BindAddr).IsUnspecified() && mc.BindAddr != "0.0.0.0" {
			return fmt.Errorf("gossip address %q is all of this machine's: say which one others dial", c.Bind)
		}
		return nil
	}
	host, port, err := resolve(c.Advertise)
	switch {
	case err != nil:
		return fmt.Errorf("advertised gossip address %q: %w", c.Advertise, err)
	case net.ParseIP(host).IsUnspecified():
		return fmt.Errorf("advertised gossip address %q: nobody can dial it", c.Advertise)
	case port != 0 && mc.BindPort == 0:
		return fmt.Errorf("advertised gossip address %q names a port, but %q binds any free one", c.Advertise, c.Bind)
	case port != 0:
		mc.AdvertisePort = port
	}
	mc.AdvertiseAddr = host
	return nil
}

// resolve splits host:port and looks up the host name, because memberlist accepts only IP addresses. An empty host
// means all IPv4 addresses.
func resolve(address string) (ip string, port int, err error) {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, err
	}
	number, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return "", 0, fmt.Errorf("port %q is not a number from 0 to 65535", text)
	}
	switch {
	case host == "":
		return "0.0.0.0", int(number), nil
	case net.ParseIP(host) != nil:
		return host, int(number), nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), resolveTimeout)
	defer cancel()
	ips, err := net.DefaultResolver.LookupIP(ctx, "ip", host)
	if err != nil {
		return "", 0, err
	}
	ipv4 := slices.IndexFunc(ips, func(ip net.IP) bool { return ip.To4() != nil })
	return ips[max(ipv4, 0)].String(), int(number), nil // IPv6 only if the name has no IPv4 address
}
