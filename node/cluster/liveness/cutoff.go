package liveness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"session-manager/node/cluster/etcd"
)

// A single node may lose the store or WhatsApp while it still reaches etcd and the other nodes. Its accounts are offline then, though they
// could run elsewhere. So each node publishes what it can't reach, and a node that lacks something compares itself with the others. If it
// is alone, it takes no accounts, and the rebalancer hands over those that it has. If most nodes lack something, that is an outage, and
// accounts stay where they are.

// reach is what this node can reach, and whether it is cut off.
type reach struct {
	store, whatsapp connectivity
	lacks           etcd.Lack // to publish
	since           int64     // Unix time of the loss, to publish
	err             error     // errors of the last attempts
	alone           time.Time // since when this node alone has lacked something; zero otherwise
	cutOff          bool      // the accounts should run elsewhere
	hasTarget       bool      // another node can take them
}

// evaluate decides what the node lacks.
func (r *reach) evaluate(now time.Time) {
	r.store.evaluate(now, r.cutOff)
	r.whatsapp.evaluate(now, r.cutOff)
	r.lacks, r.since, r.err = etcd.LacksNothing, 0, nil
	switch s, w := &r.store, &r.whatsapp; {
	case s.lost && w.lost:
		r.lacks, r.since, r.err = etcd.LacksBoth, min(s.since.Unix(), w.since.Unix()), fmt.Errorf("%w; %w", s.err, w.err)
	case s.lost:
		r.lacks, r.since, r.err = etcd.LacksStore, s.since.Unix(), s.err
	case w.lost:
		r.lacks, r.since, r.err = etcd.LacksWhatsApp, w.since.Unix(), w.err
	}
}

// RecordStoreCheck records the result of this node's attempt, made at start, to write to the store.
func (l *Leaser) RecordStoreCheck(start time.Time, err error) {
	l.recordCheck(&l.reach.store, start, err)
}

// RecordWhatsAppCheck records the result of this node's attempt, made at start, to reach WhatsApp.
func (l *Leaser) RecordWhatsAppCheck(start time.Time, err error) {
	l.recordCheck(&l.reach.whatsapp, start, err)
}

func (l *Leaser) recordCheck(w *connectivity, start time.Time, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w.record(start, time.Now(), err)
}

// CutOff reports whether this node's accounts should run at other nodes, and whether one of these can take them.
func (l *Leaser) CutOff() (isCutOff, hasTarget bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.reach.cutOff, l.reach.hasTarget
}

// Lacking returns what this node lacks.
func (l *Leaser) Lacking() etcd.Lack {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.reach.lacks
}

// LackErrors returns a description for operators of what this node lacks, and the errors of the last attempts. Both are
// nil if it lacks nothing.
func (l *Leaser) LackErrors() (description, cause error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.reach.lacks.Any() {
		return nil, nil
	}
	return errors.New(describeLack(l.reach.lacks, l.reach.since, l.reach.cutOff)), l.reach.err
}

// CompareConnectivity decides whether this node alone is cut off, and publishes changes.
func (l *Leaser) CompareConnectivity(ctx context.Context) {
	if l.compareConnectivity(time.Now()) {
		l.Publish(ctx)
	}
}

// cutOffAfter is how long this node alone must lack something before it counts as cut off. In a general outage the
// others notice by then: their next attempt is up to 10 s later, and they need lostAfter to be sure.
const cutOffAfter = 30 * time.Second

// compareConnectivity updates l.reach and reports whether it has changed. While etcd doesn't vouch for this node, the node
// doesn't become cut off: its view of the others is stale, and no account could move.
func (l *Leaser) compareConnectivity(now time.Time) (changed bool) {
	others := slices.DeleteFunc(slices.Clone(l.Members()), func(m etcd.Member) bool { return m.Name == l.Record.Name })
	isAlone, targets := comparePeers(others)
	lease := l.held.Load()
	isVouchedFor := lease != nil && !lease.OnHeartbeats(now)
	l.mu.Lock()
	r := &l.reach
	lacked, wasCutOff := r.lacks, r.cutOff
	r.evaluate(now)
	r.hasTarget = len(targets) > 0
	switch {
	case !r.lacks.Any() || isVouchedFor && !isAlone:
		r.alone, r.cutOff = time.Time{}, false
	case !isVouchedFor || !r.hasTarget:
		r.alone = time.Time{} // a node that is cut off stays so
	case r.alone.IsZero():
		r.alone = now
	default:
		r.cutOff = r.cutOff || now.Sub(r.alone) >= cutOffAfter
	}
	lacks, isCutOff, cause := r.lacks, r.cutOff, r.err
	l.mu.Unlock()

	l.Metrics.setCutOff(lacks, isCutOff)
	switch {
	case isCutOff && !wasCutOff:
		l.Log.Error("node is cut off from a dependency that other nodes reach; handing over accounts and accepting none until it recovers",
			"lacks", lacks, "to", strings.Join(targets, ","), "err", cause)
	case lacks.Any() && !lacked.Any():
		l.Log.Error("dependency is unreachable; accounts will move shortly unless other nodes are affected too",
			"lacks", lacks, "err", cause)
	case lacks.Any() && wasCutOff && !isCutOff:
		l.Log.Warn("other nodes are affected too; keeping accounts", "lacks", lacks)
	case !lacks.Any() && lacked.Any():
		l.Log.Info("dependency is reachable again; accepting accounts", "lacked", lacked)
	}
	return lacks != lacked || isCutOff != wasCutOff
}

// comparePeers reports whether a node that lacks something is alone in that: at least half of all nodes lack nothing.
// If so, it returns the nodes that can take its accounts, which may be none while all are full.
func comparePeers(others []etcd.Member) (isAlone bool, targets []string) {
	healthy, all := 0, 1 // all includes this node
	for _, m := range others {
		switch {
		case m.State == StateDraining:
			continue // it is shutting down
		case m.Lacks == etcd.LacksNothing:
			healthy++
			if m.State == StateReady {
				targets = append(targets, m.Name)
			}
		}
		all++
	}
	if 2*healthy < all {
		return false, nil
	}
	return true, targets
}

// Describe returns a description for operators of what a node lacks, or "".
func Describe(m etcd.Member) string {
	if !m.Lacks.Any() {
		return ""
	}
	return m.Name + ": " + describeLack(m.Lacks, m.LacksSince, m.State == StateCutOff)
}

func describeLack(lacks etcd.Lack, since int64, isCutOff bool) string {
	what := map[etcd.Lack]string{
		etcd.LacksStore: "the database", etcd.LacksWhatsApp: "WhatsApp", etcd.LacksBoth: "the database and WhatsApp"}[lacks]
	text := fmt.Sprintf("no connection to %s since %s UTC", cmp.Or(what, string(lacks)), time.Unix(since, 0).UTC().Format(time.DateTime))
	if isCutOff {
		return text + "; other nodes are connected and run its accounts until it has been back for a minute. Check its network, firewall and DNS"
	}
	return text + ". Its accounts stay on it unless a connected node can take them"
}
