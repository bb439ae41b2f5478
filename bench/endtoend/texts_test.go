package endtoend_test

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

func TestMentionRevealsNoNameToALimitedKey(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	id := f.write(f.ana, phone.SendRequest{To: f.openGroup, Text: "ask @" + f.ana + " or @" + f.eva, Mentions: []string{f.ana, f.eva}})

	for _, path := range []string{"/messages/" + id, "/chats/" + f.openGroup + "/messages", "/chats", "/messages?q=ask"} {
		testwait.Eventually(t, "the operator to see Eva's name in "+path, func() bool {
			return strings.Contains(f.asOperator("GET", path, nil), "@"+f.eva+" (Eva "+secretWord+")")
		})

		request, _ := f.newRequest(f.nodes[1], f.key, "GET", path, nil)
		if _, got := f.roundTrip(request); !strings.Contains(got, "@"+f.ana+" (Ana)") || strings.Contains(got, secretWord) {
			t.Errorf("%s: got %s, want only Ana's name", path, got)
		}
	}
}

func TestMarkdownWithBlanksIsSentOnceAcrossAnUpgrade(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	old := buildRelease(t, release10)
	f := startForStoredData(t, cluster.SQLite, old).withOutbox()
	markdown := object{"markdown": true}

	for _, next := range []string{currentProgram(t), old} {
		requests := []keyedRequest{
			{rand.Text(), "POST", "/send", textTo(f.ana, "Date: __/__/____", markdown)},
			{rand.Text(), "POST", "/outbox", textTo(f.ana, "Time: __:__", markdown, nextWeek())},
		}
		results := f.performAll(f.Nodes()[0], requests)

		f.restartAs(next)
		f.wantReplays(f.Nodes()[0], requests, results)
	}
}

func (f *rollingFixture) disappearingMessagesOpen() func(*cluster.Node) {
	return func(n *cluster.Node) {
		sent := f.request(n, "POST", "/send", textTo(f.ana, "for a day", object{"expires_in_seconds": 86400}), http.StatusOK)
		for _, reader := range f.Nodes() {
			f.request(reader, "GET", fmt.Sprint("/messages/", sent["message_id"]), nil, http.StatusOK)
		}
	}
}
