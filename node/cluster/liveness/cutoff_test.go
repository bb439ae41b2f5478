package liveness_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
	"session-manager/node/cluster/liveness/livenesstest"
)

var errUnreachable = errors.New("no route to host")

// runChecks records a check of the store and of WhatsApp every second for the given duration, and lets the node decide.
func runChecks(l *livenesstest.Node, duration time.Duration, store, whatsapp error) {
	for end := time.Now().Add(duration); time.Now().Before(end); time.Sleep(time.Second) {
		l.RecordCheck(health.Store, time.Now(), store)
		l.RecordCheck(health.WhatsApp, time.Now(), whatsapp)
		l.Assess(context.Background())
	}
}

func published(t *testing.T, l *livenesstest.Node) etcd.Member {
	t.Helper()
	m, ok, err := l.Etcd.Member(t.Context(), "n1")
	if !ok || err != nil {
		t.Fatal(ok, err)
	}
	return m
}

// Only a node that is worse off than the others hands its accounts over. Otherwise accounts would keep moving during a
// general outage.
func TestRule8CutOff(t *testing.T) {
	node := func(name, state string, lacks etcd.Lack) etcd.Member {
		return etcd.Member{Name: name, State: state, Health: etcd.Health{Lacks: lacks}}
	}
	for name, c := range map[string]struct {
		others          []etcd.Member
		store, whatsapp error
		state           string
		lacks           etcd.Lack
	}{
		"nothing is wrong":     {[]etcd.Member{node("n2", "ready", "nothing")}, nil, nil, "ready", "nothing"},
		"without the store":    {[]etcd.Member{node("n2", "ready", "nothing")}, errUnreachable, nil, "cutoff", "store"},
		"without WhatsApp":     {[]etcd.Member{node("n2", "ready", "nothing")}, nil, errUnreachable, "cutoff", "whatsapp"},
		"without both":         {[]etcd.Member{node("n2", "ready", "nothing")}, errUnreachable, errUnreachable, "cutoff", "store and whatsapp"},
		"alone in the cluster": {nil, errUnreachable, nil, "ready", "store"},
		"half of four lack it": {[]etcd.Member{node("n2", "ready", "nothing"),
			node("n3", "ready", "nothing"), node("n4", "cutoff", "store")},
			errUnreachable, nil, "cutoff", "store"},
		"another node has another fault": {
			[]etcd.Member{node("n2", "ready", "nothing"), node("n3", "ready", "whatsapp")}, errUnreachable, nil, "cutoff", "store"},
		"the others are drained": {
			[]etcd.Member{node("n2", "drained", "nothing"), node("n3", "full", "nothing")}, errUnreachable, nil, "ready", "store"},
	} {
		livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
			l.Others.Store(&c.others)
			runChecks(l, 5*time.Second, nil, nil)
			runChecks(l, 50*time.Second, c.store, c.whatsapp)
			if m := published(t, l); m.State != c.state || m.Lacks != c.lacks {
				t.Errorf("%s: published state %q, lacks %q", name, m.State, m.Lacks)
			}
			if l.Keeper.Accepting() != (c.state == "ready") {
				t.Errorf("%s: takes accounts: %v", name, l.Keeper.Accepting())
			}
		})
	}
}

