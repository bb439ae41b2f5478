// Package router accepts API requests on any node and gets each one to the node that owns its account.
//
// A request takes this path:
//
//  1. Package edge authenticates the caller, and finds the account and the route. routes.go assembles the route table.
//  2. route.go locates the account's owner through the Directory, which follows etcd.
//  3. If this node is the owner, a handler in package api serves the request. Otherwise, forward.go sends it to the owner or,
//     if there is none, to the node that should acquire the account. A forwarded request is never forwarded again.
//
// Package call defines requests and responses as plain values. Package api serves the routes for tenants, package admin serves
// those for operators, and package peer is the transport between nodes.
//
// Start with route.go. Its table defines which requests are retried.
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
	"net/netip"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/events/chats"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/lograte"
	"session-manager/node/lib/netguard"
	"session-manager/node/lib/tally"
	"session-manager/node/media/convert"
	"session-manager/node/media/spool"
	"session-manager/node/ownership"
	"session-manager/router/admin"
	"session-manager/router/api"
	"session-manager/router/api/chatwoot"
	"session-manager/router/api/contacts"
	"session-manager/router/api/link"
	"session-manager/router/api/media"
	"session-manager/router/api/outbox"
	"session-manager/router/api/rejected"
	"session-manager/router/call"
	"session-manager/router/internal/accesslog"
	"session-manager/router/internal/chatscope"
	"session-manager/router/internal/edge"
	"session-manager/router/internal/intake"
	"session-manager/router/internal/oauth"
	"session-manager/router/internal/quota"
	"session-manager/router/internal/sse"
	"session-manager/router/internal/suspension"
	"session-manager/router/keys"
	"session-manager/router/peer"
)

// Config configures a Router.
type Config struct {
	Node        string
	Version     string
	Incarnation string // identifies this process
	Operator    Operator
	Placement   admin.Placement
	Sessions    func() api.Sessions                       // returns nil while this node is starting
	Stores      func() Stores                             // returns the zero value while this node is starting
	Webhooks    func() (admin.Webhooks, admin.Deliveries) // returns nil, nil while this node is starting
	Peers       *peer.Authenticator                       // authenticates nodes to each other; nil trusts any peer
	PeerTLS     *tls.Config                               // for connections to other nodes; nil disables TLS
	Origins     Origins
	Guard       netguard.Guard   // restricts the addresses of tenants' proxies
	FileGuard   netguard.Guard   // restricts the URLs of files that the outbox accepts; the same guard as the sessions have
	Converters  convert.Programs // the same programs as the sessions have
	Keys        *keys.File       // API keys for the public port; nil disables authentication
	Events      func() Events    // returns nil while this node is starting
	Spool       *spool.Spool     // holds uploaded files; nil uses the system's temporary directory
	Files       media.Files      // provides the files of messages
	Limits      Limits
	PublicURL   string // the base URL for callers; if empty, it is derived from each request
	Emulator    string // host and port of the emulator whose phones the console controls; usually empty
	// DefaultCliente is the account for requests without X-Cliente-Id, unless their key implies one. If it is 0, they are rejected.
	DefaultCliente ownership.Cliente
	// HasTranscriber reports whether the sessions have a transcription provider.
	HasTranscriber bool
	// MaxReconnections is the value of max_reconnection_attempts in responses.
	MaxReconnections int
	// Person converts a phone number or JID from a path to a person's JID, or returns account.ErrInvalidRecipient.
	Person func(text string) (jid string, err error)
	// Chat returns the JIDs that a phone number or JID from a path may refer to, most likely first, or
	// account.ErrInvalidRecipient.
	Chat      func(text string) (address.Chat, error)
	Log       *slog.Logger
	AccessLog bool                 // log every request
	Registry  *prometheus.Registry // receives the router's metrics, and is served at /metrics
	Results   *tally.Tally         // counts the results of forwards, and sends that a lost connection has prevented; optional

	TrustedProxies []netip.Prefix // proxies whose X-Forwarded-For names the caller in logs

	// OAuthCallbacks turns on OAuth for /mcp, and lists the allowed redirect URIs. It requires Keys, Peers and PublicURL.
	OAuthCallbacks []string
}

