package chatindex_test

import (
	"testing"

	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/store/storetest"
)

func endedCall(e storetest.ChatEvent, missed bool) storetest.ChatEvent {
	e.Name = account.EventCallEnded
	return e.With("missed", missed)
}

func TestMissedCallsAreListedOnRequest(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.meet(1, "Ana")
		l.receive(
			byPhone(1, "M1"), endedCall(byPhone(1, "C1"), true), endedCall(byPhone(2, "C2"), true), byLID(1, "M2"), byPhone(3, "M3"),
			endedCall(byPhone(2, "C3"), true), endedCall(byLID(1, "C4"), true),
			endedCall(byPhone(3, "ANSWERED"), false), endedCall(storetest.MessageIn(family, "GROUP"), true),
		)
		third := listed(3, "- M3 1")
		l.wantList(chats.Filter{}, third, listed(1, "Ana M2 2"))
		l.wantMessages(storetest.Phone(1), "M2", "M1")

		l.withCalls = true
		stranger := []string{storetest.Phone(2).String()}
		unread := chats.Filter{Unread: true}
		l.wantList(unread, listed(1, "Ana C4 4"), listed(2, "- C3 2"), third)
		l.wantList(chats.Filter{Within: stranger}, listed(2, "- C3 2"))
		l.wantMessages(storetest.Phone(1), "C4", "M2", "C1", "M1")

		l.receive(byPhone(1, "ANSWER").Own(), byPhone(2, "REMINDER").Own().With("origin", "outbox"))
		l.must(l.a.Chats.MarkRead(t.Context(), account.ReadMark{Chat: stranger, IDs: []string{"C2"}}))
		l.wantList(unread, listed(2, "- REMINDER 1"), third)

		l.must(l.a.Chats.MarkAllRead(t.Context()))
		l.wantList(unread, listed(2, "- REMINDER 1"))

		l.deleteMessages("C2", "C3", "REMINDER")
		l.wantList(chats.Filter{}, listed(1, "Ana ANSWER 0"), listed(3, "- M3 0"))
	})
}
