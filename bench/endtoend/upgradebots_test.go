package endtoend_test

import (
	"net/http"
	"testing"
)

// rollBackWithBots stores a waiting burst, a pause, the setting and an item with Markdown. It then runs the previous release alone, and
// upgrades again.
func rollBackWithBots(t *testing.T, store, previous, current string) {
	f := startForStoredData(t, store, current).withOutbox()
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

	f.restartAs(previous)
	bot.respondWith(nil)
	f.call("PATCH", webhook, object{"enabled": true}, http.StatusBadRequest, nil)
	f.call("POST", webhook+"/rotate-secret", nil, http.StatusOK, nil) // rewrites the configuration
	f.hear(f.ana, "during")
	f.openHours() // rewrites the settings
	f.wantChat(ben, "*Queued*")
	bot.wantTexts(f.ana, "before")

	f.restartAs(current)
	bot.wantTexts(f.ana, "before", "during")
	f.waitIdle(bot)
	f.waitBody(f.c, "/session/settings", `"pause_bot_minutes":30`)
	f.wantError("POST", "/send", textTo(ben, "Hello", asBot()), http.StatusConflict, "BOT_PAUSED")
	f.wantNoViolations(0)
}

// useBotAtOldOwner checks that an old owner gets no request of which it would ignore a part.
func useBotAtOldOwner(t *testing.T, previous, current string) {
	nodes, _, _ := startWithOldOwner(t, previous, current)
	f := nodes.withOutbox()
	for _, r := range []keyedRequest{
		{"", "POST", "/send", textTo(f.ana, "**Hi**", object{"markdown": true})},
		{"", "POST", "/send", textTo(f.ana, "Hi", asBot())},
		{"", "POST", "/chats/" + f.ana + "/typing", object{"state": "typing", "seconds": 5}},
		{"", "PUT", "/chats/" + f.ana + "/bot-pause", object{"minutes": 5}},
		{"", "PATCH", "/session/settings", object{"pause_bot_minutes": 5}},
		{"", "POST", "/webhooks", object{"url": "https://bot.example/", "burst": object{}, "paused": true}},
	} {
		f.call(r.method, r.path, r.body, http.StatusServiceUnavailable, nil)
	}

	f.enqueue(textTo(f.ana, "**Queued**", object{"markdown": true}))
	f.wantChat(f.ana, "*Queued*")
}