// Operator provides information about this node, its cluster and the accounts that exist.
type Operator interface {
	admin.Operator
	// Known reports whether the account exists. A deleted account does not.
	Known(ctx context.Context, c ownership.Cliente) (bool, error)
}

// Stores are the parts of the store that routes use. Either all fields are set, or none.
type Stores struct {
	Settings api.SettingsStore
	Plans    api.PlanStore
	Contacts contacts.ContactStore
	LIDs     contacts.LIDStore
	People   contacts.DataStore
	Keys     admin.KeyStore
	Audit    admin.AuditStore
	Erasures api.Erasures
	Search   api.Searcher

	Archive   Archive
	Retention time.Duration // how long events are kept; 0 means forever

	Outbox    outbox.Store
	OptOuts   api.OptOutStore
	BotPauses api.BotPauseStore
	Chatwoot  chatwoot.Stores
	Addresses outbox.AddressStore
	Batches   outbox.Reports
	Rejected  rejected.Store

	Links       link.Store
	Revocations keys.Revocations

	Overviews admin.Overviews
	Traffic   admin.TrafficStore
	Finder    admin.Finder
}

// Router serves the public, the trusted and the peer port.
type Router struct {
	pools
	cfg        Config
	dir        atomic.Pointer[Directory] // see Open
	log        *slog.Logger
	accessLog  *accesslog.Log
	logLimit   lograte.Limiter // limits log lines that every request would repeat
	edge       *edge.Server
	api        *api.Handler
	media      *media.Handler
	admin      *admin.Handler
	oauth      *oauth.Server // nil if OAuth is off
	chatScope  *chatscope.Guard
	suspension *suspension.Guard
	table      *call.Table
	cloud      *call.Table // the Cloud API's routes
	metrics    *metrics
	inFlight   *quota.InFlight
	peerClient *peer.Client
	unanswered sync.Map // by peer address; see LastUnanswered
	peerServer *peer.Server
	reports    reports

	streamMetrics *sse.Metrics
	receivers     *sse.Receivers
	streamCtx     context.Context // canceled to end all event streams
	cancelStreams context.CancelFunc

	ctx          context.Context // canceled at Shutdown's deadline, which aborts requests in flight
	cancel       context.CancelFunc
	shutdownOnce sync.Once
}

//go:embed openapi.yaml
var openAPI []byte

