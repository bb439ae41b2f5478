// Package etcdtest runs a real etcd server inside a test's process.
package etcdtest

import (
	"context"
	"fmt"
	"net/url"
	"sync"

	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.uber.org/zap"
)

// Server is an etcd with a single member.
type Server struct {
	etcd  *embed.Etcd
	close sync.Once
}

var shrinkMmap = sync.OnceFunc(func() { backend.InitialMmapSize = 1 << 20 })

// Start starts an etcd in dir and waits until it serves. The change functions may adjust the configuration first.
func Start(ctx context.Context, dir string, change ...func(*embed.Config)) (*Server, error) {
	shrinkMmap()
	c := embed.NewConfig()
	c.Name, c.Dir = "embedded", dir
	c.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
	anyPort := []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	c.ListenPeerUrls, c.ListenClientUrls = nil, anyPort
	c.AdvertiseClientUrls, c.AdvertisePeerUrls = anyPort, anyPort
	c.InitialCluster = c.InitialClusterFromName(c.Name)
	c.EnableGRPCGateway = false
	c.TickMs, c.ElectionMs = 100, 500
	for _, f := range change {
		f(c)
	}
	e, err := embed.StartEtcd(c)
	if err != nil {
		return nil, err
	}
	s := &Server{etcd: e}
	select {
	case <-e.Server.ReadyNotify():
		return s, nil
	case err = <-e.Err():
	case <-ctx.Done():
		err = ctx.Err()
	}
	s.Close()
	return nil, fmt.Errorf("etcd in %s: %w", dir, err)
}

// Endpoint returns the address for clients, on loopback.
func (s *Server) Endpoint() string { return "http://" + s.etcd.Clients[0].Addr().String() }

// Close stops the etcd. Close its clients first: otherwise it waits up to 5 s for their watches.
func (s *Server) Close() {
	s.close.Do(func() {
		s.etcd.Server.Stop() // otherwise Close would wait for the server's own streams
		s.etcd.Close()
	})
}
