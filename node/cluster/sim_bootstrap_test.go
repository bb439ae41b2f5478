package cluster

import (
	"context"

	"session-manager/node/ownership"
	"session-manager/node/store/fence"
)

// This file simulates the identity records of etcd and the store (rule 1).

func (c simClient) Cluster(ctx context.Context) (id ownership.Identity, revision int64, err error) {
	err = c.call(ctx, c.n, "Cluster", func() (err error) { id, revision, err = c.simAuthority.Cluster(ctx); return err })
	return id, revision, err
}

func (c simClient) CreateCluster(ctx context.Context, id ownership.Identity) error {
	return c.ReplaceCluster(ctx, ownership.Identity{}, id)
}

func (c simClient) ReplaceCluster(ctx context.Context, old, id ownership.Identity) error {
	return unknown(c.call(ctx, c.n, "ReplaceCluster", func() error { return c.simAuthority.ReplaceCluster(ctx, old, id) }))
}

// StoreCounter and PutStoreCounter do nothing, because the simulated store is never restored.
func (simClient) StoreCounter(context.Context) (int64, error) { return 0, nil }

func (simClient) PutStoreCounter(context.Context, int64, int64) error { return nil }

func (d simDB) ReadIdentity(ctx context.Context) (birth fence.IdentityRecord, err error) {
	return birth, d.call(ctx, "Birth", func() error { birth = d.birth; return nil })
}

// PutIdentity writes a fixed UUID, because a random one would make runs differ.
func (d simDB) PutIdentity(ctx context.Context, id ownership.Identity) error {
	return d.call(ctx, "PutBirth", func() error {
		if d.birth.Identity == (ownership.Identity{}) {
			d.birth.Identity = ownership.Identity{UUID: "u", Generation: id.Generation}
		}
		return nil
	})
}

func (d simDB) MarkBootstrapped(ctx context.Context) error {
	return d.call(ctx, "MarkBorn", func() error { d.birth.Bootstrapped = true; return nil })
}

func (d simDB) RecordRevision(ctx context.Context, revision int64) error {
	return d.call(ctx, "SawRevision", func() error { d.birth.Revision = max(d.birth.Revision, revision); return nil })
}

// PutLineage does nothing, because the simulated database never fails over.
func (d simDB) PutLineage(context.Context, ownership.Lineage) error { return nil }

func (simDB) AdvanceCounter(context.Context) (int64, error) { return 0, nil }

func (simDB) BindBackup(context.Context, int64, int64) error { return nil }
