package endtoend_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// missCall lets a phone call the first account and hang up, and waits until that is stored.
func (f *fixture) missCall(number string) {
	f.t.Helper()
	c := f.accounts[0]
	call, err := f.Emulator.Call(waitCtx(f.t), number, phone.CallRequest{To: cluster.NumberOf(c)})
	f.must(err)
	_, err = f.Emulator.HangUp(waitCtx(f.t), number, phone.CallRequest{ID: call.ID})
	f.must(err)

	f.streamEvents(f.runningNode(), c, func(e *envelope) bool { return e.Event != "call.ended" || e.Payload["id"] != call.ID })
}

func TestMissedCallOfAStrangerIsAnUnreadChat(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	wantChats := func(query string, want ...any) {
		t.Helper()
		var got object
		if f.mustDo(f.nonOwner(c), "GET", "/chats"+query, c, nil, 200, &got); !includes(got["chats"], want) {
			t.Fatalf("GET /chats%s: got %v, want %v", query, got, want)
		}
	}

	leo := f.addPhone("Leo")
	f.missCall(leo)
	wantChats("")
	f.useTool("list_chats", object{"unread": true}, "[Missed voice call]")
	f.useTool("read_chat", object{"chat": leo}, "[Missed voice call]")
	wantChats("?calls=true", object{"phone": leo, "unread": 1.0, "last_message": object{"type": "missed_call"}})
	f.mustDo(f.nonOwner(c), "POST", "/chats/"+leo+"/read", c, nil, 204, nil)
	wantChats("?calls=true&unread=true")

	b := f.browseInbox(c, "/"+leo)
	b.waitText("messages", "Missed voice call")
	f.waitAcked(c, b.writeAs(leo, c, phone.SendRequest{Text: "Call me"}))
	f.missCall(leo)
	b.run(chromedp.WaitVisible(`#chats [aria-label="Unread messages: 2"]`))
	b.waitText("chats", "Missed voice call")
	wantChats("?calls=true", object{"name": "Leo"})

	// The node rejects the renamed parameter, as release 1.0 rejects the real one.
	b.waitScript(`(real => window.fetch = (url, options) => real(String(url).replace("calls=", "unknown="), options))(fetch)`)
	f.missCall(leo)
	b.waitText("chats", "Call me")
}

func TestAutomaticReceiptsLeaveAMissedCallUnread(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	f.set(settings{"mark_read": true})
	f.hear(f.ana, "Hi")
	f.missCall(f.ana)
	f.hear(f.ana, "Call me")

	for _, query := range []string{"", "&unread=true", "&unread=true&q=" + f.ana + "@s.whatsapp.net"} {
		f.wantIn("GET", "/chats?calls=true"+query, nil, 200, `"unread":1`)
	}
	f.wantUnreadCount(0)
	f.wantIn("GET", "/chats?unread=true", nil, 200, `"chats":[]`)

	f.call("POST", "/chats/"+f.ana+"/read", nil, 204, nil)
	f.wantIn("GET", "/chats?calls=true&unread=true", nil, 200, `"chats":[]`)

	f.missCall(f.ana)
	f.set(settings{"mark_read": false})
	f.wantIn("GET", "/chats?calls=true", nil, 200, `"unread":1`)
}

func TestAutomaticallyRejectedCallIsAnUnreadChat(t *testing.T) {
	t.Parallel()
	for _, database := range []string{cluster.SQLite, cluster.Postgres} {
		t.Run(database, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, database, 1).withOutbox()
			f.set(settings{"reject_calls": true, "reject_calls_text": "Please write"})
			_, err := f.Emulator.Call(waitCtx(t), f.ana, phone.CallRequest{To: cluster.NumberOf(f.c)})
			f.must(err)
			f.wantChat(f.ana, "Please write")

			f.wantIn("GET", "/chats?calls=true", nil, 200, `"unread":1`)
			f.wantIn("GET", "/chats/"+f.ana+"/messages?calls=true", nil, 200, `"type":"missed_call"`)
		})
	}
}

// missedCallsAreListed checks that an owner of either release records a missed call, and erases it with its caller.
func (f *rollingFixture) missedCallsAreListed() func(*cluster.Node) {
	return func(n *cluster.Node) {
		caller := f.addPhone("Caller")
		wantChats := func(query string, want ...any) {
			if got := f.request(n, "GET", "/chats?q="+caller+query, nil, 200); !includes(got["chats"], want) {
				f.t.Fatalf("%s lists %v, want %v", n.Name(), got, want)
			}
		}

		f.request(n, "POST", "/contacts/check", object{"numbers": []string{caller}}, 200) // 1.0 learns no number from a call
		f.missCall(caller)
		wantChats("")
		if f.isUpgraded[n] {
			wantChats("&calls=true", object{"unread": 1.0})
			f.request(n, "DELETE", "/contacts/"+caller+"/data", nil, 204)
			wantChats("&calls=true")
		}
	}
}
