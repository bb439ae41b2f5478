package chatindex_test

import (
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/events/chats"
	"session-manager/node/store/storetest"
)

func TestAutoReplyLeavesMessagesAndCallsUnread(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.withCalls = true
		l.receive(byPhone(1, "M"), endedCall(byPhone(1, "C"), true), byPhone(1, "AWAY").Own().With("auto_reply", true))
		l.wantList(chats.Filter{Unread: true}, listed(1, "- AWAY 2"))
	})
}

func TestOnlyAPersonsLaterMessageAnswers(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		asked := time.Now().Add(-time.Hour)
		for i, c := range []struct {
			name, source, field string
			value               any
			after               time.Duration
			want                bool
		}{
			{"phone", "phone", "origin", "phone", time.Minute, true},
			{"agent", "api", "origin", "person", time.Minute, true},
			{"same second", "phone", "origin", "phone", 0, true},
			{"earlier", "phone", "origin", "phone", -time.Minute, false},
			{"greeting", "phone", "auto_reply", true, time.Second, false},
			{"broadcast", "phone", "broadcast", true, time.Minute, false},
			{"bot", "api", "origin", "api", time.Minute, false},
		} {
			reply := byPhone(i+1, c.name).Own().With("source", c.source).With(c.field, c.value)
			l.receive(reply.With("timestamp", asked.Add(c.after)))

			chat := address.Chat{storetest.Phone(i + 1).String()}
			left, err := storetest.ChatReader(l.s).Unanswered(t.Context(), 5, chat, []account.Event{{At: asked}})
			if got := len(left) == 0; err != nil || got != c.want {
				t.Errorf("%s: got %t, %v, want %t", c.name, got, err, c.want)
			}
		}
	})
}
