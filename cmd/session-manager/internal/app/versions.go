package app

import (
	"context"

	"session-manager/node/store/migrations"
)

// rollbackInfo is the part of /cluster that names the oldest release that can still run on the database. If no earlier one can, it names
// the previous release as impossible.
type rollbackInfo struct {
	Possible bool   `json:"possible"`
	Release  string `json:"release"`
	Kept     bool   `json:"kept"`            // a node's --keep-rollback keeps it possible
	Fresh    bool   `json:"fresh,omitempty"` // no earlier release has set up the database
}

func (a *app) readStoreOrigin(ctx context.Context) error {
	upgraded, err := a.store.Versions.WasUpgraded(ctx)
	a.isStoreFresh = !upgraded
	return err
}

// rollbackInfo needs no statement, so that /cluster responds during an outage of the database.
func (a *app) rollbackInfo() *rollbackInfo {
	minimum := max(1, a.identity.get().MinVersion)
	info := &rollbackInfo{
		Possible: minimum < migrations.Version,
		Release:  migrations.ReleaseOf(min(minimum, migrations.Version-1)),
		Fresh:    a.isStoreFresh,
	}

	for _, m := range a.view.Members() {
		if m.KeepsRollback && info.Possible {
			info.Kept = true
		}
	}
	return info
}

// memberVersions implements store.Config.Members. The list starts with this process, which etcd lists only while it has a lease.
// A local etcd has no other members, and stays closed, because opening rewrites its files.
func (a *app) memberVersions(ctx context.Context) ([]migrations.Member, error) {
	versions := []migrations.Member{{Name: a.opts.Name, Version: migrations.Version, KeepsRollback: a.opts.KeepRollback}}
	if len(a.opts.Etcd.Endpoints) == 0 {
		return versions, nil
	}
	if err := a.openEtcd(ctx); err != nil {
		return nil, err
	}

	members, err := a.etcd.Members(ctx)
	for _, m := range members {
		versions = append(versions, migrations.Member{Name: m.Name, Version: m.Version, KeepsRollback: m.KeepsRollback})
	}
	return versions, err
}
