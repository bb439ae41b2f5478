package endtoend_test

import (
	"net/http"
	"reflect"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// rollBackWithOrigins stores what release 0.4 doesn't know: origins, votes and unreadable messages in chats, an erased outbox
// item, and queued replies and invitations. It then runs that release alone, and upgrades.
func rollBackWithOrigins(t *testing.T, store, v04, v05 string) {
	f := startForStoredData(t, store, v05).withOutbox()
	f.set(settings{"opt_out_keywords": []string{"stop"}, "reply_after_opt_out": true})
	byPerson := object{"by_person": true}

	// Ana's chat has a vote, an unreadable message, and a question that a reminder has left unread.
	answer := f.keyedSend("answer", object{"message": "hello", "by_person": true})
	answered := f.prepare(answer)
	poll := f.prepare(f.keyedSend("poll", object{"type": "poll", "poll": object{"name": "When?", "options": []string{"a", "b"}}}))
	vote, err := f.Emulator.Vote(waitCtx(t), f.ana, phone.SendRequest{To: cluster.NumberOf(f.c), ID: poll.MessageID, Options: []string{"a"}})
	f.must(err)
	f.waitEventOf(f.c, vote)
	unreadable := f.receiveUnreadable(f.c)
	f.hear(f.ana, "Please cancel")
	f.deliver(f.ana, "reminder")

	// The slow pace keeps the remaining items queued.
	guests, _, _ := f.inviteAtASlowPace()
	waiting := f.addPhone("Waiting")
	f.hear(waiting, "Are you open?")
	f.enqueue(textTo(waiting, "Until six", byPerson))

	listed := f.addPhone("Listed")
	f.hear(listed, "stop")
	f.hear(listed, "One more thing")
	blocked := f.enqueue(textTo(listed, "Yes?", byPerson))

	erased := f.addPhone("Erased")
	offer := keyedRequest{"offer", "POST", "/outbox", textTo(erased, "offer")}
	offered := f.prepare(offer)
	f.call("DELETE", "/contacts/"+erased+"/data", nil, http.StatusNoContent, nil)

	for _, program := range []string{v04, currentProgram(t)} {
		f.restartAs(program)
		f.doKeyed(f.node, keyedRequest{method: "PATCH", path: "/session/settings", body: settings{"send_pace_ms": 0}})

		for _, guest := range guests {
			f.wantChat(guest, "")
		}
		f.wantChat(waiting, "Until six")
		f.waitItem(blocked.ID, "failed RECIPIENT_OPTED_OUT") // the old release has no exception for replies

		for request, want := range map[*keyedRequest]keyedResult{&answer: answered, &offer: offered} {
			if got, replayed := f.doKeyed(f.node, *request); !replayed || !reflect.DeepEqual(got, want) {
				t.Errorf("%s: got %+v, want a replay of %+v", request.key, got, want)
			}
		}
		f.wantItem(offered.ID, "canceled")
		f.wantChat(erased)
		f.wantChat(listed)

		f.waitBody(f.c, "/chats?unread=true&q="+f.ana, `"unread":2`, `"origin":"outbox"`)
		f.waitBody(f.c, "/chats/"+f.ana+"/messages", `"origin":"person"`, "Please cancel")
	}

	f.waitBody(f.c, "/chats/"+f.ana+"/messages", `"poll_votes"`, unreadable)
	f.wantInvitedOnce(guests)
	f.wantNoViolations(0)
}
