package endtoend_test

import (
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

func TestTheFirstChangeOfACollectionMarksItsChatAsRead(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*outboxFixture){
		"delete": func(f *outboxFixture) { f.changeOnPhone(phone.AppStateChange{Chat: f.ana, Delete: true}) },
		"clear":  func(f *outboxFixture) { f.changeOnPhone(phone.AppStateChange{Chat: f.ana, Clear: true}) },
		"mark": func(f *outboxFixture) {
			f.must(f.Emulator.MarkChat(waitCtx(f.t), cluster.NumberOf(f.c), phone.ChatMark{To: f.ana}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, cluster.SQLite, 1).withOutbox()
			f.changeOnPhone(phone.AppStateChange{ShareKeys: true})
			f.hear(f.ana, "Buy now")
			f.wantChat(cluster.NumberOf(f.c), "Buy now")
			f.wantUnreadCount(1)

			change(f)
			f.waitBody(f.c, "/chats", `"unread":0`)
		})
	}
}
