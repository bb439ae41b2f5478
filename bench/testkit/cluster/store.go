package cluster

import (
	"cmp"
	"context"
	"path/filepath"

	"session-manager/bench/testkit/postgres"
)

// Store is the database of a cluster.
type Store struct {
	url string
	// Server is the Postgres server that Start created, which a test may pause, stop and restart. It is nil for SQLite
	// and for an existing store.
	Server *postgres.Server
	// Members lists the servers of a Patroni store.
	Members []*Member
}

// URL returns the value of the nodes' --store flag.
func (s *Store) URL() string { return s.url }

func (c *Cluster) startStore(ctx context.Context) error {
	switch c.o.Store {
	case SQLite:
		c.Store = &Store{url: "sqlite:" + filepath.Join(cmp.Or(c.o.StoreDir, c.dir), "store.db")}
	case Postgres:
		place, err := c.o.place("postgres")
		if err != nil {
			return err
		}
		server, err := postgres.Start(ctx, postgres.Options{Host: place.Host, Dir: c.o.StoreDir})
		if err != nil {
			return err
		}
		c.Store = &Store{Server: server, url: server.URL()}
		url, err := server.NewDatabase(ctx, "sessions")
		if err != nil {
			return err
		}
		c.Store.url = url
	case Patroni:
		c.Store = &Store{} // startPatroni follows when etcd is running
	default:
		c.Store = &Store{url: c.o.Store}
	}
	return nil
}

func (s *Store) close() {
	if s.Server != nil {
		s.Server.Close()
	}
}
