package app

import (
	"context"
	"sync"

	"session-manager/cmd/session-manager/internal/redundancy"
	"session-manager/node/cluster/etcd"
	"session-manager/node/store/database"
)

// redundancyFacts inspects the database's hosts, etcd's members and the nodes concurrently.
func (a *app) redundancyFacts(ctx context.Context) redundancy.Facts {
	if a.localEtcd != nil {
		return redundancy.Facts{Single: true, Hosts: a.store.DB.Pool.Survey(ctx)}
	}

	var facts redundancy.Facts
	var inspections sync.WaitGroup
	inspections.Go(func() { facts.Hosts = a.store.DB.Pool.Survey(ctx) })
	inspections.Go(func() { facts.Voters = a.etcd.Voters(ctx) })
	inspections.Go(func() { facts.EtcdRejection = a.etcd.TryWrite(ctx) })
	inspections.Go(func() { facts.MissingNodes = a.missingNodeNames(ctx) })
	inspections.Wait()

	facts.ReadyNodes = len(a.placement.RingMembers())
	for _, owned := range a.view.OwnedCounts() {
		facts.Accounts += owned
	}
	for _, m := range a.view.Members() {
		if m.State == etcd.StateReady || m.State == etcd.StateFull {
			facts.Capacities = append(facts.Capacities, m.Capacity)
		}
	}
	return facts
}

// missingNodeNames returns nil while the database is unavailable, which the survey of its hosts reports.
func (a *app) missingNodeNames(ctx context.Context) (names []string) {
	ctx, cancel := context.WithTimeout(ctx, database.HostTimeout)
	defer cancel()

	missing, _ := a.MissingNodes(ctx)
	for _, node := range missing {
		names = append(names, node.Name)
	}
	return names
}
