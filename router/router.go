// Package router gets any caller's request, at any node, to the owner of the account.
//
//	HTTP ─► edge: who calls, for which account ─► routes.go: what it is ─► route.go: mine? answer it (package api)
//	                                                                             theirs? forward.go, once, to the owner
//	                                                                             nobody's? placement's node tries
//
// Requests and answers are values (package call). Package api serves tenants' routes, package admin those of operators, and
// package peer carries calls between nodes.
//
// Routes follow ownership, which Directory knows from etcd's watch. What may be tried again is one table, in route.go.
package router

import (
	"bytes"
	"context"
	"crypto/tls"
	_ "embed"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"session-manager/node/codes"
	"session-manager/node/lib/lograte"
	"session-manager/node/lib/netguard"
	"session-manager/node/media/spool"
	"session-manager/node/ownership"
	"session-manager/router/admin"
	"session-manager/router/api"
	"session-manager/router/api/media"
	"session-manager/router/call"
	"session-manager/router/internal/accesslog"
	"session-manager/router/internal/edge"
	"session-manager/router/internal/quota"
	"session-manager/router/internal/sse"
	"session-manager/router/keys"
	"session-manager/router/peer"
)

// Config is what a Router is made of.
type Config struct {
	Node        string
	Version     string
	Incarnation string // of this process
	Operator    Operator
	Orders      admin.Orders
	Sessions    func() api.Sessions                       // nil: this node is starting; so are the next ones
	Stores      func() Stores                             // the zero value
	Webhooks    func() (admin.Webhooks, admin.Deliveries) // nil, nil
	Peers       *peer.Proof                               // authenticates nodes to one another; nil: any peer is believed
	PeerTLS     *tls.Config                               // of connections to other nodes; nil: plain
	Origins     Origins
	Gate        netguard.Gate // where a tenant's proxies may be
	Keys        *keys.File    // API keys of the public port; nil: none are asked for
	Events      func() Events // nil
	Spool       *spool.Spool  // for files that callers send; nil: one in the system's directory
	Files       media.Files   // of messages
	Limits      Limits
	PublicURL   string // at which callers reach this product; "": by the name that each one calls
	// DefaultCliente is meant by callers' requests without X-Cliente-Id; 0: those are refused.
	DefaultCliente ownership.Cliente
	// MaxReconnections is what callers are told as max_reconnection_attempts.
	MaxReconnections int
	// Person returns the JID of a person whom a path names by a number or a JID, or account.ErrInvalidRecipient.
	Person func(text string) (jid string, err error)
	// Chat returns the JIDs that a path may mean by a number or a JID, likely ones first, or account.ErrInvalidRecipient.
	Chat      func(text string) (jids []string, err error)
	Log       *slog.Logger
	AccessLog bool                 // log every request
	Registry  *prometheus.Registry // gets the router's metrics, and is what /metrics shows
}

// Operator knows this node, its cluster, and which accounts exist.
type Operator interface {
	admin.Operator
	// Known reports whether the account has ever existed.
	Known(ctx context.Context, c ownership.Cliente) (bool, error)
}

// Stores are the parts of the store that routes use. Either all fields are set, or none.
type Stores struct {
	Settings api.SettingsStore
	Contacts api.ContactStore
	LIDs     api.LIDStore
	Keys     admin.KeyStore
	Audit    admin.AuditStore
}

// Router serves the public, the trusted and the peer port.
type Router struct {
	cfg       Config
	opened    atomic.Pointer[Directory] // see Open
	log       *slog.Logger
	accessLog *accesslog.Log
	news      lograte.Lines // of what each request would say again
	edge      *edge.Server
	api       *api.Handler
	media     *media.Handler
	admin     *admin.Desk
	table     *call.Table
	cloud     *call.Table // of the Cloud API's shape
	metrics   *metrics
	bodies    quota.Shares // bytes of bodies
	operators quota.Shares // requests of the operator's routes
	tenants   quota.Shares // requests of tenants that cost as much
	waiting   quota.Shares // requests that wait for an owner
	inFlight  *quota.InFlight
	toNodes   *peer.Client
	fromNodes *peer.Server
	reports   reports

	streamed  *sse.Metrics
	receivers *sse.Receivers
	streaming context.Context // ends when streams do
	endStream context.CancelFunc
	passing   atomic.Int64 // streams to other nodes
	following atomic.Int64 // streams from other nodes

	life context.Context // ends at Shutdown's deadline: requests still under way give up
	end  context.CancelFunc
	once sync.Once
}

//go:embed openapi.yaml
var openAPI []byte

