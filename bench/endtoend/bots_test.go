package endtoend_test

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

func TestOwnersAnswerStopsTheBot(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		ben := f.addPhone("Ben")
		f.set(settings{"pause_bot_minutes": 30})
		bot := f.addBotWebhook(1)

		f.hear(ben, "Is it ready?")
		first := f.post(f.node, "/send", f.marshal(textTo(ben, "Let me check", asBot())), "Idempotency-Key", "first")
		bot.wantTexts(ben, "Is it ready?")
		time.Sleep(5 * time.Second) // an earlier message from the phone would count as a greeting
		f.writeOnPhone(ben, "Yes, it is")

		for _, to := range []string{ben, withoutNine(ben), f.waitEventOf(f.c, f.hear(ben, "Thanks")).Payload["lid"].(string)} {
			f.wantError("POST", "/send", textTo(to, "I think so", asBot()), http.StatusConflict, "BOT_PAUSED")
		}
		again := f.post(f.node, "/send", f.marshal(textTo(ben, "Let me check", asBot())), "Idempotency-Key", "first")
		if again.status != http.StatusOK || !bytes.Equal(again.body, first.body) {
			t.Errorf("a retry got %d %s, want %s", again.status, again.body, first.body)
		}
		end := f.pausedUntil(ben)
		if left := time.Until(end); left > 30*time.Minute || left < 20*time.Minute {
			t.Errorf("the bot is paused for %v, want 30 minutes", left)
		}
		f.wantEvent(f.c, f.hear(ben, "Bye"), "message", map[string]string{"bot_paused_until": end.Format("2006-01-02T15:04:05.000Z")})
		f.waitBody(f.c, "/chats/"+ben, `"bot_paused_until":"2`)

		f.call("DELETE", "/chats/"+withoutNine(ben)+"/bot-pause", nil, http.StatusNoContent, nil)
		f.hear(ben, "One more thing")
		bot.wantTexts(ben, "Is it ready?", "One more thing")
		f.call("POST", "/send", textTo(ben, "Go ahead", asBot()), http.StatusOK, nil)
		f.wantChat(ben, "Let me check", "Yes, it is", "Go ahead")
	})
}

func TestOnlyAPersonsMessagePausesTheBot(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		own := cluster.NumberOf(f.c)
		wantPaused := func(number, after string, want bool) {
			t.Helper()
			if got := !f.pausedUntil(number).IsZero(); got != want {
				t.Errorf("after %s, the bot is paused: got %v, want %v", after, got, want)
			}
		}
		ben := f.addPhone("Ben")
		f.writeOnPhone(ben, "Hello")
		wantPaused(ben, "a message without the setting", false)
		f.set(settings{"pause_bot_minutes": 30})

		eva := f.addPhone("Eva")
		question, err := f.Emulator.SendMessage(waitCtx(t), eva, own, "Hi")
		f.must(err)
		f.writeOnPhone(eva, "Welcome to our shop")
		f.deliver(eva, "A reminder")
		f.call("POST", "/messages/"+question+"/reaction", object{"chat": eva, "emoji": "👍"}, http.StatusOK, nil)
		wantPaused(eva, "a greeting, a reminder and a reaction", false)

		reply := f.marshal(textTo(eva, "I'm here", object{"by_person": true}))
		f.post(f.node, "/send", reply, "Idempotency-Key", "reply")
		wantPaused(eva, "an agent's reply", true)
		f.call("DELETE", "/chats/"+eva+"/bot-pause", nil, http.StatusNoContent, nil)
		f.post(f.node, "/send", reply, "Idempotency-Key", "reply")
		wantPaused(eva, "a retry of that reply", false)

		f.waitItem(f.enqueue(textTo(eva, "Queued", object{"by_person": true})).ID, "sent")
		wantPaused(eva, "an agent's queued reply", true)
		f.call("PUT", "/chats/"+eva+"/bot-pause", object{"minutes": 600}, http.StatusOK, nil)
		f.call("POST", "/send", textTo(eva, "Later", object{"by_person": true}), http.StatusOK, nil)
		if left := time.Until(f.pausedUntil(eva)); left < 9*time.Hour {
			t.Errorf("a reply has shortened the pause to %v", left)
		}
	})
}

func TestMarkdownIsConverted(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	ben := f.addPhone("Ben")
	markdown := object{"markdown": true}

	f.call("POST", "/send", textTo(ben, "**Open** [today](https://shop.example/a_b_)", markdown), http.StatusOK, nil)
	f.call("POST", "/send", textTo(ben, "**as is**"), http.StatusOK, nil)
	f.enqueue(textTo(ben, "# Queued", markdown))
	f.accepted(f.upload(f.node, "", map[string]string{"to": ben, "type": "document", "caption": "*Caption*", "markdown": "true"}, []byte("x")))
	f.wantChat(ben, "*Open* today (https://shop.example/a_b_)", "**as is**", "*Queued*", "_Caption_")
}

