package app

import (
	"context"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
	"session-manager/node/cluster/retention"
)

// retentionInterval is how often a node refreshes the retention that its API reports. The cleanup also does so before each deletion.
const retentionInterval = 10 * time.Second

// loadRetention determines the retention for the first time. A longer one is thus stored before the node joins.
func (a *app) loadRetention(ctx context.Context) error {
	c := retention.Config{
		Self:  etcd.Member{Name: a.opts.Name, Flags: a.opts.policyFlags()},
		Known: a.store.Nodes.List, Store: a.store.Pruner, Log: a.opts.Log,
	}
	if a.localEtcd == nil {
		c.Members = a.etcd.Members
	}
	a.retentionPolicy = retention.NewPolicy(c)

	if err := retryDependency(ctx, a.reason, a.opts.Log, a.opts.Timing.Renew, a.refreshRetention); err != nil {
		return err
	}

	if a.retentionPolicy.Events() == 0 && a.opts.AccountStorage == 0 {
		a.opts.Log.Warn("events are kept forever, so one account can fill the database; set --account-storage")
	}
	return nil
}

// followRetention keeps the retention current until ctx is done. That of a single node never changes.
func (a *app) followRetention(ctx context.Context) {
	if a.localEtcd == nil {
		every(ctx, retentionInterval, func() { _ = a.refreshRetention(ctx) }) // other checks report an outage of etcd or the database
	}
}

func (a *app) refreshRetention(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, a.store.DB.Timeout)
	defer cancel()

	_, err := a.retentionPolicy.Refresh(ctx)
	return err
}

// retentionFindings says why a shorter retention isn't in force. Each node finds that out for the whole cluster, so none publishes it.
func (a *app) retentionFindings() (findings []etcd.Finding) {
	for _, n := range a.retentionPolicy.Notices() {
		findings = append(findings, etcd.Finding{
			Check: "retention", Effect: string(health.Notice), Since: n.Since.Unix(), Message: n.Message,
		})
	}
	return findings
}
