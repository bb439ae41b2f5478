package endtoend_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
)

// wantNoTraceOf checks that the account has no chat with a group, and no event of its messages.
func (f *outboxFixture) wantNoTraceOf(group string) {
	f.t.Helper()
	for _, name := range []string{
		"message", "message.sent", "message.edited", "message.revoked", "message.reaction", account.EventVote, "message.undecryptable",
	} {
		for _, e := range f.eventsSoFar(name) {
			if e.Payload["chat"] == group {
				f.t.Errorf("got the event %s: %v", name, e.Payload)
			}
		}
	}
	if chats := f.call("GET", "/chats", nil, http.StatusOK, nil); strings.Contains(chats, group) {
		f.t.Errorf("the group is among the chats: %s", chats)
	}
}

func TestIgnoredGroupsAreAcknowledgedAndReadableLater(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Store: cluster.Postgres}).withOutbox()
	own := cluster.NumberOf(f.c)
	group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{own, f.ana})
	f.must(err)
	act := func(action func(context.Context, string, phone.SendRequest) (string, error), from string, r phone.SendRequest) string {
		r.To = group
		id, err := action(waitCtx(t), from, r)
		f.must(err)
		if r.Unreadable == "" && from != own { // the others get no delivery receipt
			f.waitAcked(f.c, id)
		}
		return id
	}

	f.set(settings{"ignore_groups": true})
	f.waitBody(f.c, "/audit", "end-rollback", "the setting ignore_groups")
	text := act(f.Emulator.Write, f.ana, phone.SendRequest{Text: "ignored"})
	act(f.Emulator.Edit, f.ana, phone.SendRequest{ID: text, Text: "edited"})
	act(f.Emulator.React, f.ana, phone.SendRequest{ID: text, Emoji: "👍"})
	act(f.Emulator.Revoke, f.ana, phone.SendRequest{ID: text})
	act(f.Emulator.Write, f.ana, phone.SendRequest{Text: "unreadable", Unreadable: phone.Unavailable})
	act(f.Emulator.Write, own, phone.SendRequest{Text: "from the phone"})
	poll := act(f.Emulator.Write, f.ana, phone.SendRequest{Type: "poll", Poll: &phone.Poll{Name: "When?", Options: []string{"1", "2"}}})
	act(f.Emulator.Vote, f.ana, phone.SendRequest{ID: poll, Options: []string{"1"}})
	f.wantNoTraceOf(group)

	f.set(settings{"ignore_groups": false})
	act(f.Emulator.Write, f.ana, phone.SendRequest{Text: "readable"})
	if events := f.eventsSoFar("message"); events[len(events)-2].Payload["chat"] != group {
		t.Errorf("the group's message is missing from %v", events)
	}
	if events := f.eventsSoFar("message.undecryptable"); len(events) > 0 {
		t.Errorf("got %v", events)
	}
}

func TestIgnoredGroupsAreNotImportedOrRecovered(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startClusterWith(t, 1, cluster.Options{Nodes: 1, Store: cluster.SQLite}, "").withOutbox().withGaps()
	group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{f.own, f.ana})
	f.must(err)
	f.set(settings{"ignore_groups": true, "history": "recent"})

	f.unlink()
	_, err = f.Emulator.SendMessage(waitCtx(t), f.ana, group, "ignored")
	f.must(err)
	f.write(f.ana, "private")
	f.link(f.own)
	f.waitGap("recovered", 1)
	f.wantNoTraceOf(group)

	f.set(settings{"recover_missed": false})
	f.unlink()
	f.write(f.ana, "imported")
	f.link(f.own)
	f.waitBody(f.c, "/chats/"+f.ana+"/messages", "imported") // it precedes a message that was stored within the same second
	f.wantNoTraceOf(group)
}

func (f *rollingFixture) ignoringGroupsIsRefused() func(*cluster.Node) {
	return func(n *cluster.Node) {
		want := map[bool]int{true: 409, false: 400}[f.isUpgraded[n]]
		response, text := f.roundTrip(n, "", keyedRequest{method: "PATCH", path: "/session/settings", body: object{"ignore_groups": true}})
		if response.StatusCode != want {
			f.t.Fatalf("ignore_groups at %s: %s %s, want %d", n.Name(), response.Status, text, want)
		}
	}
}

// writeWhileGroupsAreIgnored checks that the setting drops a message of a group, and leaves the customer's own chat alone.
func (d *workingDay) writeWhileGroupsAreIgnored(c *customer) {
	group, err := d.Emulator.AddGroup(waitCtx(d.t), "neighbors", []string{d.ana, d.number}) // without customers, whose phones are checked
	d.must(err)

	d.set(settings{"ignore_groups": true})
	text := d.text("chatter")
	d.waitAcked(d.c, d.write(d.ana, group, text))
	d.customerWrites(c, d.text("question"))
	d.set(settings{"ignore_groups": false})

	if chats := d.call("GET", "/chats", nil, http.StatusOK, nil); strings.Contains(chats, text) {
		d.t.Fatalf("an ignored message is stored: %s", chats)
	}
}
