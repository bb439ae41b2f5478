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

// simLocal is the real local.Authority, on the fake clock but with real files. If the protocol holds over it with three
// nodes, it holds with one.
type simLocal struct {
	*etcd.Client
	dir       string
	authority *local.Authority
}

func newSimLocal(dir string) *simLocal {
	l := &simLocal{dir: dir}
	l.open()
	return l
}

func (l *simLocal) open() {
	log := slog.New(slog.DiscardHandler)
	var err error
	if l.authority, err = local.Open(context.Background(), local.Config{Dir: l.dir, Log: log}); err != nil {
		panic(err)
	}
	if l.Client, err = etcd.Open(etcd.Config{Local: l.authority, Timing: ownership.DefaultTiming(), Log: log}); err != nil {
		panic(err)
	}
}

func (l *simLocal) close() {
	_ = l.Client.Close()
	l.authority.Close()
}

func (l *simLocal) restart() {
	l.close()
	l.open()
}

func (l *simLocal) wipe() {
	l.close()
	if err := os.RemoveAll(l.dir); err != nil {
		panic(err)
	}
	l.open()
}

// expire does nothing, because the authority ends leases itself.
func (l *simLocal) expire(time.Time) {}

func (l *simLocal) ReplaceCluster(ctx context.Context, old, id ownership.Identity) error {
	if old == (ownership.Identity{}) {
		return l.CreateCluster(ctx, id)
	}
	return l.Client.ReplaceCluster(ctx, old, id)
}

func (l *simLocal) all() (map[ownership.Cliente]etcd.Owner, map[string]etcd.Member) {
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
	owners := make(map[ownership.Cliente]etcd.Owner)
	for c := ownership.Cliente(1); c <= simAccounts+simImports; c++ {
		if o, ok := v.Owner(c); ok {
			owners[c] = o
		}
	}
	return owners, members
}
