package activity

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
)

func at(seconds float64) time.Time { return time.UnixMilli(1e12 + int64(seconds*1000)) }

// member returns node n, whose incarnation is its name and whose lease is n.
func member(n int64, state string) etcd.Member {
	name := fmt.Sprint("node", n)
	return etcd.Member{Name: name, Incarnation: name, Lease: n, State: state}
}

func set(n int64, state string) []etcd.Event {
	return []etcd.Event{{Kind: etcd.MemberSet, Member: member(n, state)}}
}

func gone(n int64, state string, accounts ...ownership.Cliente) []etcd.Event {
	events := []etcd.Event{{Kind: etcd.MemberGone, Member: member(n, state)}}
	for _, c := range accounts {
		events = append(events, etcd.Event{Kind: etcd.OwnerGone, Cliente: c, Owner: etcd.Owner{Lease: n}, WithMember: true})
	}
	return events
}

// joined returns the history of node1, which has joined node2 at 0 s, and whose view was current until the given second.
func joined(currentUntil int) *history {
	h := newHistory("node1", ownership.DefaultTiming(), []etcd.Member{member(2, "ready")}, at(0))
	h.observe(set(1, "ready"), at(0))
	for second := range currentUntil {
		h.confirm(at(float64(second + 1)))
	}
	return h
}

func ready(c int64, on string, since float64) account.Record {
	return account.Record{Cliente: c, Phone: "+1", Incarnation: on, Last: account.Snapshot{State: account.Ready, ConnectedAt: at(since)}}
}

func onNode1(ownership.Cliente) string { return "node1" }

