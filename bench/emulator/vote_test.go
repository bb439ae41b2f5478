package emulator

import (
	"maps"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/phone"
)

// vote votes from a client and returns the ID of the vote message.
func vote(c *client, poll types.MessageInfo, options ...string) string {
	c.t.Helper()
	m, err := c.BuildPollVote(c.t.Context(), &poll, options)
	if err != nil {
		c.t.Fatal(err)
	}
	return sendMessage(c.t, c, poll.Chat, m)
}

func TestPhonesTallyVotesInTheirPolls(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	addPhones(t, c.e, caro)
	other := pair(t, c.e, caro)
	group, err := c.e.AddGroup("all", []string{beto, ana, caro})
	if err != nil {
		t.Fatal(err)
	}
	poll := &phone.Poll{Name: "When?", Options: []string{"today", "never"}, Selectable: 1}
	id, err := c.e.Write(beto, phone.SendRequest{To: group, Type: "poll", Poll: poll})
	if err != nil {
		t.Fatal(err)
	}
	info := awaitID(c.client, id).Info
	awaitID(other, id)
	for _, k := range []struct {
		by      *client
		options []string
		tally   map[string]int
		problem string
	}{
		{c.client, []string{"today"}, map[string]int{"today": 1}, ""},
		{other, []string{"today"}, map[string]int{"today": 2}, ""},
		{c.client, []string{"never"}, map[string]int{"today": 1, "never": 1}, ""},
		{other, nil, map[string]int{"never": 1}, ""},
		{other, []string{"today", "never"}, map[string]int{"today": 1, "never": 2}, "a vote for 2 options"},
	} {
		got := c.shown(vote(k.by, info, k.options...))
		if !slices.Equal(got.Poll.Votes[0].Options, k.options) || !maps.Equal(got.Poll.Tally, k.tally) {
			t.Errorf("after a vote for %v: got %+v, want the tally %v", k.options, got.Poll, k.tally)
		}
		checkProblem(t, "vote", got.Problem, k.problem)
	}
	checkProblem(t, "unknown option", c.shown(vote(c.client, info, "Today")).Problem, "unknown or repeated option")

	info.Sender = userJID(beto) // the poll came from Beto's LID
	checkProblem(t, "sender as a phone number", c.shown(vote(c.client, info, "today")).Problem, "can't decrypt this vote")
}

func TestPhonesTallyAnAccountsVoteInItsOwnPoll(t *testing.T) {
	t.Parallel()
	c := startChat(t)
	sent, err := c.client.SendMessage(t.Context(), c.to, c.client.BuildPollCreation("When?", []string{"today", "never"}, 1))
	if err != nil {
		t.Fatal(err)
	}
	source := types.MessageSource{Chat: c.to, Sender: sent.Sender.ToNonAD(), IsFromMe: true}
	vote(c.client, types.MessageInfo{ID: sent.ID, MessageSource: source}, "never")
	for _, got := range []*phone.Poll{c.shown(sent.ID).Poll, awaitSentCopy(t, c.e, ana, sent.ID, nil).Poll} {
		if !maps.Equal(got.Tally, map[string]int{"never": 1}) {
			t.Errorf("got %+v", got)
		}
	}
}
