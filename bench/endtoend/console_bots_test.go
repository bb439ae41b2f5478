package endtoend_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/ownership"
)

// callPerson hands a chat to a person, as a bot does.
func (f *fixture) callPerson(c ownership.Cliente, chat string) {
	f.t.Helper()
	f.mustDo(f.Nodes()[0], "PUT", "/chats/"+chat+"/bot-pause", c, object{"minutes": 60, "needs_person": true}, 200, new(object))
}

// A person answers the chat that the bot has handed over, hands it back, and pauses the bot again.
func TestInboxTakesOverFromTheBot(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	f.waitAcked(c, f.sendInbound(c, "I want a person"))
	b := f.browseInbox(c, "?needs_person=true")
	b.waitText("chats", "No chat needs a person")

	f.callPerson(c, f.ana)
	b.waitText("chat-filter", "Needs a person1")
	b.run(chromedp.Click("#chats a"))
	b.waitText("bot-pause", "Waiting for a person")
	b.run(chromedp.SendKeys("#reply", "Here I am"+kb.Enter))
	b.waitText("chats", "No chat needs a person")

	b.clickButton(`*[@id="bot-pause"]`, "Hand back to the bot")
	b.run(chromedp.WaitNotPresent("#bot-pause"), chromedp.WaitNotPresent("#pause-bot"))

	bot := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(bot.Close)
	f.mustDo(f.Nodes()[0], "POST", "/webhooks", c, object{"url": bot.URL, "unless_bot_paused": true}, 201, nil)
	b.run(chromedp.Click("#pause-bot"), chromedp.Click("dialog [type=submit]"))
	b.waitText("bot-pause", "The bot is paused")
}

func TestInboxDeletesAMessageAndAddsAnOptOut(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	f.waitAcked(c, f.sendInbound(c, "No more offers, please"))
	b := f.browseInbox(c, "/"+f.ana)
	b.run(chromedp.SendKeys("#reply", "Wrong chat"+kb.Enter))
	mistake := b.received(func(m phone.Message) bool { return m.Text == "Wrong chat" })

	b.run(chromedp.Click(bubble(mistake.ID)+" .inbox-delete"), chromedp.Click("dialog [type=submit]"), chromedp.WaitNotPresent("dialog"))
	b.waitText("messages", "This message was deleted.")
	if n := b.count(".inbox-delete"); n != 0 {
		t.Errorf("%d incoming or deleted messages can be deleted, want 0", n)
	}

	b.chooseFromMenu(`*[@id="chat-menu"]`, "Add opt-out")
	b.run(chromedp.Click("dialog [type=submit]"))
	b.waitText("opt-out", "opted out")
	f.must(f.Client().Command(waitCtx(t), "DELETE", "/opt-outs/"+f.ana, c))
	b.run(chromedp.WaitNotPresent("#opt-out"))
}

func TestConsoleSetsUpABotsWebhook(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	url, _ := f.startEndpoint()
	b := f.browse(f.Nodes()[0], "/#/accounts/"+c.String()+"/webhooks")
	b.run(chromedp.Click("#add-webhook"), chromedp.SendKeys("dialog [name=url]", url), chromedp.Click("#bot-options summary"),
		chromedp.Click("[name=unless_bot_paused]"), chromedp.Click("[name=burst]"), chromedp.SetValue("[name=quiet_seconds]", "5"),
		chromedp.Click("[name=groups]"), chromedp.Click("dialog [type=submit]"))
	b.takeSecret()
	f.waitBody(c, "/webhooks", `"burst":{"quiet_seconds":5,"max_seconds":20}`, `"unless_bot_paused":true`, `"groups":"addressed"`)

	b.chooseFromMenu(webhookRow, "Edit")
	b.run(chromedp.Click("[name=groups]:checked"))
	b.run(chromedp.Click("[name=burst]:checked"), chromedp.Click("dialog [type=submit]"), chromedp.WaitNotPresent("dialog"))
	b.run(chromedp.Reload())
	b.chooseFromMenu(webhookRow, "Edit")
	b.run(chromedp.WaitVisible("[name=burst]:not(:checked)"), chromedp.WaitVisible("[name=unless_bot_paused]:checked"))
	b.run(chromedp.WaitVisible("[name=groups]:not(:checked)"))
}
