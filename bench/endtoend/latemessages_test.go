package endtoend_test

import (
	"net/http"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/payload"
)

func TestGuideBotWithLateMessages(t *testing.T) {
	t.Parallel()
	withGuideBots(t, func(t *testing.T, command []string) {
		for name, test := range map[string]func(*testing.T, []string){
			"stop": ownerAnswersDuringAStop, "suspension": ownerAnswersDuringASuspension,
			"rate limit": modelIsRetriedForAnOldMessage, "later chunk": modelAndAgentSeeWhenItWasWritten,
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				test(t, command)
			})
		}
	})
}

func ownerAnswersDuringAStop(t *testing.T, command []string) {
	c := startBotChat(t, command)
	post := func(path string) { c.must(c.Client().Command(waitCtx(t), "POST", path, c.c)) }
	c.skipsWhatTheOwnerAnswered(func() { post("/session/stop") }, func() { post("/session/start") })
}

func ownerAnswersDuringASuspension(t *testing.T, command []string) {
	c := startBotChat(t, command)
	c.skipsWhatTheOwnerAnswered(func() { c.setPlan(object{"suspended": true}) }, func() { c.setPlan(object{"suspended": false}) })
}

// Without pause_bot_minutes, the chats are as they would be after an interruption that has outlasted the pause.
func (c *botChat) skipsWhatTheOwnerAnswered(interrupt, resume func()) {
	f := c.withGaps()
	ben := c.addPhone("Ben")

	interrupt()
	f.write(ben, "Open?")
	f.write(c.ana, "Open?")
	time.Sleep(5 * time.Second) // an earlier message from the phone would count as a greeting
	for _, to := range []string{ben, c.ana} {
		_, err := c.Emulator.SendMessage(waitCtx(c.t), f.own, to, "Yes")
		c.must(err)
		c.wantChat(to, "Yes")
	}
	f.write(c.ana, "Until?")
	resume()

	c.modelIsTold("Open?", "Yes", "Until?").andReplies("Six")
	c.phoneShows("Yes", "Six")
	c.recorder.wantTexts(c.ana, "Until?")
	c.recorder.wantTexts(ben)
}

func modelIsRetriedForAnOldMessage(t *testing.T, command []string) {
	c := startBotChat(t, command, "BOT_PATIENCE=1")
	c.outage.Store(http.StatusTooManyRequests)
	c.writes("A cake") // its burst leaves after a second
	c.waitBody(c.c, "/chats?needs_person=true", `"needs_person_since":"2`)
	if n := c.failures.Load(); n < 2 {
		t.Errorf("the model was asked %d times, want a retry", n)
	}
}

func modelAndAgentSeeWhenItWasWritten(t *testing.T, command []string) {
	b := startForBridge(t, oneNode(cluster.SQLite)).withBridge(true)
	c := &botChat{outboxFixture: b.outboxFixture, questions: make(chan modelQuestion, 100)}
	c.recorder = c.startGuideBot(command, 1, startFakeModel(t, c.complete))
	f := c.withGaps()

	f.unlink()
	at := time.Now().UTC().Truncate(time.Second)
	f.link(f.own)
	testwait.Eventually(t, "WhatsApp's next timestamp", func() bool { return time.Since(at) > time.Second })
	c.writes("Keep it")
	c.modelIsTold("Keep it").andReplies("OK")
	c.phoneShows("OK")

	f.shareChunk(1, importedChats{f.ana: {gapText("Cancel", false, at)}})
	f.shareLastChunk()
	late := "[Arrived late, written "
	c.modelIsTold("Keep it", "OK", late+payload.Time(at)+", before 2 of the messages above]\nCancel").andReplies("[NOTHING]")
	b.wantDesk("+"+f.ana, "incoming: Keep it", "outgoing: OK", "incoming: "+late+at.Format("2 Jan 2006 15:04 MST")+"]\nCancel")
}

func TestCustomerStillWaitsAfterAnAwayMessage(t *testing.T) {
	t.Parallel()
	const away = "We are closed now, and will answer you tomorrow morning"
	b := startForBridge(t, oneNode(cluster.SQLite)).withBridge(true)
	bot := b.addBotWebhook(3)

	b.hear(b.ana, "Hi")
	b.writeOnPhone(b.ana, away)
	b.wantDesk("+"+b.ana, "incoming: Hi", "outgoing: "+away)
	if !b.desk.Conversations()[0].IsWaiting {
		t.Fatal("the away message has ended the wait in Chatwoot")
	}
	b.waitBody(b.c, "/chats?unread=true", `"auto_reply":true`, `"unread":1`)
	bot.wantTexts(b.ana, "Hi")
}
