package app

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/oklog/ulid/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"session-manager/node/address/addresstext"
	"session-manager/node/cluster/health"
	"session-manager/node/cluster/liveness"
	"session-manager/node/lib/tally"
	"session-manager/node/media/spool"
	"session-manager/node/ownership"
	"session-manager/node/session"
	"session-manager/router"
	"session-manager/router/listener"
	"session-manager/router/peer"
)

// Run runs a node until ctx is done, then drains it and returns nil. It returns an error if the node can't start as
// configured or a listener fails.
//
// It is not an error if etcd or the store is unreachable at startup. The node listens, reports on /readyz and in the
// log what it is waiting for, and continues once that is available.
func Run(ctx context.Context, o Options) (err error) {
	defer func() {
		if ctx.Err() != nil && errors.Is(err, context.Canceled) {
			err = nil // stopped during startup
		}
	}()
	//  1. Claim the local resources: the data directory, an incarnation and the ports.
	if err := o.complete(); err != nil {
		return err
	}
	process := ownership.Process{Node: o.Name, Incarnation: ulid.Make().String()}
	if err := o.checkStoreKeys(ctx, process); err != nil {
		return err
	}
	var data *dataDir
	err = o.retryStartup(ctx, func() (err error) {
		if data, err = openDataDir(o.Data); err != nil {
			err = dataError(o.Data, err)
		}
		return err
	})
	if err != nil {
		return err
	}
	defer data.Close()
	if err := data.Remember(process.Incarnation); err != nil {
		return dataError(o.Data, err)
	}
	mediaSpool := spool.New(o.Media.Dir, o.Media.Space)
	mediaSpool.Node = o.nameInFailures()
	mediaSpool.Log = o.Log
	if len(o.Etcd.Endpoints) == 0 {
		if err := o.retryStartup(ctx, data.checkFreeSpace); err != nil {
			return err
		}
	}
	report, err := o.enableCrashReport(process)
	if err != nil {
		return err
	}
	registry := cmp.Or(o.Registry, prometheus.NewRegistry())
	fds := newFDBudget(openFileLimit(), o)
	ports, err := listen(ctx, o, fds, listener.NewMetrics(registry))
	if err != nil {
		return err
	}
	defer ports.close()
	var peerAddress, publicAddress string
	err = o.retryStartup(ctx, func() (err error) {
		if peerAddress, err = advertisedAddress(o.PeerAdvertise, ports.peer); err == nil {
			publicAddress, err = advertisedPublic(ports.public, peerAddress)
		}
		return err
	})
	if err != nil {
		return err
	}

	secrets, err := o.initialSecrets(data)
	if err != nil {
		return dataError(o.Data, err)
	}
	peerAuth := &peer.Authenticator{Node: o.Name, Address: peerAddress}
	peerAuth.SetSecrets(secrets)

	// The console's URL comes before the notices about this machine, because a new user looks for it in the first line.
	o.Log.Info("listening", "page", o.consoleURL(publicAddress), "node", o.Name, "listen", ports.public.Addr().String(), "tls", o.TLS != nil,
		"peer", ports.peer.Addr().String(), "peer_tls", o.PeerTLSStep, "version", o.Version)
	fds.warnIfLow(o.Log)
	o.Media.Converters = o.usableConverters(ctx)

	//  2. Start the router, which reports that the node is not ready yet.
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	registry.MustRegister(o.Collectors...)
	reason := &liveness.Reason{}
	reason.Set(errStarting)
	b := &backend{node: o.Name, reason: reason}
	b.registerMetrics(registry, data.path, o.Media.Dir)
	apiKeys := o.APIKeys
	if apiKeys != nil {
		apiKeys.ExpectShared()
	}
	results := tally.New()
	r, err := router.New(router.Config{
		Node: o.Name, Incarnation: process.Incarnation, Version: o.Version, Operator: b, Placement: b,
		Sessions: b.Sessions, Stores: b.Stores, Webhooks: b.Webhooks, Events: b.Events, Files: b,
		Peers: peerAuth, PeerTLS: o.peerClientTLS(), Keys: apiKeys, Origins: o.origins(), Guard: o.addressGuard(o.PrivateProxies),
		TrustedProxies: o.TrustedProxies,
		Log:            o.Log, AccessLog: o.AccessLog, Registry: registry, Results: results,
		Limits: router.Limits{
			MaxPeerConns: fds.peers, StartWait: o.Timing.Failover(), Rate: o.RateLimit, MaxFile: o.Media.MaxSize, IdleTimeout: o.IdleTimeout},
		Spool:            mediaSpool,
		FileGuard:        o.addressGuard(o.Media.AllowPrivate),
		Converters:       o.Media.Converters,
		HasTranscriber:   o.Media.Transcribe.URL != "",
		PublicURL:        o.PublicURL,
		OAuthCallbacks:   o.OAuthCallbacks,
		Emulator:         o.ConsoleEmulator,
		DefaultCliente:   o.DefaultCliente,
		MaxReconnections: session.MaxReconnections, Person: session.ParsePerson, Chat: addresstext.Parse,
	})
	if err != nil {
		return err
	}
	running, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	defer o.forceExit(running)()
	var servers sync.WaitGroup
	ports.serve(r, &servers, fail)
	ports.serveProfiles(running, &servers, o.origins(), o.Log)
	o.followCertificates(running, &servers, registry)
	if apiKeys != nil {
		servers.Go(func() { apiKeys.Watch(running, keysPollInterval, o.Log) })
	}
	if len(o.Etcd.Endpoints) == 0 && len(data.PastIncarnations()) == 0 {
		o.Log.Info("first start with this data directory; keep it across restarts (in a container, on a volume)", "data", o.Data)
	}
	if o.Listening != nil {
		o.Listening()
	}
	if ports.trusted != nil {
		o.Log.Info("listening on the trusted port, without API keys", "node", o.Name, "listen", ports.trusted.Addr().String())
	}

	watcherCtx, stopWatcher := context.WithCancel(context.Background()) // canceled only when no session is left that could crash
	defer stopWatcher()
	o.startCrashWatcher(watcherCtx, &servers, process, report)

	//  3. Build the components, waiting for their dependencies as needed.
	a := &app{
		opts: o, process: process, data: data, spool: mediaSpool, fds: fds, registry: registry, reason: reason,
		disconnect: r.Disconnect, contacted: r.Contacted(), fail: fail, peerAuth: peerAuth, secrets: secrets, apiKeys: apiKeys,
		crashes: data.countCrashes(), results: results, unanswered: r.LastUnanswered,
	}
	err = a.assemble(running, publicAddress, peerAddress)
	start := time.Now()
	if err == nil {
		b.app.Store(a)
		r.Open(a.directory)
		if apiKeys != nil {
			servers.Go(func() { apiKeys.Share(running, a.store.Keys, o.Log) })
		}
		servers.Go(func() { r.WatchSuspensions(running) })
		unmark := a.markRunning()
		a.startLoops()
		a.announceReady(running, ports.public.Addr().String(), ports.peer.Addr().String())
		<-running.Done()
		unmark()
		start, a.stopRequested = time.Now(), ctx.Err() != nil
		//  4. Shut down. The peer port closes only after all sessions have ended, because other nodes take its closing
		//     as evidence of that.
		r.DisableKeepAlive()
		a.drain()
		a.stopLoops()
	}
	shutdown, cancel := context.WithTimeout(context.Background(), max(o.DrainTimeout-time.Since(start), minRequestGrace))
	defer cancel()
	if err := r.Shutdown(shutdown); err != nil {
		o.Log.Warn("requests were still in flight at shutdown", "err", err)
	}
	ports.close() // a Serve call that starts after Shutdown would otherwise keep serving
	fail(nil)     // after a failed start, nothing else stops the servers
	stopWatcher()
	servers.Wait()
	a.close()
	if cause := context.Cause(running); cause != nil && !errors.Is(cause, context.Canceled) {
		return cause
	}
	if err != nil && ctx.Err() == nil {
		return err
	}
	o.Log.Info("stopped", "node", o.Name)
	return nil
}