func TestTypingLastsUntilTheReply(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	answered, waiting, brief := f.addPhone("Answered"), f.addPhone("Waiting"), f.addPhone("Brief")
	states := func(number string) (shown []string) {
		lid, _, _ := strings.Cut(f.waitEvent(f.c, func(e *envelope) bool { return e.Payload["phone"] == number }).Payload["lid"].(string), "@")
		events, err := f.Emulator.Events(waitCtx(t), 0)
		f.must(err)
		for _, e := range slices.DeleteFunc(events, func(e referee.Event) bool { return e.Detail != "composing" && e.Detail != "paused" }) {
			if strings.Contains(e.Peer, number) || strings.Contains(e.Peer, lid) {
				shown = append(shown, e.Detail)
			}
		}
		return shown
	}
	for _, chat := range []struct {
		number  string
		seconds int
	}{{answered, 120}, {brief, 1}, {waiting, 120}} {
		f.receive(f.c, chat.number, phone.SendRequest{To: cluster.NumberOf(f.c), Text: "Hi"})
		f.call("POST", "/chats/"+chat.number+"/typing", object{"state": "typing", "seconds": chat.seconds}, http.StatusNoContent, nil)
		if chat.number == answered {
			f.call("POST", "/send", textTo(answered, "Hello"), http.StatusOK, nil)
		}
	}

	testwait.Eventually(t, "a renewed indicator", func() bool { return len(states(waiting)) >= 2 })
	if got := slices.Concat(states(answered), states(brief)); !slices.Equal(got, []string{"composing", "composing", "paused"}) {
		t.Errorf("the answered and the brief chat have shown %q", got)
	}
}

func TestBotOptionsRejectMistakes(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	chat := "/chats/" + f.ana
	const url = "https://bot.example/"

	for _, body := range []object{
		{"burst": true}, {"burst": object{"quiet": 3}}, {"burst": object{"quiet_seconds": 0}}, {"burst": object{"max_seconds": 2}},
		{"burst": object{"max_seconds": 0}}, {"burst": object{"quiet_seconds": 0, "max_seconds": 0}},
		{"burst": object{"max_seconds": 301}}, {"burst": object{}, "format": "hub"}, {"burst": object{}, "events": []string{"message.ack"}},
		{"events": []string{"message.burst"}},
	} {
		body["url"] = url
		f.call("POST", "/webhooks", body, http.StatusBadRequest, nil)
	}
	for _, body := range []object{{}, {"minutes": 0}, {"minutes": 43201}, {"minutes": "soon"}, {"hours": 1}, {"minutes": 1, "needs_person": "maybe"}} {
		f.wantError("PUT", chat+"/bot-pause", body, http.StatusBadRequest, "INVALID_REQUEST")
	}
	f.wantError("PUT", "/chats/nobody/bot-pause", object{"minutes": 1}, http.StatusBadRequest, "INVALID_RECIPIENT")
	for _, body := range []object{
		{"state": "typing", "seconds": 121}, {"state": "paused", "seconds": 5}, {"state": "typing", "unless_bot_paused": "maybe"},
	} {
		f.wantError("POST", chat+"/typing", body, http.StatusBadRequest, "INVALID_REQUEST")
	}
	f.wantError("POST", "/outbox", textTo(f.ana, "Hi", asBot()), http.StatusBadRequest, "INVALID_REQUEST")
	f.wantError("PATCH", "/session/settings", object{"pause_bot_minutes": -1}, http.StatusBadRequest, "INVALID_SETTING")
	f.wantError("PATCH", "/session/settings", object{"bot_turns_per_hour": 1001}, http.StatusBadRequest, "INVALID_SETTING")
	f.wantError("GET", "/chats?needs_person=maybe", nil, http.StatusBadRequest, "INVALID_REQUEST")

	var webhook cluster.Webhook
	created := f.call("POST", "/webhooks", object{"url": url, "burst": object{}, "paused": true}, http.StatusCreated, &webhook)
	changed := f.call("PATCH", "/webhooks/"+webhook.ID, object{"burst": nil}, http.StatusOK, nil)
	if !strings.Contains(created, `"burst":{"quiet_seconds":3,"max_seconds":20}`) || strings.Contains(changed, "burst") {
		t.Errorf("got %s and then %s, want the defaults and then no burst", created, changed)
	}
}

func TestConsoleHandsAChatBackToTheBot(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	f.hear(f.ana, "I want a person")
	f.call("PUT", "/chats/"+f.ana+"/bot-pause", object{"minutes": 60}, http.StatusOK, nil)

	b := f.browse(f.node, "/#/accounts/"+f.c.String()+"/inbox/"+f.ana)
	b.waitText("chats", "Bot paused")
	b.waitText("bot-pause", "The bot is paused in this chat until")
	b.clickButton(`*[@id="bot-pause"]`, "Hand back to the bot")
	testwait.Eventually(t, "the end of the pause", func() bool { return f.pausedUntil(f.ana).IsZero() && b.count("#bot-pause") == 0 })
}
