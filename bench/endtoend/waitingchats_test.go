package endtoend_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waHistorySync"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// wantUnreadCount checks the count of the account's only chat.
func (f *outboxFixture) wantUnreadCount(n int) {
	f.t.Helper()
	f.wantIn("GET", "/chats", nil, http.StatusOK, fmt.Sprintf(`"unread":%d`, n))
}

func TestAChatWaitsAfterARejectedReply(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		rejection := fault.Fault{Kind: fault.Nack, Code: 403, Count: 1}
		reply := textTo(f.ana, "I'm here", object{"by_person": true})
		reject := func(r keyedRequest, unread int) {
			t.Helper()
			f.inject(rejection)
			if response, text := f.roundTrip(f.node, "", r); !strings.Contains(string(text), "REFUSED") {
				t.Fatalf("got %s %s, want a rejection", response.Status, text)
			}
			f.wantUnreadCount(unread)
		}

		// Neither an earlier reaction nor a mark without receipts is forgotten.
		reaction := keyedRequest{"reaction", "POST", "/messages/" + f.hear(f.ana, "Hi") + "/reaction", object{"chat": f.ana, "emoji": "👍"}}
		reject(reaction, 1)
		f.doKeyed(f.node, reaction)
		f.wantUnreadCount(0)
		f.hear(f.ana, "Thanks")
		reject(keyedRequest{"first", "POST", "/send", reply}, 1)
		f.changeOnPhone(phone.AppStateChange{ShareKeys: true})
		f.call("PATCH", "/chats/"+f.ana, object{"unread": false}, http.StatusOK, nil)

		f.hear(f.ana, "I want a person")
		f.callPerson(f.ana)
		direct := keyedRequest{"direct", "POST", "/send", reply}
		reject(direct, 1)
		reject(direct, 1)
		f.wantWaiting(f.ana)
		f.doKeyed(f.node, direct)
		f.wantUnreadCount(0)
		f.wantWaiting()

		f.hear(f.ana, "One more thing")
		f.callPerson(f.ana)
		f.doKeyed(f.node, direct) // a replay answers nothing
		f.inject(rejection)
		f.waitItem(f.enqueue(reply).ID, "failed")
		f.wantUnreadCount(1)
		f.wantWaiting(f.ana)
		f.waitItem(f.enqueue(reply).ID, "sent")
		f.wantUnreadCount(0)
		f.waitBody(f.c, "/chats?needs_person=true", `"chats":[]`)
	})
}

func (f *outboxFixture) changeOnPhone(change phone.AppStateChange) {
	f.t.Helper()
	f.must(f.Emulator.ChangeAppState(waitCtx(f.t), cluster.NumberOf(f.c), change))
}

func TestADismissedChatNoLongerWaits(t *testing.T) {
	t.Parallel()
	for name, dismiss := range map[string]func(*outboxFixture){
		"delete":              func(f *outboxFixture) { f.call("DELETE", "/chats/"+f.ana, nil, http.StatusNoContent, nil) },
		"clear":               func(f *outboxFixture) { f.call("DELETE", "/chats/"+f.ana+"/messages", nil, http.StatusNoContent, nil) },
		"block":               func(f *outboxFixture) { f.call("PUT", "/contacts/"+f.ana+"/block", nil, http.StatusNoContent, nil) },
		"delete on the phone": func(f *outboxFixture) { f.changeOnPhone(phone.AppStateChange{Chat: f.ana, Delete: true}) },
		"clear on the phone": func(f *outboxFixture) {
			f.changeOnPhone(phone.AppStateChange{Chat: f.ana, Clear: true, ByNumber: true})
		},
		"block on the phone": func(f *outboxFixture) { f.must(f.Emulator.Block(waitCtx(f.t), cluster.NumberOf(f.c), f.ana)) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, cluster.SQLite, 1).withOutbox()
			f.changeOnPhone(phone.AppStateChange{ShareKeys: true})
			f.call("DELETE", "/chats/"+f.addPhone("Ben"), nil, http.StatusNoContent, nil) // a collection's first change takes another path
			f.hear(f.ana, "Buy now")
			f.wantChat(cluster.NumberOf(f.c), "Buy now")
			f.missCall(f.ana)
			f.callPerson(f.ana)

			dismiss(f)
			f.waitBody(f.c, "/chats?needs_person=true", `"chats":[]`)
			f.waitBody(f.c, "/chats", `"unread":0`, "Buy now", "bot_paused_until")
			f.wantIn("GET", "/chats?calls=true", nil, http.StatusOK, `"unread":0`)
		})
	}
}

