package app

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/go-sockaddr"
	"github.com/oklog/ulid/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"session-manager/node/cluster/liveness"
	"session-manager/node/media/spool"
	"session-manager/node/ownership"
	"session-manager/node/session"
	"session-manager/router"
	"session-manager/router/keys"
	"session-manager/router/listener"
	"session-manager/router/peer"
)

// Run is one node's life: it serves until ctx ends, then drains, and returns nil. An error
// means that the node could not start as configured, or that a listener failed.
//
// etcd or the store out of reach at start is no error: the node listens, says on /readyz and
// in the log what it waits for, and goes on when it is there.
func Run(ctx context.Context, o Options) (err error) {
	defer func() {
		if ctx.Err() != nil && errors.Is(err, context.Canceled) {
			err = nil // stopped before it had started
		}
	}()
	// 1. What is this node's alone: its directory, its name, its addresses.
	if err := o.complete(); err != nil {
		return err
	}
	var data *dataDir
	err = o.insist(ctx, func() (err error) {
		if data, err = openDataDir(o.Data); err != nil {
			err = dataError(o.Data, err)
		}
		return err
	})
	if err != nil {
		return err
	}
	defer data.Close()
	process := ownership.Process{Node: o.Name, Incarnation: ulid.Make().String()}
	if err := data.Remember(process.Incarnation); err != nil {
		return dataError(o.Data, err)
	}
	moment := spool.New(o.Media.Dir, o.Media.Space)
	if len(o.Etcd.Endpoints) == 0 {
		if err := o.insist(ctx, data.room); err != nil {
			return err
		}
	}
	report, err := o.reportCrash(process)
	if err != nil {
		return err
	}
	registry := prometheus.NewRegistry()
	files := divide(openFiles(), o)
	files.warn(o.Log)
	ports, err := listen(ctx, o, files, listener.NewMetrics(registry))
	if err != nil {
		return err
	}
	defer ports.close()
	var peerAddress, publicAddress string
	err = o.insist(ctx, func() (err error) {
		if peerAddress, err = advertised(o.PeerAdvertise, ports.peer); err == nil {
			publicAddress, err = advertisedPublic(ports.public, peerAddress)
		}
		return err
	})
	if err != nil {
		return err
	}

	secrets, err := o.secrets(data)
	if err != nil {
		return dataError(o.Data, err)
	}
	proof := &peer.Proof{Node: o.Name, Address: peerAddress}
	proof.Use(secrets)

	// 2. The edge answers from now on, if only that the node is not ready.
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	registry.MustRegister(o.Collectors...)
	why := &liveness.Reason{}
	why.Set(errStarting)
	edge := &backend{node: o.Name, reason: why}
	edge.watch(registry, data.path, o.Media.Dir)
	var callers *keys.File
	if o.APIKeysFile != "" {
		if callers, err = keys.Open(o.APIKeysFile); err != nil {
			return err
		}
		callers.Await()
	}
	r, err := router.New(router.Config{
		Node: o.Name, Incarnation: process.Incarnation, Version: o.Version, Operator: edge, Orders: edge,
		Sessions: edge.Sessions, Stores: edge.Stores, Webhooks: edge.Webhooks, Events: edge.Events, Files: edge,
		Peers: proof, PeerTLS: o.peerClient(), Keys: callers, Origins: o.origins(), Gate: o.gate(o.PrivateProxies),
		Log: o.Log, AccessLog: o.AccessLog, Registry: registry,
		Limits: router.Limits{
			Peer: files.peers, Start: o.Timing.Failover(), Rate: o.RateLimit, Largest: o.Media.Largest, Idle: o.IdleTimeout},
		Spool:            moment,
		PublicURL:        o.PublicURL,
		DefaultCliente:   o.DefaultCliente,
		MaxReconnections: session.MaxReconnections, Person: session.ParsePerson, Chat: session.ParseChat,
	})
	if err != nil {
		return err
	}
	running, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	defer o.endHard(running)()
	var servers sync.WaitGroup
	ports.serve(r, &servers, fail)
	ports.serveProfiles(running, &servers, o.origins(), o.Log)
	o.followCertificates(running, &servers, registry)
	if callers != nil {
		servers.Go(func() { callers.Follow(running, keysInterval, o.Log) })
	}
	o.Log.Info("listening", "page", o.page(publicAddress), "node", o.Name, "listen", ports.public.Addr().String(), "tls", o.TLS != nil,
		"peer", ports.peer.Addr().String(), "peer_tls", o.PeerTLSStep, "version", o.Version)
	if len(o.Etcd.Endpoints) == 0 && len(data.Past()) == 0 {
		o.Log.Info("first start with this data directory: keep it over restarts, in a container on a volume", "data", o.Data)
	}
	if o.Listening != nil {
		o.Listening()
	}
	if ports.trusted != nil {
		o.Log.Info("listening for callers who need no API key", "node", o.Name, "listen", ports.trusted.Addr().String())
	}

	judging, endJudge := context.WithCancel(context.Background()) // until nothing runs that could crash
	defer endJudge()
	o.keepJudge(judging, &servers, process, report)

	// 3. The parts, each as soon as what it needs is there.
	p := &assembly{
		o: o, process: process, data: data, spool: moment, files: files, registry: registry, reason: why,
		forsake: r.Forsake, proof: proof, secrets: secrets}
	err = p.assemble(running, publicAddress, peerAddress)
	begun := time.Now()
	if err == nil {
		edge.assembly.Store(p)
		r.Open(p.directory)
		if callers != nil {
			servers.Go(func() { callers.Share(running, p.store.Keys, o.Log) })
		}
		p.run()
		p.announce(running, ports.public.Addr().String(), ports.peer.Addr().String())
		<-running.Done()
		begun = time.Now()
		// 4. The end, planned or not. The peer port closes when nothing of ours runs any more:
		// to other nodes its end is evidence of just that.
		r.Leave()
		p.drain()
		p.stop()
	}
	shutdown, cancel := context.WithTimeout(context.Background(), max(o.DrainTimeout-time.Since(begun), lastRequests))
	defer cancel()
	if err := r.Shutdown(shutdown); err != nil {
		o.Log.Warn("requests were still under way at the end", "err", err)
	}
	ports.close() // a Serve that comes after its Shutdown would serve on
	endJudge()
	servers.Wait()
	p.close()
	if cause := context.Cause(running); cause != nil && !errors.Is(cause, context.Canceled) {
		return cause
	}
	if err != nil && ctx.Err() == nil {
		return err
	}
	o.Log.Info("stopped", "node", o.Name)
	return nil
}