// consoleURL returns the URL of this node's web console.
func (o Options) consoleURL(public string) string {
	if o.TLS != nil {
		return "https://" + public + "/"
	}
	return "http://" + public + "/"
}

// keysPollInterval is how often the API keys are reloaded, and so how long a revoked key keeps working.
const keysPollInterval = 2 * time.Second

// announceReady waits until this node holds a lease and sees itself on the ring, and then calls Options.Ready. A node that is full, or
// rests after crashes, may stay off the ring for long, but already serves requests.
func (a *app) announceReady(ctx context.Context, public, peer string) {
	for {
		changed := a.changed.Wait()
		verdict := a.leaser.Verdict()
		staysOffRing := verdict.IsFull || verdict.IsResting && verdict.Fails(string(health.Crashes))

		if a.keeper.Lease() != nil && (staysOffRing || slices.Contains(a.placement.RingMembers(), a.opts.Name)) {
			addrs := Addresses{Node: a.opts.Name, Public: public, Peer: peer, Gossip: a.gossip.Addr()}
			a.opts.Log.Info("ready", "node", addrs.Node, "listen", addrs.Public, "peer", addrs.Peer, "gossip", addrs.Gossip)
			a.opts.Ready(addrs)
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-time.After(time.Second): // a new verdict isn't signaled
		}
	}
}