func TestThePhoneMarksAChatThatEndsWithAReminder(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	own := cluster.NumberOf(f.c)
	f.changeOnPhone(phone.AppStateChange{ShareKeys: true})
	f.call("PATCH", "/chats/"+f.ana, object{"pinned": true}, http.StatusOK, nil) // a collection's first change takes another path

	f.hear(f.ana, "Hi")
	f.waitItem(f.enqueue(textTo(f.ana, "See you tomorrow")).ID, "sent")
	testwait.Eventually(t, "the phone's copy", func() bool {
		copies, err := f.Emulator.Sent(waitCtx(t), own)
		return err == nil && len(copies) > 0
	})
	f.wantUnreadCount(1)

	f.must(f.Emulator.MarkChat(waitCtx(t), own, phone.ChatMark{To: f.ana}))
	f.waitBody(f.c, "/chats", `"unread":0`)
}

// importChat imports a chunk with n messages of a chat, which are older than those of the chunks before it.
func (f *outboxFixture) importChat(order uint32, jid string, n int, unread uint32) {
	f.t.Helper()
	chat := &waHistorySync.Conversation{ID: &jid, UnreadCount: &unread}
	for i := range n {
		age := time.Duration(order)*time.Hour + time.Duration(i)*time.Minute
		chat.Messages = append(chat.Messages, importedText(fmt.Sprintf("OLD%dX%d", order, i), "hola", time.Now().Add(-age)))
		chat.Messages[i].Message.Participant = &jid
	}

	f.must(f.Emulator.ShareHistory(waitCtx(f.t), cluster.NumberOf(f.c), &waHistorySync.HistorySync{
		SyncType: waHistorySync.HistorySync_RECENT.Enum(), ChunkOrder: &order, Conversations: []*waHistorySync.Conversation{chat},
	}))
}

func TestEveryListedChatOpensAndCanBeRead(t *testing.T) {
	t.Parallel()
	for _, jid := range []string{"0@s.whatsapp.net", "867051314767696@bot", "34600999888@s.whatsapp.net"} {
		t.Run(jid, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, cluster.SQLite, 1).withOutbox()
			f.set(settings{"history": "recent"})
			f.importChat(1, jid, 3, 3)
			f.waitBody(f.c, "/chats", `"unread":3`, `[{"chat":"`+jid)

			for _, path := range []string{"/chats/" + jid + "/messages", "/chats?q=" + jid, "/messages/OLD1X0?chat=" + jid} {
				f.wantIn("GET", path, nil, http.StatusOK, "hola")
			}
			f.call("POST", "/chats/"+jid+"/read", object{"message_ids": []string{"OLD1X2"}}, http.StatusNoContent, nil)
			f.wantUnreadCount(2)
			for range 2 {
				f.call("POST", "/chats/"+jid+"/read", nil, http.StatusNoContent, nil)
				f.wantUnreadCount(0)
			}

			f.changeOnPhone(phone.AppStateChange{ShareKeys: true})
			f.call("GET", "/chats/"+jid, nil, http.StatusOK, nil)
			f.call("POST", "/chats/34600999777/read", nil, http.StatusNotFound, nil)
			f.call("POST", "/send", textTo("867051314767696@bot", "Hi"), http.StatusBadRequest, nil)
		})
	}
}

func TestUnreadMessagesSpanChunks(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		f.set(settings{"history": "recent"})
		jid := f.ana + "@s.whatsapp.net"
		f.importChat(1, jid, 1, 4)
		f.importChat(2, jid, 1, 0)
		f.importChat(3, jid, 5, 4) // a later chunk may repeat the count
		f.waitBody(f.c, "/chats", `"unread":4`)
	})
}

// repliesResetUnread checks that both releases count unread messages under the trigger chats_read.
func (f *rollingFixture) repliesResetUnread() func(*cluster.Node) {
	c := f.accounts[0]
	eva := f.addPhone("Eva")

	return func(n *cluster.Node) {
		f.receive(c, eva, phone.SendRequest{To: cluster.NumberOf(c), Text: "Anyone?"})
		f.waitBody(c, "/chats?q="+eva, `"unread":1`)
		f.request(n, "POST", "/send", textTo(eva, "Yes"), http.StatusOK)
		f.waitBody(c, "/chats?q="+eva, `"unread":0`)
	}
}
