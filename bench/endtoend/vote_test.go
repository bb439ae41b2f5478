package endtoend_test

import (
	"fmt"
	"slices"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// The account votes in its own polls and in other people's, which a previous owner has stored.
func TestVoteAfterFailover(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	c, eva := f.accounts[0], f.addPhone("Eva")
	n, own := f.nonOwner(c), cluster.NumberOf(c)
	group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{eva, f.ana, own})
	f.must(err)
	poll := &phone.Poll{Name: "When?", Options: []string{"now", "later", "never"}, Selectable: 2}
	sendPoll := func(to string) string {
		return f.sendVia(n, "POST", "/send", c, object{"to": to, "type": "poll", "poll": poll})
	}
	chats := map[string]string{ // by the poll's ID
		sendPoll(f.ana): f.ana,
		sendPoll(group): group,
		f.receive(c, eva, phone.SendRequest{To: group, Type: "poll", Poll: poll}): group,
		f.receive(c, own, phone.SendRequest{To: f.ana, Type: "poll", Poll: poll}): f.ana,
	}
	anas := f.receive(c, f.ana, phone.SendRequest{To: own, Type: "poll", Poll: poll})
	killed := f.owner(c)
	killed.Kill()
	f.waitFailover(f.accounts, killed)

	for id, chat := range chats {
		path, chosen := "/messages/"+id+"/vote", []string{"now", "never"}
		vote := f.sendIdempotently(n, path, c, object{"chat": chat, "options": chosen}, object{"chat": chat, "options": []string{}})
		f.waitInbox(id, func(m *phone.Message) bool {
			return len(m.Poll.Votes) == 1 && m.Poll.Votes[0].From == own && slices.Equal(m.Poll.Votes[0].Options, chosen)
		})
		f.wantEvent(c, vote, "poll.vote", map[string]string{"options": fmt.Sprint(chosen), "from_me": "true", "source": "api"})

		withdrawal := f.sendVia(n, "POST", path, c, object{"chat": chat, "options": []string{}})
		f.waitInbox(id, func(m *phone.Message) bool { return len(m.Poll.Votes) == 0 })
		f.wantEvent(c, withdrawal, "poll.vote", map[string]string{"options": "[]", "votes": "[]"})
	}

	path := "/messages/" + anas + "/vote"
	got := f.waitContent(f.sendVia(n, "POST", path, c, object{"chat": f.ana, "options": []string{"later"}}))
	if got.Type != "vote" || got.ReplyTo.ID != anas || got.Problem != "" { // a phone lists a change to its own message separately
		t.Errorf("the poll's author sees %+v", got)
	}
	for text, options := range map[string][]string{
		"options is required": nil, "no option": {"Now"}, "duplicates": {"now", "now"}, "the poll allows 2": poll.Options,
	} {
		f.wantRejection(n, path, c, object{"chat": f.ana, "options": options}, 400, text)
	}
	now := object{"chat": f.ana, "options": []string{"now"}}
	f.wantRejection(n, "/messages/UNKNOWN/vote", c, now, 400, "not in the event log")
	f.wantRejection(n, "/messages/"+f.receive(c, f.ana, phone.SendRequest{To: own, Text: "hola"})+"/vote", c, now, 400, "not a poll")
	f.wantNoViolations(0)
}
