package liveness

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/oklog/ulid/v2"

	"session-manager/node/ownership"
	"session-manager/node/store/fence"
)

// IdentityRegistry is the part of etcd that holds the cluster's identity.
type Registry interface {
	Cluster(ctx context.Context) (ownership.Identity, int64, error)
	CreateCluster(ctx context.Context, id ownership.Identity) error
	ReplaceCluster(ctx context.Context, old, id ownership.Identity) error
	StoreCounter(ctx context.Context) (int64, error)
	PutStoreCounter(ctx context.Context, old, now int64) error
}

// IdentityStore is the part of the store that holds the cluster's identity.
type Birthplace interface {
	Birth(ctx context.Context) (fence.Birth, error)
	PutBirth(ctx context.Context, id ownership.Identity) error
	MarkBorn(ctx context.Context) error
	SawRevision(ctx context.Context, revision int64) error
	PutLineage(ctx context.Context, was ownership.Lineage) error
	Count(ctx context.Context) (int64, error)
	BindBackup(ctx context.Context, generation, counter int64) error
}

// Binding checks that etcd and the store belong to the same cluster, and binds them to each other if they are new (rule
// 1).
type Binding struct {
	Etcd    Registry
	Store   Birthplace
	Log     *slog.Logger
	Metrics *Metrics

	mu   sync.Mutex        // guards seen
	seen ownership.Lineage // the store's lineage at the last Bind
}

// Bind binds etcd and the store and returns the cluster's identity. If the store has failed over since the last call (rule 13), the
// identity has a new generation, in which all sessions start again.
func (b *Binding) Bind(ctx context.Context) (ownership.Identity, error) {
	record, err := bind(ctx, b.Etcd, b.Store)
	if err != nil {
		return ownership.Identity{}, err
	}
	b.mu.Lock()
	previous := b.seen
	b.seen = record.Is
	b.mu.Unlock()
	if previous != (ownership.Lineage{}) && previous != record.Is {
		b.Log.Error("credential store failed over; restarting all sessions",
			"timeline", record.Is.Timeline, "was", previous.Timeline, "generation", record.Identity.Generation)
		b.Metrics.failovers.Inc()
	}
	return record.Identity, nil
}

// bind runs the steps of rule 1 until etcd and the store share an identity, and returns the store's record of it.
// Several nodes may run it concurrently.
func bind(ctx context.Context, etcd Registry, st Birthplace) (fence.Birth, error) {
	for {
		// Read the counter before the store. Then the store can't be behind it because other nodes advanced both in between.
		counter, err := etcd.StoreCounter(ctx)
		if err != nil {
			return fence.Birth{}, fmt.Errorf("read the store's counter in etcd: %w", err)
		}
		// Read etcd after the store. Then a revision that the store has seen can't be newer than etcd's, unless etcd was restored.
		record, err := st.Birth(ctx)
		if err != nil {
			return fence.Birth{}, fmt.Errorf("read the store's birth: %w", err)
		}
		id, revision, err := etcd.Cluster(ctx)
		if err != nil {
			return fence.Birth{}, fmt.Errorf("read etcd's cluster record: %w", err)
		}
		next, err := ownership.Found{
			Store: record.Identity, Was: record.Was, Is: record.Is, Born: record.Born, StoreRevision: record.Revision,
			Etcd: id, EtcdRevision: revision, Copy: record.Copy, EtcdCounter: counter,
		}.Next()
		if err != nil {
			return fence.Birth{}, err
		}
		switch next {
		case ownership.BirthWriteStore:
			err = st.PutBirth(ctx, ownership.Identity{UUID: ulid.Make().String(), Generation: 1})
		case ownership.BirthWriteEtcd:
			err = etcd.CreateCluster(ctx, record.Identity)
		case ownership.BirthRenewEtcd:
			err = etcd.ReplaceCluster(ctx, id, record.Identity)
		case ownership.BirthLineage:
			err = st.PutLineage(ctx, record.Was)
		case ownership.BirthAccept:
			err = st.BindBackup(ctx, id.Generation, counter)
		case ownership.BirthMark:
			err = st.MarkBorn(ctx)
		case ownership.BirthDone:
			if revision > record.Revision {
				err = st.SawRevision(ctx, revision)
			}
			return record, errors.Join(err, advanceCounter(ctx, etcd, st, record.Copy.Counter, counter))
		}
		if err != nil {
			return fence.Birth{}, fmt.Errorf("bind etcd and the store to each other: %w", err)
		}
	}
}

// advanceCounter advances the store's counter if that is due, and then updates etcd's copy. Because of this order, a
// store that is behind etcd must be an outdated copy.
func advanceCounter(ctx context.Context, etcd Registry, st Birthplace, inStore, inEtcd int64) error {
	counter, err := st.Count(ctx)
	if err != nil {
		return fmt.Errorf("advance the store's counter: %w", err)
	}
	if counter = max(counter, inStore); counter <= inEtcd {
		return nil
	}
	if err := etcd.PutStoreCounter(ctx, inEtcd, counter); err != nil {
		return fmt.Errorf("write the store's counter to etcd: %w", err)
	}
	return nil
}