// New makes a router. Serve, ServeTrusted and ServePeer open its ports; Open tells it where clientes are.
func New(cfg Config) (*Router, error) {
	if cfg.Operator == nil || cfg.Orders == nil || cfg.Webhooks == nil || cfg.Sessions == nil || cfg.Stores == nil ||
		cfg.Events == nil || cfg.Registry == nil {
		return nil, errors.New("router: a part is missing")
	}
	l := cfg.Limits.complete()
	if cfg.Limits = l; cfg.Spool == nil {
		cfg.Spool = spool.New("", 20*l.Largest)
	}
	r := &Router{cfg: cfg, log: cfg.Log, accessLog: accesslog.New(cfg.Log, cfg.AccessLog), inFlight: quota.NewInFlight(l.InFlight)}
	r.close()
	r.life, r.end = context.WithCancel(context.Background())
	r.streaming, r.endStream = context.WithCancel(context.Background())
	r.metrics = newMetrics(cfg.Registry, &r.waiting)
	r.receivers = sse.NewReceivers(func(p any) {
		r.metrics.panics.Inc()
		r.log.Error("panic in a stream of events", "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	})
	r.streamed = sse.NewMetrics(cfg.Registry, r.receivers.Len)
	r.newHandlers()
	actions, shaped := r.actions(), r.cloudActions()
	r.table, r.cloud = call.NewTable(actions), call.NewTable(shaped)
	r.metrics.know(actions)
	r.metrics.know(shaped)
	r.toNodes = peer.NewClient(peer.ClientConfig{
		Proof: cfg.Peers, TLS: cfg.PeerTLS, Connections: l.Peer, Head: l.Header, Body: max(l.Body, mostAnswer), Reserve: l.Reserve, Log: cfg.Log,
	})
	r.fromNodes = peer.NewServer(peer.ServerConfig{
		Proof: cfg.Peers, Incarnation: cfg.Incarnation, Actions: r.table, Serve: r.serveNode, Reported: r.reported,
		Exchange: http.HandlerFunc(r.serveExchange), Refused: r.metrics.strangers.Inc, Read: l.Read, Idle: l.Idle, Head: l.Header,
	})
	r.edge = edge.New(r.life, edge.Config{
		Actions: r.table, Cloud: r.cloud, Serve: r.serve, Limit: l.of, Written: r.written, Audit: r.admin.Enter,
		Observe: r.metrics.served, Panicked: r.panicked, Keys: cfg.Keys, DefaultCliente: cfg.DefaultCliente, Origins: cfg.Origins,
		Site: cfg.PublicURL, RequestIDs: cfg.Incarnation[max(0, len(cfg.Incarnation)-10):] + "-", // a ULID ends in 10 random characters, or more
		Read: l.Read, Idle: l.Idle, Header: l.Header, Body: l.Body, BodyBytes: l.Bodies, Few: l.Operator, StreamsOfKey: r.mostPassed(),
		Bodies: &r.bodies, Operators: &r.operators, Tenants: &r.tenants, InFlight: r.inFlight, Rates: quota.NewRates(l.Rate),
		Largest: l.Largest, Spool: cfg.Spool, FileTime: l.File, Receivers: r.receivers, Log: cfg.Log, AccessLog: r.accessLog,
	})
	return r, nil
}

// Serve serves callers until Shutdown; then it returns nil.
func (r *Router) Serve(l net.Listener) error { return r.edge.Serve(l) }

// ServeTrusted serves callers who need no key until Shutdown; then it returns nil.
func (r *Router) ServeTrusted(l net.Listener) error { return r.edge.ServeTrusted(l) }

// ServePeer serves other nodes until Shutdown; then it returns nil.
func (r *Router) ServePeer(l net.Listener) error {
	if r.cfg.Peers != nil {
		l = peer.Listen(l, r.cfg.Peers, r.strange)
	}
	if err := r.fromNodes.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// strange counts and logs a caller at the peer port that is no node of this cluster, or knows another secret.
func (r *Router) strange(why error) {
	r.metrics.strangers.Inc()
	r.news.Log(r.log, slog.LevelWarn, "the peer port refuses who does not prove to be a node of this cluster: "+
		"have all nodes the same cluster secret?", nil, "why", why.Error())
}

// panicked logs a panic, which stays within its request, and returns the answer.
func (r *Router) panicked(q *call.Call, p any) call.Answer {
	r.metrics.panics.Inc()
	route := ""
	if q.Action != nil {
		route = q.Action.Route
	}
	r.log.Error("panic while serving a request", "panic", fmt.Sprint(p), "route", route, "request_id", q.RequestID,
		"stack", string(debug.Stack()))
	return q.Refuse(codes.InternalError)
}

// serve answers a caller's request that its key allows.
func (r *Router) serve(q *call.Call) call.Answer {
	if q.Action.Any == nil {
		return r.ask(q)
	}
	ctx, cancel := context.WithDeadline(r.life, q.Deadline)
	defer cancel()
	return q.Action.Any(ctx, q)
}

// showMetrics answers GET /metrics.
func (r *Router) showMetrics(_ context.Context, q *call.Call) call.Answer {
	families, err := r.cfg.Registry.Gather()
	var page bytes.Buffer
	for _, f := range families {
		if _, writeErr := expfmt.MetricFamilyToText(&page, f); err == nil {
			err = writeErr
		}
	}
	if err != nil {
		return q.Refuse(codes.InternalError, err.Error())
	}
	return call.Answer{Status: http.StatusOK, Type: string(expfmt.NewFormat(expfmt.TypeTextPlain)), Body: page.Bytes()}
}

// Leave makes every answer to a caller close its connection, so that the next request comes by a
// new one, which a load balancer opens elsewhere.
func (r *Router) Leave() { r.edge.Leave() }

// Shutdown closes the callers' ports, lets their requests end, then the peer port: other nodes'
// requests are served to the last. Requests that are not done when ctx ends are given up.
func (r *Router) Shutdown(ctx context.Context) error {
	var err error
	r.once.Do(func() {
		stop := context.AfterFunc(ctx, r.end)
		defer stop()
		r.endStream()
		r.receivers.Close() // they come back, and get to another node
		err = errors.Join(r.edge.Shutdown(ctx), r.fromNodes.Shutdown(ctx))
		r.reports.close()
		r.toNodes.Close()
		err = errors.Join(err, r.fromNodes.Drain(ctx))
		r.admin.Wait()
		r.end()
		r.fromNodes.Close()
	})
	return err
}

// Origins lists the host names and browser origins that may call a port without API keys.
type Origins = edge.Origins
