package liveness

import (
	"context"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
)

// RecordCheck records the result of one of this node's checks, which began at start.
func (l *Leaser) RecordCheck(check health.Check, start time.Time, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.health.Record(check, start, time.Now(), err)
}

// Verdict returns the latest verdict on this node's health.
func (l *Leaser) Verdict() health.Verdict {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.verdict
}

// Assess updates the verdict on this node's health, and applies and publishes a change.
func (l *Leaser) Assess(ctx context.Context) {
	if l.assess() {
		l.Publish(ctx)
	}
}

// assess updates the verdict, and reports whether it has changed.
func (l *Leaser) assess() (changed bool) {
	lease := l.held.Load()
	facts := health.Facts{Others: l.others(), WasContacted: l.wasContacted(), IsVouchedFor: lease != nil && !lease.OnHeartbeats(time.Now())}
	for _, m := range l.Gossip.Alive() {
		facts.Gossip = append(facts.Gossip, m.Name)
	}

	l.mu.Lock()
	facts.Self = l.currentRecord()
	before := l.verdict
	after := l.health.Decide(time.Now(), facts)
	l.verdict = after
	changed = !reflect.DeepEqual(before, after)
	if changed {
		l.Metrics.setVerdict(after)
	}
	l.mu.Unlock()

	l.logVerdict(before, after)
	return changed
}

// others returns the records of all other nodes.
func (l *Leaser) others() []etcd.Member {
	return slices.DeleteFunc(slices.Clone(l.Members()), func(m etcd.Member) bool { return m.Name == l.Record.Name })
}

func (l *Leaser) logVerdict(before, after health.Verdict) {
	for _, f := range after.Findings {
		level := slog.LevelWarn
		if health.Effect(f.Effect) == health.Leave {
			level = slog.LevelError
		}
		if !before.Fails(f.Check) {
			l.Log.Log(context.Background(), level, "health check fails", "check", f.Check, "finding", f.Message)
		}
	}

	for _, f := range before.Findings {
		if !after.Fails(f.Check) {
			l.Log.Info("health check passes again", "check", f.Check)
		}
	}

	switch {
	case after.IsCutOff && !before.IsCutOff:
		l.Log.Error("node is cut off from a dependency that other nodes reach; handing over accounts and accepting none until it recovers",
			"lacks", after.Lacks, "to", strings.Join(after.Targets, ","))
	case before.IsCutOff && !after.IsCutOff && after.Lacks.Any():
		l.Log.Warn("other nodes are affected too; keeping accounts", "lacks", after.Lacks)
	}
}
