package cluster

import (
	"context"
	"log/slog"
	"os"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/etcd/local"
	"session-manager/node/ownership"
)

// simLone is the product's local.Authority, in synthetic time but with real files. If the protocol holds over it with three nodes, it holds
// with one.
type simLone struct {
	*etcd.Client
	dir       string
	authority *local.Authority
}

func newSimLone(dir string) *simLone {
	l := &simLone{dir: dir}
	l.open()
	return l
}

func (l *simLone) open() {
	log := slog.New(slog.DiscardHandler)
	var err error
	if l.authority, err = local.Open(context.Background(), local.Config{Dir: l.dir, Log: log}); err != nil {
		panic(err)
	}
	if l.Client, err = etcd.Open(etcd.Config{Lone: l.authority, Timing: ownership.DefaultTiming(), Log: log}); err != nil {
		panic(err)
	}
}

func (l *simLone) close() {
	_ = l.Client.Close()
	l.authority.Close()
}

func (l *simLone) restart() {
	l.close()
	l.open()
}

func (l *simLone) wipe() {
	l.close()
	if err := os.RemoveAll(l.dir); err != nil {
		panic(err)
	}
	l.open()
}

// expire does nothing, because the authority ends leases itself.
func (l *simLone) expire(time.Time) {}

func (l *simLone) ReplaceCluster(ctx context.Context, old, id ownership.Identity) error {
	if old == (ownership.Identity{}) {
		return l.CreateCluster(ctx, id)
	}
	return l.Client.ReplaceCluster(ctx, old, id)
}

func (l *simLone) all() (map[ownership.Cliente]etcd.Owner, map[string]etcd.Member) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	v, err := l.Watch(ctx)
	if err != nil {
		panic(err)
	}
	members := make(map[string]etcd.Member)
	for _, m := range v.Members() {
		members[m.Name] = m
	}
	return v.Owners(), members
}
