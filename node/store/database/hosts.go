package database

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"

	"github.com/jackc/pgx/v5/pgconn"

	"session-manager/node/ownership"
)

// errFormerPrimary means that a host accepts writes although a standby has been promoted in its place.
var errFormerPrimary = errors.New("the server is a former primary: make it a standby, or restart this node if it was restored on purpose")

// hostChoice decides which of a URL's hosts all connections of a DB use (rule 13). On its own, pgx would take the first writable one in
// the URL. After a failover it would wait for the dead host with every connection, and go back to that host once it boots.
type hostChoice struct {
	mu         sync.Mutex        // guards the fields below
	preferred  string            // the host to try first
	newest     ownership.Lineage // of the last host that was accepted
	newestHost string
}

func (h *hostChoice) current() string {
	h.mu.Lock()
	defer h.mu.Unlock()

	return h.preferred
}

func (h *hostChoice) prefer(host string) {
	h.mu.Lock()
	defer h.mu.Unlock()

	h.preferred = host
}

// accept makes host the preferred one, unless its timeline is older than that of another host that was accepted. A host may go back
// from its own timeline, which takes a restore. Rule 1 then stops the accounts until an operator accepts the backup.
func (h *hostChoice) accept(host string, lineage ownership.Lineage) error {
	h.mu.Lock()
	defer h.mu.Unlock()

	if host != h.newestHost && isOlder(lineage, h.newest) {
		return fmt.Errorf("%w (its timeline is %d, and that of %s is %d)", errFormerPrimary, lineage.Timeline, h.newestHost, h.newest.Timeline)
	}

	h.preferred = host
	h.newest = lineage
	h.newestHost = host
	return nil
}

// isOlder reports whether b descends from a promoted standby of a.
func isOlder(a, b ownership.Lineage) bool { return a.System == b.System && a.Timeline < b.Timeline }

// hostKey is the key of a connection's host in its CustomData.
const hostKey = "host"

// isStale reports whether conn leads to a host that is no longer the preferred one.
func (h *hostChoice) isStale(conn *pgconn.PgConn) bool {
	host, ok := conn.CustomData()[hostKey]
	return ok && host != h.current()
}

// ChooseHost asks all hosts of the URL for their timelines, and prefers the newest primary from then on. It does nothing with a single
// host, or on SQLite.
func (d *DB) ChooseHost(ctx context.Context) {
	if d.Kind == "postgres" {
		chooseHost(ctx, d.config)
	}
}

func chooseHost(ctx context.Context, cfg Config) {
	c, err := postgresConfig(cfg)
	if err != nil || len(hostNames(&c.ConnConfig.Config)) < 2 {
		return
	}

	var newest Host
	for _, host := range survey(ctx, cfg) {
		if host.IsPrimary() && (newest.Name == "" || isOlder(newest.Lineage, host.Lineage)) {
			newest = host
		}
	}
	if newest.Name != "" {
		cfg.hosts.prefer(newest.Name)
	}
}

// targets returns what pgx tries, in order. With sslmode=prefer, each host appears with and without TLS.
func targets(c *pgconn.Config) []*pgconn.FallbackConfig {
	return append([]*pgconn.FallbackConfig{{Host: c.Host, Port: c.Port, TLSConfig: c.TLSConfig}}, c.Fallbacks...)
}

func hostName(t *pgconn.FallbackConfig) string {
	return net.JoinHostPort(t.Host, strconv.Itoa(int(t.Port)))
}

// hostNames returns the hosts of c as host:port.
func hostNames(c *pgconn.Config) (names []string) {
	for _, t := range targets(c) {
		if name := hostName(t); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// setHosts limits c to some of its hosts, in the given order.
func setHosts(c *pgconn.Config, names ...string) {
	list := slices.DeleteFunc(targets(c), func(t *pgconn.FallbackConfig) bool { return !slices.Contains(names, hostName(t)) })
	slices.SortStableFunc(list, func(a, b *pgconn.FallbackConfig) int {
		return slices.Index(names, hostName(a)) - slices.Index(names, hostName(b))
	})

	c.Host = list[0].Host
	c.Port = list[0].Port
	c.TLSConfig = list[0].TLSConfig
	c.Fallbacks = list[1:]
}

// reorder moves the preferred host to the front of c.
func (h *hostChoice) reorder(c *pgconn.Config) {
	setHosts(c, append([]string{h.current()}, hostNames(c)...)...)
}
