package app

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
	"session-manager/node/lib/tick"
)

// healthConfig returns the settings of this node's health checks.
func (a *app) healthConfig() health.Config {
	c := health.Config{Crashes: a.crashes}
	if !a.opts.enforcesMemory() {
		c.ReportOnly = []health.Check{health.Memory, health.GoMemLimit}
	}
	return c
}

// every calls check immediately, and then at the interval until ctx is done.
func every(ctx context.Context, interval time.Duration, check func()) {
	for ctx.Err() == nil {
		check()

		select {
		case <-ctx.Done():
		case <-time.After(tick.Second().Within(interval)):
		}
	}
}

// findingInfo is a failed health check in /cluster.
type findingInfo struct {
	Node    string        `json:"node"`
	Check   string        `json:"check"`
	Effect  health.Effect `json:"effect"`
	Since   time.Time     `json:"since"`
	Message string        `json:"message"`
}

// findings returns the findings of all nodes. This node's come first, and don't depend on etcd.
func (a *app) findings() []findingInfo {
	all := []findingInfo{}
	add := func(node string, findings []etcd.Finding) {
		for _, f := range findings {
			all = append(all, findingInfo{node, f.Check, health.Effect(f.Effect), time.Unix(f.Since, 0).UTC(), f.Message})
		}
	}

	add(a.opts.Name, a.leaser.Verdict().Findings)
	add(a.opts.Name, a.retentionFindings())
	members := a.leaser.Members()
	for _, m := range members {
		if m.Name != a.opts.Name {
			add(m.Name, health.FindingsOf(m, members))
		}
	}
	return all
}

// waitingForRoom returns an error if accounts are offline because no node accepts them.
func (a *app) waitingForRoom() error {
	if slices.ContainsFunc(a.leaser.Members(), func(m etcd.Member) bool { return m.State == etcd.StateReady }) {
		return nil
	}

	if waiting := a.reconciler.Unowned.Load(); waiting > 0 {
		return fmt.Errorf("no node has room for %d of the linked accounts, which stay offline; add nodes, raise limits or undo a drain", waiting)
	}
	return nil
}

// troubles returns the full description of each problem that impairs this node, and the findings of all nodes.
func (a *app) troubles() []string {
	all := []string{}
	for _, f := range a.findings() {
		if f.Effect != health.Notice {
			all = append(all, f.Node+": "+f.Message)
		}
	}

	for _, t := range []struct {
		what string
		err  error
	}{
		{"database", a.health.state.Get()}, {"acquiring accounts", a.keeper.RecentFailure()},
		{"etcd", a.leaser.RenewalError()}, {"acquiring accounts", a.leaser.Barred()},
		{"this node", a.reason.Get()}, {"WhatsApp", a.health.versionError()}, {"restore", a.identity.suspension()},
		{"master key", a.masterKeyError()}, {"capacity", a.waitingForRoom()},
		{"etcd", a.redundancy.Report().EtcdRejection}, {"database", a.redundancy.Report().LoginRejection},
	} {
		isRepeated := func(trouble string) bool { return strings.HasSuffix(trouble, ": "+t.err.Error()) }
		if t.err != nil && !slices.ContainsFunc(all, isRepeated) {
			all = append(all, t.what+": "+t.err.Error())
		}
	}
	return all
}

// Note returns a warning for the probe response of a node that is ready but impaired, or "".
func (b *backend) Note() string {
	a := b.app.Load()
	if a == nil {
		return ""
	}
	if err := a.identity.suspension(); err != nil {
		return err.Error()
	}
	if err := a.keeper.RecentFailure(); err != nil {
		if claims.FailureSource(err) == "etcd" {
			return errEtcdRejectsClaims.Error()
		}
		return errStoreRejectsClaims.Error()
	}
	if err := a.leaser.RenewalError(); err != nil && a.keeper.OnHeartbeats() {
		return "this node cannot renew its etcd lease: it relies on the database to keep its accounts running, " +
			"and cannot take over others; see /cluster and the log for the cause"
	}
	if err := a.leaser.Barred(); err != nil {
		return err.Error()
	}
	if summary := a.leaser.Verdict().Summary; summary != "" {
		return summary
	}
	if err := a.health.versionError(); err != nil {
		return err.Error()
	}
	return ""
}
