// Package etcd is the node's client for etcd, which decides ownership. It manages the node's lease and the keys
// attached to it, and keeps a View of all keys in memory. It contains no policy: its callers decide what to write and
// when.
//
// All keys are under a prefix (--etcd-prefix). Only nodes/, owners/ and accused/ have a lease.
//
//	cluster                the cluster's UUID and generation (rule 1)
//	store/counter          a copy of the store's counter (rule 1)
//	nodes/<name>           a Member, written only by that node
//	owners/<cliente>       the owner's node and incarnation; the create revision is part of the token
//	accused/<incarnation>  the node that revoked this process's lease, kept for 60 s (rule 9)
//	moves/<cliente>        the node that an operator chose for the account
//	drains/<node>          "drain" if an operator has drained the node
//	told/<topic>           a version that changes when the topic (webhooks) changes in the store
//	activity               the recent joins, losses and drains, as JSON; only for display
//	secret/agreed          the secret of nodes without a secret file, 32 bytes in hex
//	secret/fingerprints    fingerprints of the secrets in use; a node that shares none exits with code 2
//
// Every request has a timeout of Timing.RenewTimeout. A failed write returns ownership.ErrUnknownOutcome unless it was
// definitely not applied; see call.outcome.
//
// The View reads all keys in pages at one revision, and then follows the prefix with one watch. It requests a progress
// notification unless a lease renewal has confirmed its revision, and replaces a watch that is silent for two Renew
// intervals. After a broken watch it reads all keys again and applies the difference.
//
// Start reading at Client.CreateOwner and Client.Watch.
package etcd

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"session-manager/node/cluster/etcd/local"
	"session-manager/node/ownership"
)

var (
	// ErrNameTaken means that nodes/<name> belongs to another process.
	ErrNameTaken = errors.New("the node name is in use by another process")
	// ErrLeaseGone means that etcd has ended the lease and deleted its keys.
	ErrLeaseGone = errors.New("the etcd lease has expired")
	// ErrOtherCluster means that etcd's cluster record names another cluster.
	ErrOtherCluster = errors.New("etcd belongs to another cluster")
	// ErrUnreachable means that there was no connection to etcd, so the request was not sent.
	ErrUnreachable = errors.New("cannot connect to etcd: check that it is running, and check --etcd and the TLS settings")
)

// DefaultPrefix is the key prefix if Config.Prefix is empty.
const DefaultPrefix = "/session-manager/"

// Config holds the settings of a Client.
type Config struct {
	// Local, if set, replaces the etcd at Endpoints in a node without --etcd. The client doesn't close it.
	Local     *local.Authority
	Endpoints []string // at least one; "https://host:port" with TLS, "http://host:port" or "host:port" without
	Prefix    string   // of all keys; "" means DefaultPrefix. A missing final slash is added
	TLS       *tls.Config
	// Username and Password are for etcd's own authentication. The client requests a token for each watch or renewal
	// stream, which costs etcd one bcrypt (about 50 ms), so client certificates are better for large clusters.
	Username, Password string
	// PasswordFile replaces Password. It is read at each login, so the password can change while the node runs.
	PasswordFile string
	Timing       ownership.Timing
	Log          *slog.Logger
}

// authority is an etcd server or a local.Authority.
type authority interface {
	clientv3.KV
	Grant(ctx context.Context, ttl int64) (*clientv3.LeaseGrantResponse, error)
	KeepAliveOnce(ctx context.Context, id clientv3.LeaseID) (*clientv3.LeaseKeepAliveResponse, error)
	Revoke(ctx context.Context, id clientv3.LeaseID) (*clientv3.LeaseRevokeResponse, error)
}

// Client is a connection to etcd. It is safe for concurrent use.
type Client struct {
	kv      authority
	remote  *clientv3.Client // the same as kv; nil for a local.Authority, which is always reachable
	watcher func() clientv3.Watcher
	prefix  string
	timing  ownership.Timing
	log     *slog.Logger
	// pageSize is the number of keys that a view reads with one request. It is 0, meaning all, for a local.Authority, which
	// keeps no earlier revisions and doesn't copy the keys that it returns.
	pageSize int64

	renewals renewals
	view     atomic.Pointer[View] // the latest view, which renewals confirm

	ctx    context.Context // canceled by Close
	cancel context.CancelFunc
	work   sync.WaitGroup // the views' goroutines
}

// Open returns a client. It neither waits for the server nor checks the password; Ping does both. It returns an error
// for an invalid Timing and for malformed or missing endpoints.
func Open(cfg Config) (*Client, error) {
	if err := cfg.Timing.Validate(); err != nil {
		return nil, err
	}
	if cfg.Prefix == "" {
		cfg.Prefix = DefaultPrefix
	}
	if !strings.HasSuffix(cfg.Prefix, "/") {
		cfg.Prefix += "/"
	}
	c := &Client{prefix: cfg.Prefix, timing: cfg.Timing, log: cfg.Log}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	if cfg.Local != nil {
		c.kv, c.watcher = cfg.Local, cfg.Local.NewWatcher
		return c, nil
	}
	auth := &authInterceptor{passwordFile: cfg.PasswordFile}
	if cfg.PasswordFile != "" {
		cfg.Password = "from a file" // the client requests a token only if the password isn't empty
	}
	remote, err := clientv3.New(clientv3.Config{
		Endpoints:            cfg.Endpoints,
		TLS:                  cfg.TLS,
		Username:             cfg.Username,
		Password:             cfg.Password,
		DialKeepAliveTime:    keepAliveTime,
		DialKeepAliveTimeout: cfg.Timing.Renew,
		DialOptions:          dialOptions(auth),
		// The second attempt has a fresh token, because tokens expire after five minutes and when the server restarts.
		// A request that was sent is never retried; see call.outcome.
		MaxUnaryRetries: 2,
		Logger:          zap.NewNop(), // callers log the errors
	})
	if err != nil {
		c.cancel()
		return nil, fmt.Errorf("etcd %s: %w", strings.Join(cfg.Endpoints, ","), err)
	}
	auth.open.Store(true)
	c.kv, c.remote, c.watcher = remote, remote, func() clientv3.Watcher { return clientv3.NewWatcher(remote) }
	c.pageSize = defaultPageSize
	return c, nil
}

// Close stops the views and closes the connection.
func (c *Client) Close() error {
	c.cancel()
	c.work.Wait()
	if c.remote == nil {
		return nil
	}
	return c.remote.Close()
}

// Ping returns nil if etcd's leader responds to a read.
func (c *Client) Ping(ctx context.Context) error {
	ctx, call, done := c.begin(ctx)
	defer done()
	_, err := c.kv.Get(ctx, c.prefix+"cluster", clientv3.WithCountOnly())
	return call.failed(err)
}
