package chats

import (
	"strings"
	"testing"

	"session-manager/node/account"
)

func TestPollShowsEachPersonsLatestVote(t *testing.T) {
	var l fakeLog
	vote := func(id, phone string, options []string) {
		l.put(account.EventVote, from(id, phone, "", about("POLL", "chat", group, "options", options)))
	}
	l.put(account.EventSent, to("POLL", "", "", map[string]any{"chat": group}))
	vote("first", "1", []string{"Yes"})
	vote("changed", "1", []string{"No"})
	vote("unreadable", "1", nil)
	vote("other", "2", []string{"Yes"})
	vote("withdrawn", "2", []string{})

	const want = `"poll_votes":[{"from":"1@s.whatsapp.net","from_me":false,"options":["No"],"timestamp":"at changed"}]`
	if got := string(l.load(t)[0].JSON); !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}
