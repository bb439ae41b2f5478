package app

import (
	"fmt"
	"log/slog"
	"strings"
	"syscall"

	"session-manager/node/cluster/claims"
	"session-manager/router/listener"
)

// fdBudget divides the limit on open files (ulimit -n), so that callers can't use up the descriptors that etcd, the
// store, peers and sessions need.
type fdBudget struct {
	limit    int // the process's limit
	public   int // connections of callers
	trusted  int
	profiles int
	peers    int // incoming peer connections, and as many outgoing ones
	sessions int // one socket each
	// cappedByFlag means that --max-sessions, rather than the file limit, determines sessions.
	cappedByFlag bool
	store        int // connections to Postgres
	webhooks     int // connections to webhook endpoints
}

const (
	maxFiles        = 1 << 20 // higher limits are treated as this one
	lowFileLimit    = 4096    // lower limits cause a warning
	baseFiles       = 24      // logs, listeners, gossip, locks and DNS queries
	etcdFiles       = 4
	localEtcdFiles  = 12 // for node/cluster/etcd/local
	sqliteFiles     = 8
	heartbeatFiles  = 4 // Postgres connections reserved for etcd outages
	maxWebhookFiles = 1024
)

// openFileLimit returns the number of files that this process may open.
func openFileLimit() int {
	var r syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &r); err != nil || r.Cur > maxFiles {
		return maxFiles
	}
	return int(r.Cur)
}

// newFDBudget divides limit according to the options.
func newFDBudget(limit int, o Options) fdBudget {
	d := fdBudget{limit: limit, profiles: 8}
	reserved := baseFiles
	if strings.HasPrefix(o.Store, "sqlite:") {
		reserved += sqliteFiles
	} else {
		d.store = min(max(o.StoreConnections, 2), max(limit/16, 2))
		reserved += d.store + heartbeatFiles
	}
	if reserved += etcdFiles; len(o.Etcd.Endpoints) == 0 {
		reserved += localEtcdFiles
	}
	rest := max(limit-reserved, 16)
	d.public = max(rest/6, 4)
	if limit >= 1024 {
		d.public = rest / 4
	}
	if o.MaxConnections > 0 {
		d.public = min(o.MaxConnections, max(rest/2, 4))
	}
	d.peers = max(rest/32, 3)
	d.webhooks = min(max(rest/32, 1), maxWebhookFiles)
	left := rest - d.public - 2*d.peers - d.webhooks
	if o.TrustedListen != "" {
		d.trusted = max(d.public/2, 2)
		left -= d.trusted
	}
	if o.ProfileListen != "" {
		left -= d.profiles
	}
	d.sessions = max(left, 1)
	if d.cappedByFlag = o.MaxSessions > 0 && o.MaxSessions < d.sessions; d.cappedByFlag {
		d.sessions = o.MaxSessions
	}
	return d
}

// warnIfLow logs a warning if the node is likely to run into the limit.
func (d fdBudget) warnIfLow(log *slog.Logger) {
	if d.limit < lowFileLimit {
		log.Warn("the open file limit is low; raise it (ulimit -n, LimitNOFILE) to allow more sessions and callers",
			"limit", d.limit, "sessions", d.sessions, "callers", d.public, "store_connections", d.store)
	}
}

// errFull returns the error with which a full node rejects another session. It names the limit that applies.
func (d fdBudget) errFull() error {
	if d.cappedByFlag {
		return fmt.Errorf("%w: it has reached --max-sessions (%d); raise the limit or add nodes", claims.ErrFull, d.sessions)
	}
	return fmt.Errorf("%w: its open file limit allows only %d sessions; raise the limit (ulimit -n, LimitNOFILE) or add nodes",
		claims.ErrFull, d.sessions)
}

// connLimits returns the connection limits of a caller-facing port.
func (o Options) connLimits(total int, isTLS bool) listener.Limits {
	perSource := o.MaxConnectionsPerSource
	if perSource == 0 {
		perSource = max(total*7/8, 1) // generous, because all callers behind a load balancer share one source
	}
	return listener.Limits{Max: total, PerSource: perSource, TLS: isTLS}
}