func wantList(t *testing.T, list []Entry, want string) {
	t.Helper()
	var lines []string
	for _, e := range list {
		line := fmt.Sprint(e.Node, " ", e.Kind)
		if r := e.Recovery; r != nil {
			line += fmt.Sprintf(" %d/%d %vs", r.Back, r.Accounts, r.Seconds)
		}
		lines = append(lines, line)
	}
	if got := strings.Join(lines, ", "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDrainsAndShutdownsAreListed(t *testing.T) {
	h := joined(0)
	for _, state := range []string{"full", "ready", "drained", "drained", "ready", "draining"} {
		h.observe(set(2, state), at(1))
	}
	h.observe(gone(2, "draining"), at(2))
	h.observe(set(2, "ready"), at(3))
	h.observe(gone(2, "draining", 51), at(4)) // it still had an account
	wantList(t, h.list(nil), "node2 lost, node2 joined, node2 left, node2 ready, node2 drained, node1 joined")
}

// The lease ends at 20 s, and the last account logs in at 22 s.
func TestFailoverCountsFromTheFailure(t *testing.T) {
	for name, tt := range map[string]struct {
		currentUntil int
		exitSeen     float64
		want         string
	}{
		"killed":                        {20, 20, "failed 2/2 2.2s"},
		"killed, seen first by another": {20, 20.25, "failed 2/2 2.2s"},
		"killed while etcd is down":     {5, 10, "failed 2/2 12.2s"},
		"frozen":                        {20, 0, "lost 2/2 7s"},
		"frozen, and killed later":      {20, 21, "lost 2/2 7s"},
		"frozen while etcd is down":     {5, 0, "lost 2/2 0s"},
	} {
		t.Run(name, func(t *testing.T) {
			h := joined(tt.currentUntil)
			if tt.exitSeen > 0 && tt.exitSeen <= 20 {
				h.setExits([]string{"node2"}, at(tt.exitSeen))
			}
			h.observe(gone(2, "ready", 51, 52), at(20))
			if tt.exitSeen > 0 {
				h.setExits([]string{"node2"}, at(max(20, tt.exitSeen)))
			}

			h.check(h.due(at(30))[0], []account.Record{ready(51, "node1", 22), ready(52, "node1", 21)}, onNode1)
			wantList(t, h.list(nil)[:1], "node2 "+tt.want)
			if len(h.due(at(100))) > 0 {
				t.Error("a finished failover is still checked")
			}
		})
	}
}

func TestAccountsThatDidNotReconnectHaveNoDuration(t *testing.T) {
	h := joined(20)
	h.observe(gone(2, "ready", 51, 52), at(20))
	h.check(h.due(at(21))[0], []account.Record{{Cliente: 51}, {Cliente: 52, Phone: "+1", Desired: account.Stopped}}, onNode1)

	h.observe(gone(1, "ready", 53), at(21)) // its session keeps running on heartbeats
	h.check(h.due(at(22))[0], []account.Record{ready(53, "node1", 1)}, onNode1)
	wantList(t, h.list(nil), "node1 lost 1/1 0s, node2 lost 0/0 0s, node1 joined")
}

func TestAccountThatNeverComesBackIsGivenUpOn(t *testing.T) {
	h := joined(20)
	h.observe(gone(2, "ready", 51, 52), at(20))
	stored := map[ownership.Cliente]account.Record{51: ready(51, "node1", 21), 52: ready(52, "node2", 1)} // 52 as its dead owner left it

	checks := 0
	for second := 21.0; second < 3600; second++ {
		for _, f := range h.due(at(second)) {
			var records []account.Record
			for _, c := range f.away {
				records = append(records, stored[c])
			}
			h.check(f, records, onNode1)
			checks++
		}
	}

	wantList(t, h.list(nil)[:1], "node2 lost 1/2 6s")
	if checks > 17 || len(h.failovers) > 0 {
		t.Errorf("%d checks, and %d failovers are still followed", checks, len(h.failovers))
	}
}

func TestNewNodeListsWhatHappenedBeforeItJoined(t *testing.T) {
	old := joined(0)
	young := newHistory("node3", old.timing, []etcd.Member{member(1, "ready"), member(2, "ready")}, at(0))
	var copies [][]Entry
	for _, events := range [][]etcd.Event{gone(2, "ready"), set(3, "ready"), set(4, "ready"), set(1, "drained")} {
		old.observe(events, at(1))
		young.observe(events, at(-60)) // its clock is behind
		copies = append(copies, old.list(nil))
	}

	for _, shared := range copies {
		wantList(t, young.list(shared), "node1 drained, node4 joined, node3 joined, node2 lost, node1 joined")
	}
}

func TestOnlyTheNewestEntriesAreKept(t *testing.T) {
	h := joined(0)
	for n := range int64(100) {
		h.observe(set(n+3, "ready"), at(1))
	}
	if list := h.list([]Entry{{Kind: Left}}); len(list) != maxEntries || len(h.entries) != maxEntries || list[0].Node != "node102" {
		t.Errorf("%d entries are kept, and the list is %v", len(h.entries), list)
	}
}

// The process that starts first may join second, and then hasn't seen the first join.
func TestFirstNodeOfThisReleaseToJoinShares(t *testing.T) {
	self := etcd.Member{Name: "self", Incarnation: "A", Release: "1.1"}
	other := etcd.Member{Name: "other", Incarnation: "B", Release: "1.1"}
	h := newHistory("A", ownership.Timing{}, []etcd.Member{{Name: "of 1.0"}}, time.Time{})

	for i, step := range []struct {
		event etcd.Event
		want  bool
	}{
		{etcd.Event{Kind: etcd.MemberSet, Member: other}, false},
		{etcd.Event{Kind: etcd.MemberSet, Member: self}, false},
		{etcd.Event{Kind: etcd.MemberGone, Member: other}, true},
		{etcd.Event{Kind: etcd.MemberSet, Member: other}, true},
	} {
		h.observe([]etcd.Event{step.event}, time.Time{})
		if got := h.isOldest(); got != step.want {
			t.Errorf("after event %d, isOldest() = %v", i, got)
		}
	}
}
