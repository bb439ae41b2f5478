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

// reach is what this node can reach, and the consequences.
type reach struct {
	store, whatsapp way
	lacks           etcd.Lack // to publish
	since           int64     // likewise
	why             error     // errors of the last attempts
	alone           time.Time // since when other nodes have been better off; zero: they aren't
	cutOff          bool      // the accounts should run elsewhere
	hasTaker        bool      // another node can take them
}

// judge decides what the node lacks.
func (r *reach) judge(now time.Time) {
	r.store.judge(now, r.cutOff)
	r.whatsapp.judge(now, r.cutOff)
	r.lacks, r.since, r.why = etcd.LacksNothing, 0, nil
	switch s, w := &r.store, &r.whatsapp; {
	case s.lost && w.lost:
		r.lacks, r.since, r.why = etcd.LacksBoth, min(s.since.Unix(), w.since.Unix()), fmt.Errorf("%w; %w", s.err, w.err)
	case s.lost:
		r.lacks, r.since, r.why = etcd.LacksStore, s.since.Unix(), s.err
	case w.lost:
		r.lacks, r.since, r.why = etcd.LacksWhatsApp, w.since.Unix(), w.err
	}
}

// TriedStore records an attempt of this node to write to the store. Nil means that it succeeded.
func (l *Leaser) TriedStore(begun time.Time, err error) { l.tried(&l.reach.store, begun, err) }

// TriedWhatsApp records an attempt of this node to reach WhatsApp. Nil means that it succeeded.
func (l *Leaser) TriedWhatsApp(begun time.Time, err error) { l.tried(&l.reach.whatsapp, begun, err) }

func (l *Leaser) tried(w *way, begun time.Time, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w.tried(begun, time.Now(), err)
}

// CutOff reports whether this node's accounts should run at other nodes, and whether one of these can take them.
func (l *Leaser) CutOff() (isCutOff, hasTaker bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.reach.cutOff, l.reach.hasTaker
}

// Lacking returns what this node lacks.
func (l *Leaser) Lacking() etcd.Lack {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.reach.lacks
}

// Lacks returns what this node lacks, in words for an operator, and the errors of the last attempts. Both are nil if it lacks nothing.
func (l *Leaser) Lacks() (words, why error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.reach.lacks.Any() {
		return nil, nil
	}
	return errors.New(lacksInWords(l.reach.lacks, l.reach.since, l.reach.cutOff)), l.reach.why
}

// CompareReach decides whether this node alone is cut off, and publishes changes.
func (l *Leaser) CompareReach(ctx context.Context) {
	if l.compareReach(time.Now()) {
		l.Publish(ctx)
	}
}

// compareFor is how long other nodes must be better off before this one counts as cut off. In an outage for all, the others notice by then:
// their next attempt is up to 10 s later, and they need lostAfter to be sure.
const compareFor = 30 * time.Second

// compareReach reports whether something has changed. While etcd doesn't vouch for this node, its view of the others is old, and no account
// could move.
func (l *Leaser) compareReach(now time.Time) (changed bool) {
	others := slices.DeleteFunc(slices.Clone(l.Members()), func(m etcd.Member) bool { return m.Name == l.Record.Name })
	isAlone, takers := betterOff(others)
	lease := l.held.Load()
	isVouchedFor := lease != nil && !lease.Riding(now)
	l.mu.Lock()
	r := &l.reach
	lacked, wasCutOff := r.lacks, r.cutOff
	r.judge(now)
	r.hasTaker = len(takers) > 0
	switch {
	case !r.lacks.Any() || isVouchedFor && !isAlone:
		r.alone, r.cutOff = time.Time{}, false
	case !isVouchedFor || !r.hasTaker:
		r.alone = time.Time{} // a node that is cut off stays so
	case r.alone.IsZero():
		r.alone = now
	default:
		r.cutOff = r.cutOff || now.Sub(r.alone) >= compareFor
	}
	lacks, isCutOff, why := r.lacks, r.cutOff, r.why
	l.mu.Unlock()

	l.Metrics.setCutOff(lacks, isCutOff)
	switch {
	case isCutOff && !wasCutOff:
		l.Log.Error("other nodes reach it: they get this node's accounts, and this node takes none until it reaches it again",
			"lacks", lacks, "to", strings.Join(takers, ","), "err", why)
	case lacks.Any() && !lacked.Any():
		l.Log.Error("this node doesn't reach what its accounts need: they move in a moment if other nodes do, and stay in an outage for all",
			"lacks", lacks, "err", why)
	case lacks.Any() && wasCutOff && !isCutOff:
		l.Log.Warn("other nodes are no better off: this node keeps its accounts", "lacks", lacks)
	case !lacks.Any() && lacked.Any():
		l.Log.Info("this node reaches again what it lacked, and takes accounts", "lacked", lacked)
	}
	return lacks != lacked || isCutOff != wasCutOff
}

// betterOff reports whether a node that lacks something is alone: at least half of all nodes lack nothing, and all publish what they lack.
// It returns those that can take its accounts then, which may be none while all are full.
func betterOff(others []etcd.Member) (isAlone bool, takers []string) {
	well, all := 0, 1 // all includes this node
	for _, m := range others {
		switch {
		case m.State == StateDraining:
			continue // it is shutting down
		case m.Lacks == etcd.LacksUnknown:
			return false, nil
		case m.Lacks == etcd.LacksNothing:
			well++
			if m.State == StateReady {
				takers = append(takers, m.Name)
			}
		}
		all++
	}
	if 2*well < all {
		return false, nil
	}
	return true, takers
}

// Describe returns what a node lacks, in words for an operator, or "".
func Describe(m etcd.Member) string {
	if !m.Lacks.Any() {
		return ""
	}
	return m.Name + ": " + lacksInWords(m.Lacks, m.LacksSince, m.State == StateCutOff)
}

func lacksInWords(lacks etcd.Lack, since int64, isCutOff bool) string {
	what := map[etcd.Lack]string{
		etcd.LacksStore: "the credential store", etcd.LacksWhatsApp: "WhatsApp", etcd.LacksBoth: "the credential store and WhatsApp"}[lacks]
	text := fmt.Sprintf("no connection to %s since %s UTC", cmp.Or(what, string(lacks)), time.Unix(since, 0).UTC().Format(time.DateTime))
	if isCutOff {
		return text + ", which other nodes have: they run its accounts until it has been back for a minute. Check its network, firewall and DNS"
	}
	return text + ". Its accounts stay, unless other nodes that have one can take them"
}
