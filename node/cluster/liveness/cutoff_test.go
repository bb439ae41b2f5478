package liveness_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/liveness/livenesstest"
)

var errAway = errors.New("no route to host")

// tries records an attempt at the store and at WhatsApp every second, for the given time, and lets the node decide.
func tries(l *livenesstest.Node, long time.Duration, store, whatsapp error) {
	for end := time.Now().Add(long); time.Now().Before(end); time.Sleep(time.Second) {
		l.TriedStore(time.Now(), store)
		l.TriedWhatsApp(time.Now(), whatsapp)
		l.CompareReach(context.Background())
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

// Only a node that is worse off than others hands its accounts over. Otherwise accounts would wander in an outage for all.
func TestRule8CutOff(t *testing.T) {
	node := func(name, state string, lacks etcd.Lack) etcd.Member {
		return etcd.Member{Name: name, State: state, Lacks: lacks}
	}
	for name, c := range map[string]struct {
		others          []etcd.Member
		store, whatsapp error
		state           string
		lacks           etcd.Lack
	}{
		"nothing is wrong":     {[]etcd.Member{node("n2", "ready", "nothing")}, nil, nil, "ready", "nothing"},
		"without the store":    {[]etcd.Member{node("n2", "ready", "nothing")}, errAway, nil, "cutoff", "store"},
		"without WhatsApp":     {[]etcd.Member{node("n2", "ready", "nothing")}, nil, errAway, "cutoff", "whatsapp"},
		"without both":         {[]etcd.Member{node("n2", "ready", "nothing")}, errAway, errAway, "cutoff", "store and whatsapp"},
		"alone in the cluster": {nil, errAway, nil, "ready", "store"},
		"half of four lack it": {[]etcd.Member{node("n2", "ready", "nothing"),
			node("n3", "ready", "nothing"), node("n4", "cutoff", "store")},
			errAway, nil, "cutoff", "store"},
		"most lack something": {
			[]etcd.Member{node("n2", "ready", "nothing"), node("n3", "ready", "whatsapp")}, errAway, nil, "ready", "store"},
		"one is of 700ff08": {
			[]etcd.Member{node("n2", "ready", "nothing"), node("n3", "ready", "")}, errAway, nil, "ready", "store"},
		"the others are drained": {
			[]etcd.Member{node("n2", "drained", "nothing"), node("n3", "full", "nothing")}, errAway, nil, "ready", "store"},
	} {
		livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
			l.Others.Store(&c.others)
			tries(l, 5*time.Second, nil, nil)
			tries(l, 50*time.Second, c.store, c.whatsapp)
			if m := published(t, l); m.State != c.state || m.Lacks != c.lacks {
				t.Errorf("%s: the others read state %q, lacks %q", name, m.State, m.Lacks)
			}
			if l.Keeper.Takes() != (c.state == "ready") {
				t.Errorf("%s: takes accounts: %v", name, l.Keeper.Takes())
			}
		})
	}
}

// One slow statement or a paused process is no loss, and accounts don't move back and forth with a flapping network.
func TestRule8CutOffIsSteady(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: liveness.StateReady, Lacks: etcd.LacksNothing}})
		is := func(what, state string) {
			t.Helper()
			if m := published(t, l); m.State != state {
				t.Errorf("%s: state %q, want %q", what, m.State, state)
			}
		}
		tries(l, 5*time.Second, nil, nil)
		l.TriedStore(time.Now().Add(-time.Hour), errAway) // it began before a pause
		tries(l, time.Minute, nil, nil)
		is("after one failure", "ready")
		for range 5 {
			tries(l, 14*time.Second, errAway, nil)
			tries(l, time.Second, nil, nil)
		}
		is("with a success now and then", "ready")
		tries(l, 50*time.Second, errAway, nil)
		is("without any", "cutoff")
		if m := published(t, l); time.Since(time.Unix(m.LacksSince, 0)).Round(time.Second) != 50*time.Second {
			t.Errorf("50 s after the cut it lacks the store since %v", time.Unix(m.LacksSince, 0))
		}
		words, why := l.Lacks()
		if words == nil || !strings.Contains(words.Error(), "no connection to the credential store since") || !errors.Is(why, errAway) {
			t.Errorf("an operator reads: %v (%v)", words, why)
		}
		tries(l, 50*time.Second, nil, nil)
		is("soon after its return", "cutoff")
		tries(l, 15*time.Second, nil, nil)
		is("a minute after its return", "ready")
		tries(l, 50*time.Second, errAway, nil)
		tries(l, 100*time.Second, nil, nil)
		is("after a relapse", "cutoff")
		tries(l, 30*time.Second, nil, nil)
		is("two minutes after a relapse", "ready")
	})
}

// Without etcd no account can move, and the node's view of the others is old.
func TestRule8NoCutOffWithoutEtcd(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: liveness.StateReady, Lacks: etcd.LacksNothing}})
		tries(l, 5*time.Second, nil, nil)
		l.CutEtcd(true)
		tries(l, 2*time.Minute, nil, errAway)
		if isCutOff, _ := l.CutOff(); isCutOff {
			t.Error("it gives its accounts away")
		}
	})
}

// Accounts that found no room elsewhere don't return to a node that can't run them.
func TestRule8CutOffWhileOthersAreFull(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: liveness.StateReady, Lacks: etcd.LacksNothing}})
		tries(l, 50*time.Second, errAway, nil)
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: liveness.StateFull, Lacks: etcd.LacksNothing}})
		tries(l, 10*time.Second, errAway, nil)
		if isCutOff, hasTaker := l.CutOff(); !isCutOff || hasTaker {
			t.Errorf("cut off: %v, with a taker: %v", isCutOff, hasTaker)
		}
	})
}

// After an outage for all, nodes take accounts at once.
func TestRule8OutageEndsAtOnce(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: liveness.StateReady, Lacks: etcd.LacksStore}})
		tries(l, time.Minute, errAway, nil)
		tries(l, 2*time.Second, nil, nil)
		if m := published(t, l); m.State != liveness.StateReady || m.Lacks != etcd.LacksNothing || m.LacksSince != 0 {
			t.Errorf("the others read %+v", m)
		}
	})
}

// A node that never reached WhatsApp notices before it has accounts.
func TestRule8CutOffFromTheStart(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: liveness.StateReady, Lacks: etcd.LacksNothing}})
		tries(l, time.Second, nil, errAway)
		if m := published(t, l); m.Lacks != etcd.LacksWhatsApp {
			t.Errorf("the others read that it lacks %q", m.Lacks)
		}
	})
}

// If etcd doesn't accept a state, it is published later.
func TestStateIsPublishedAgain(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Etcd.SetCut(true)
		l.Order(context.Background(), true)
		l.Etcd.SetCut(false)
		l.Publish(context.Background())
		if m := published(t, l); m.State != liveness.StateDrained {
			t.Errorf("the others read %q", m.State)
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
			t.Errorf("leases that stand: %v", l.Etcd.Alive)
		}
	})
}