// New returns a Router. Call Serve, ServeTrusted and ServePeer to serve its ports, and Open once accounts can be
// located.
func New(cfg Config) (*Router, error) {
	if cfg.Operator == nil || cfg.Placement == nil || cfg.Webhooks == nil || cfg.Sessions == nil || cfg.Stores == nil ||
		cfg.Events == nil || cfg.Registry == nil {
		return nil, errors.New("router: incomplete Config")
	}
	l := cfg.Limits.withDefaults()
	if cfg.Limits = l; cfg.Spool == nil {
		cfg.Spool = spool.New("", 20*l.MaxFile)
	}
	r := &Router{cfg: cfg, log: cfg.Log, accessLog: accesslog.New(cfg.Log, cfg.AccessLog), inFlight: quota.NewInFlight(l.MaxInFlight)}
	r.pools = newPools(l)
	r.setStarting()
	r.ctx, r.cancel = context.WithCancel(context.Background())
	r.streamCtx, r.cancelStreams = context.WithCancel(context.Background())
	r.metrics = newMetrics(cfg.Registry, r.waiting)
	r.receivers = sse.NewReceivers(func(p any) {
		r.metrics.panics.Inc()
		r.log.Error("panic in an event stream", "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	})
	r.streamMetrics = sse.NewMetrics(cfg.Registry, r.receivers.Len)
	r.newHandlers()
	actions, cloudActions := r.actions(), r.cloudActions()
	r.table, r.cloud = call.NewTable(actions), call.NewTable(cloudActions)
	r.metrics.addActions(actions)
	r.metrics.addActions(cloudActions)
	r.peerClient = peer.NewClient(peer.ClientConfig{
		Auth: cfg.Peers, TLS: cfg.PeerTLS, MaxConns: l.MaxPeerConns, MaxHeader: l.MaxHeader, MaxBody: max(l.MaxBody, maxPeerResponse),
		Reserve: l.Reserve,
		Log:     cfg.Log,
	})
	r.peerServer = peer.NewServer(peer.ServerConfig{
		Auth: cfg.Peers, Incarnation: cfg.Incarnation, Actions: r.table, Serve: r.serveNode, OnReport: r.onReport,
		Exchange: http.HandlerFunc(r.serveExchange), OnRejected: r.metrics.peerAuthFailures.Inc, ReadTimeout: l.ReadTimeout,
		IdleTimeout: l.IdleTimeout, MaxHeader: l.MaxHeader,
	})
	recorder := rejected.Recorder{Store: r.rejectedSends, Next: r.serve}
	r.edge = edge.New(r.ctx, edge.Config{
		Serve: recorder.Serve, OnUnserved: recorder.Unserved,
		Actions: r.table, Cloud: r.cloud, Timeout: l.timeout, OnDelivered: r.sendReport, Audit: r.admin.RecordAudit,
		Observe: r.metrics.served, OnPanic: r.onPanic, Keys: cfg.Keys, DefaultCliente: cfg.DefaultCliente, Origins: cfg.Origins,
		TrustedProxies: cfg.TrustedProxies, EndsStream: r.suspension.EndsStream, OAuth: r.oauth,
		BaseURL: cfg.PublicURL, RequestIDPrefix: cfg.Incarnation[max(0, len(cfg.Incarnation)-10):] + "-", // the end of a ULID is random
		ReadTimeout: l.ReadTimeout, IdleTimeout: l.IdleTimeout, MaxHeader: l.MaxHeader, MaxBody: l.MaxBody,
		MaxStreamsPerKey: r.maxStreamsPerKey, UploadSlack: l.UploadSlack,
		Bodies: r.bodies, Operators: r.operators, Tenants: r.tenants, InFlight: r.inFlight, Rates: quota.NewRates(l.Rate),
		MaxFile: l.MaxFile, Spool: cfg.Spool, FileTimeout: l.FileTimeout, Receivers: r.receivers, Log: cfg.Log, AccessLog: r.accessLog,
	})
	return r, nil
}

// WatchSuspensions keeps track of the suspended accounts until ctx ends. Call it once the stores exist.
func (r *Router) WatchSuspensions(ctx context.Context) { r.suspension.Run(ctx) }

// Serve serves the public port. It returns nil after Shutdown.
func (r *Router) Serve(l net.Listener) error { return r.edge.Serve(l) }

// ServeTrusted serves the trusted port, which requires no API key. It returns nil after Shutdown.
func (r *Router) ServeTrusted(l net.Listener) error { return r.edge.ServeTrusted(l) }

// ServePeer serves the peer port, for other nodes. It returns nil after Shutdown.
func (r *Router) ServePeer(l net.Listener) error {
	if r.cfg.Peers != nil {
		l = peer.Listen(l, r.cfg.Peers, r.onPeerAuthFailure)
	}
	if err := r.peerServer.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// onPeerAuthFailure counts and logs a failed handshake on the peer port.
func (r *Router) onPeerAuthFailure(why error) {
	r.metrics.peerAuthFailures.Inc()
	r.logLimit.Log(r.log, slog.LevelWarn, "rejected an unauthenticated connection to the peer port; "+
		"check that all nodes have the same cluster secret", nil, "why", why.Error())
}

// onPanic logs a panic that was recovered in a request, and returns the error response.
func (r *Router) onPanic(req *call.Request, p any) call.Response {
	r.metrics.panics.Inc()
	route := ""
	if req.Action != nil {
		route = req.Action.Route
	}
	r.log.Error("panic while serving a request", "panic", fmt.Sprint(p), "route", route, "request_id", req.RequestID,
		"stack", string(debug.Stack()))
	return req.Reject(codes.InternalError)
}

// serve serves an authorized request from a caller.
func (r *Router) serve(req *call.Request) call.Response {
	resp := r.suspension.Serve(r.ctx, req)
	if isStoreError(&resp) && errors.Is(r.cfg.Operator.Ready(), account.ErrStoreDamaged) {
		return req.Reject(codes.StoreDamaged) // a retry can't help. Handlers often know only that the store has failed, and not why
	}
	if r.cfg.Emulator != "" && resp.Status == codes.NotOnWhatsApp.Status && resp.ErrorCode() == codes.NotOnWhatsApp.Name {
		resp.AppendText("message", "On the emulator, create this phone first, with its POST /phones")
	}
	return resp
}

// isStoreError reports whether resp tells the caller to retry because of the database.
func isStoreError(resp *call.Response) bool {
	if resp.Status != http.StatusServiceUnavailable {
		return false
	}

	code := resp.ErrorCode()
	return code == codes.StoreUnavailable.Name || code == codes.StoreFailed.Name
}

// confine keeps a request within the chats of its key, and serves it.
func (r *Router) confine(req *call.Request) call.Response {
	if chatscope.Applies(req) {
		return r.chatScope.Serve(fair.WithHolder(r.ctx, req.Holder()), req)
	}
	return r.dispatch(req)
}

// dispatch runs a request's handler on this node, or routes the request to the account's owner.
func (r *Router) dispatch(req *call.Request) call.Response {
	if err := intake.CheckQuery(req); err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}

	req.SetReadableGroups()
	if req.Action.Local == nil {
		return r.route(req)
	}
	ctx, cancel := context.WithDeadline(fair.WithHolder(r.ctx, req.Holder()), req.Deadline)
	defer cancel()
	if chatscope.Applies(req) {
		ctx = chats.WithNameFilter(ctx, req.AllowsChat)
	}
	if req.Action.Flags&call.Audited != 0 {
		ctx = account.WithCaller(ctx, req.AuditCaller())
	}
	return req.Action.Local(ctx, req)
}

// serveMetrics serves GET /metrics.
func (r *Router) serveMetrics(_ context.Context, req *call.Request) call.Response {
	families, err := r.cfg.Registry.Gather()
	var page bytes.Buffer
	for _, f := range families {
		if _, writeErr := expfmt.MetricFamilyToText(&page, f); err == nil {
			err = writeErr
		}
	}
	if err != nil {
		return req.Reject(codes.InternalError, err.Error())
	}
	return call.Response{Status: http.StatusOK, Type: string(expfmt.NewFormat(expfmt.TypeTextPlain)), Body: page.Bytes()}
}

// DisableKeepAlive closes each caller's connection after the next response, so that a load balancer sends further
// requests to another node.
func (r *Router) DisableKeepAlive() { r.edge.DisableKeepAlive() }

// Shutdown closes the public and trusted ports and waits for their requests. It closes the peer port last, so that
// other nodes are served as long as possible. Requests that are still in flight when ctx is done are aborted.
func (r *Router) Shutdown(ctx context.Context) error {
	var err error
	r.shutdownOnce.Do(func() {
		stop := context.AfterFunc(ctx, r.cancel)
		defer stop()
		r.cancelStreams()
		r.receivers.Close() // clients reconnect to another node
		err = errors.Join(r.edge.Shutdown(ctx), r.peerServer.Shutdown(ctx))
		r.reports.close()
		r.peerClient.Close()
		err = errors.Join(err, r.peerServer.Drain(ctx))
		r.admin.Wait()
		r.cancel()
		r.peerServer.Close()
	})
	return err
}

// Origins lists the host names and browser origins that may call a port without API keys.
type Origins = edge.Origins
