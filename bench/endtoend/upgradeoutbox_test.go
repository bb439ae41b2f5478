package endtoend_test

import (
	"net/http"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// A node of 03a8744c has no outbox. While it owns an account, upgraded nodes accept the account's items and keep them for a new owner.
func TestOutboxWaitsForOwnerOf03a8744c(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	previous, current := buildRelease(t, "03a8744c"), filepath.Join(built.Dir(t), "session-manager")
	f, old, upgraded := startWithOldOwner(t, previous, current)
	c := f.accounts[0]
	items := func() []cluster.OutboxItem {
		all, err := upgraded.Client().OutboxItems(waitCtx(t), c, cluster.OutboxFilter{})
		f.must(err)
		return all
	}
	shown := func() (texts []string) {
		inbox, err := f.Emulator.Inbox(waitCtx(t), f.ana)
		f.must(err)
		for _, m := range inbox {
			texts = append(texts, m.Text)
		}
		return texts
	}

	for _, text := range []string{"first", "second"} {
		_, err := upgraded.Client().Enqueue(waitCtx(t), c, cluster.OutboxMessage{To: f.ana, Text: text})
		f.must(err)
	}
	// The old owner still sends directly, and wouldn't enforce an opt-out.
	f.send(upgraded.Client(), c, "direct")
	f.waitShownOnce(c, "direct")
	f.mustDo(upgraded, "PUT", "/opt-outs/"+f.ana, c, nil, http.StatusServiceUnavailable, nil)
	time.Sleep(2 * time.Second) // several of the upgraded node's looks for due items
	if f.owner(c) != old {
		t.Fatal("the account has left the old node")
	}
	for _, it := range items() {
		if it.State != "queued" || it.WaitingFor != "account" {
			t.Errorf("got an item that is %s and waits for %q, want queued and account", it.State, it.WaitingFor)
		}
	}
	want := []string{f.message(c, "direct").Text}
	if got := shown(); !slices.Equal(got, want) {
		t.Fatalf("before the upgrade, the phone shows %q, want %q", got, want)
	}

	f.switchProgram(old, current)
	want = append(want, "first", "second")
	testwait.Eventually(t, "the items to be sent", func() bool {
		return !slices.ContainsFunc(items(), func(it cluster.OutboxItem) bool { return it.State != "sent" }) && len(shown()) >= len(want)
	})
	if got := shown(); !slices.Equal(got, want) {
		t.Errorf("after the upgrade, the phone shows %q, want %q", got, want)
	}
	f.wantNoViolations(0)
}