// page returns the URL of the page that this node has for people.
func (o Options) page(public string) string {
	if o.TLS != nil {
		return "https://" + public + "/"
	}
	return "http://" + public + "/"
}

// keysInterval is how often the API keys are looked at: a revoked key works for so long.
const keysInterval = 2 * time.Second

// announce calls Ready once this node owns a lease and is on its own ring.
func (a *assembly) announce(ctx context.Context, public, peer string) {
	for {
		changed := a.changed.Wait()
		if a.keeper.Lease() != nil && slices.Contains(a.placement.Takers(), a.o.Name) {
			at := Addresses{Node: a.o.Name, Public: public, Peer: peer, Gossip: a.gossip.Addr()}
			a.o.Log.Info("ready", "node", at.Node, "listen", at.Public, "peer", at.Peer, "gossip", at.Gossip)
			a.o.Ready(at)
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		}
	}
}

// drain gives everything up in good order: no more taking, sessions one after the other,
// the edge meanwhile forwarding, the lease last (rule 6).
func (a *assembly) drain() {
	a.o.Log.Info("draining", "node", a.o.Name)
	ctx, cancel := context.WithTimeout(context.Background(), a.o.DrainTimeout)
	defer cancel()
	others, rate := a.othersTake(), a.endRate()
	begun := time.Now()
	a.leaser.Drain(ctx)
	if left := a.keeper.Drain(ctx, rate); left > 0 {
		a.o.Log.Error("drain timeout: sessions are cut off", "sessions", left)
	}
	if !others {
		return // nobody who could serve instead: nothing to wait for
	}
	// /readyz says 503 since begun. Until a load balancer has looked, requests still come.
	select {
	case <-time.After(a.o.DrainGrace - time.Since(begun)):
	case <-ctx.Done():
	}
}

// othersTake reports whether other nodes take accounts.
func (a *assembly) othersTake() bool {
	return slices.ContainsFunc(a.placement.Takers(), func(name string) bool { return name != a.o.Name })
}

// aloneRate is how many sessions end per second if no other node takes them.
const aloneRate = 1000

// endRate returns how many sessions end per second when this node shuts down.
func (a *assembly) endRate() int {
	if rate := a.drainRate(); rate == 0 || a.othersTake() {
		return rate
	}
	return aloneRate
}

// drainRate returns how many sessions are handed over a second: as many as the others start, but all of them
// within two thirds of the drain timeout.
func (a *assembly) drainRate() int {
	if a.o.StartRate == 0 {
		return 0
	}
	return max(a.o.StartRate, int(float64(a.keeper.Count())/(a.o.DrainTimeout.Seconds()*2/3))+1)
}

// advertised is the address under which others reach a listener: as configured, else what it
// is bound to; where that is all addresses, this machine's private one, which gossip takes too.
func advertised(configured string, l net.Listener) (string, error) {
	if configured != "" {
		return configured, nil
	}
	bound, ok := l.Addr().(*net.TCPAddr)
	if !ok || !bound.IP.IsUnspecified() {
		return l.Addr().String(), nil
	}
	ip, err := sockaddr.GetPrivateIP()
	if err != nil || ip == "" {
		return "", fmt.Errorf("%w to advertise for %s: give --peer-advertise (%v)", errNoAddress, l.Addr(), err)
	}
	return net.JoinHostPort(ip, strconv.Itoa(bound.Port)), nil
}

// advertisedPublic returns the address under which callers reach the public listener. If that listens on all addresses and the machine has
// no private one, as in a Kubernetes pod with a global IPv6 address, it uses the host of the peer address.
func advertisedPublic(l net.Listener, peerAddress string) (string, error) {
	address, err := advertised("", l)
	if !errors.Is(err, errNoAddress) {
		return address, err
	}
	host, _, err := net.SplitHostPort(peerAddress)
	if err != nil {
		return "", err
	}
	_, port, err := net.SplitHostPort(l.Addr().String())
	return net.JoinHostPort(host, port), err
}