// One slow statement or a paused process doesn't count as a loss, and accounts don't move back and forth on a flapping
// network.
func TestRule8CutOffDoesNotFlap(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: etcd.StateReady, Health: etcd.Health{Lacks: etcd.LacksNothing}}})
		wantState := func(what, state string) {
			t.Helper()
			if m := published(t, l); m.State != state {
				t.Errorf("%s: state %q, want %q", what, m.State, state)
			}
		}
		runChecks(l, 5*time.Second, nil, nil)
		l.RecordCheck(health.Store, time.Now().Add(-time.Hour), errUnreachable) // the check started before a pause
		runChecks(l, time.Minute, nil, nil)
		wantState("after one failure", "ready")
		for range 5 {
			runChecks(l, 14*time.Second, errUnreachable, nil)
			runChecks(l, time.Second, nil, nil)
		}
		wantState("with a success now and then", "ready")
		runChecks(l, 50*time.Second, errUnreachable, nil)
		wantState("without any success", "cutoff")
		if m := published(t, l); time.Since(time.Unix(m.LacksSince, 0)).Round(time.Second) != 50*time.Second {
			t.Errorf("LacksSince = %v, want 50 s ago", time.Unix(m.LacksSince, 0))
		}
		if v := l.Verdict(); !strings.Contains(v.Summary, "unable to write to the database since") ||
			strings.Contains(v.Summary, errUnreachable.Error()) || !strings.Contains(v.Findings[0].Message, errUnreachable.Error()) {
			t.Errorf("got %+v, want the cause in the finding, but not in the public summary", v)
		}
		runChecks(l, 50*time.Second, nil, nil)
		wantState("soon after its return", "cutoff")
		runChecks(l, 15*time.Second, nil, nil)
		wantState("a minute after its return", "ready")
		runChecks(l, 50*time.Second, errUnreachable, nil)
		runChecks(l, 100*time.Second, nil, nil)
		wantState("after a relapse", "cutoff")
		runChecks(l, 30*time.Second, nil, nil)
		wantState("two minutes after a relapse", "ready")
	})
}

// Without etcd no account can move, and the node's view of the others is old.
func TestRule8NoCutOffWithoutEtcd(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: etcd.StateReady, Health: etcd.Health{Lacks: etcd.LacksNothing}}})
		runChecks(l, 5*time.Second, nil, nil)
		l.CutEtcd(true)
		runChecks(l, 2*time.Minute, nil, errUnreachable)
		if l.Verdict().IsCutOff {
			t.Error("the node counts as cut off")
		}
	})
}

// Accounts that found no room elsewhere don't return to a node that can't run them.
func TestRule8CutOffWhileOthersAreFull(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: etcd.StateReady, Health: etcd.Health{Lacks: etcd.LacksNothing}}})
		runChecks(l, 50*time.Second, errUnreachable, nil)
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: etcd.StateFull, Health: etcd.Health{Lacks: etcd.LacksNothing}}})
		runChecks(l, 10*time.Second, errUnreachable, nil)
		if v := l.Verdict(); !v.IsCutOff || len(v.Targets) > 0 {
			t.Errorf("cut off: %v, targets: %v", v.IsCutOff, v.Targets)
		}
	})
}

// After a general outage, nodes take accounts again immediately.
func TestRule8NoDelayAfterGeneralOutage(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: etcd.StateReady, Health: etcd.Health{Lacks: etcd.LacksStore}}})
		runChecks(l, time.Minute, errUnreachable, nil)
		runChecks(l, 2*time.Second, nil, nil)
		if m := published(t, l); m.State != etcd.StateReady || m.Lacks != etcd.LacksNothing || m.LacksSince != 0 {
			t.Errorf("published %+v", m)
		}
	})
}

// A node that never reached WhatsApp notices before it has accounts.
func TestRule8CutOffFromTheStart(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: etcd.StateReady, Health: etcd.Health{Lacks: etcd.LacksNothing}}})
		runChecks(l, time.Second, nil, errUnreachable)
		if m := published(t, l); m.Lacks != etcd.LacksWhatsApp {
			t.Errorf("published lacks = %q, want whatsapp", m.Lacks)
		}
	})
}

// If etcd doesn't accept a state, it is published later.
func TestStateIsPublishedAgain(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Etcd.SetCut(true)
		l.SetDrained(context.Background(), true)
		l.Etcd.SetCut(false)
		l.Publish(context.Background())
		if m := published(t, l); m.State != etcd.StateDrained {
			t.Errorf("published state = %q, want drained", m.State)
		}
	})
}

// An etcd that comes back may have renewed old leases, whose keys would block accounts.
func TestLeaseIsRevokedWhenEtcdIsBack(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		s := l.Own(t, 5)
		l.Etcd.SetCut(true)
		<-s.Done
		time.Sleep(5 * time.Second)
		l.Etcd.SetCut(false)
		time.Sleep(2 * time.Second)
		l.Etcd.Mu.Lock()
		defer l.Etcd.Mu.Unlock()
		if l.Etcd.Alive[1] || !l.Etcd.Alive[2] {
			t.Errorf("live leases: %v, want only 2", l.Etcd.Alive)
		}
	})
}
