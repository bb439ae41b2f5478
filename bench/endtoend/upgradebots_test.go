package endtoend_test

import (
	"net/http"
	"testing"
)

// rollBackWithBots stores a waiting burst, a pause, the setting and an item with Markdown. It then runs release 0.4 alone, and
// upgrades.
func rollBackWithBots(t *testing.T, store, v04, v05 string) {
	f := startForStoredData(t, store, v05).withOutbox()
	ben := f.addPhone("Ben")
	f.set(settings{"pause_bot_minutes": 30})
	bot := f.addBotWebhook(1)
	webhook := "/webhooks/" + bot.webhook.ID

	bot.respondWith(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }))
	f.hear(f.ana, "before")
	bot.wantTexts(f.ana, "before")
	f.hear(ben, "I want a person")
	f.call("PUT", "/chats/"+ben+"/bot-pause", object{"minutes": 60}, http.StatusOK, nil)
	f.closeHours()
	f.enqueue(textTo(ben, "**Queued**", object{"markdown": true}))

	f.restartAs(v04)
	bot.respondWith(nil)
	f.call("PATCH", webhook, object{"enabled": true}, http.StatusBadRequest, nil)
	f.call("POST", webhook+"/rotate-secret", nil, http.StatusOK, nil) // rewrites the configuration
	f.hear(f.ana, "during")
	f.openHours() // rewrites the settings
	f.wantChat(ben, "*Queued*")
	bot.wantTexts(f.ana, "before")

	f.restartAs(currentProgram(t))
	bot.wantTexts(f.ana, "before", "during")
	f.waitIdle(bot)
	f.waitBody(f.c, "/session/settings", `"pause_bot_minutes":30`)
	f.wantError("POST", "/send", textTo(ben, "Hello", asBot()), http.StatusConflict, "BOT_PAUSED")
	f.wantNoViolations(0)
}
