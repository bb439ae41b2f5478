package endtoend_test

import (
	"net/http"
	"testing"
)

func TestGuideBotHandsOverOnWordsWithoutTheModel(t *testing.T) {
	t.Parallel()
	withGuideBots(t, func(t *testing.T, command []string) {
		t.Run("by default", func(t *testing.T) {
			t.Parallel()
			c := startBotChat(t, command)
			c.writes("Can I talk to a person?")
			c.phoneShows(botFallback)
			c.waitBody(c.c, "/chats?needs_person=true", `"needs_person_since":"2`)
		})

		t.Run("translated", func(t *testing.T) {
			t.Parallel()
			c := startBotChat(t, command, "BOT_PERSON_WORDS=alguém, spoken,", "BOT_FALLBACK=Um momento.")
			request := c.writes("_ALGUÉM_?")
			c.phoneShows("Um momento.")

			// A request that has been answered, its quote and a part of a word don't count.
			c.call("DELETE", "/chats/"+c.ana+"/bot-pause", nil, http.StatusNoContent, nil)
			c.sendsRaw(`{"extendedTextMessage":{"text":"Unspoken","contextInfo":{"stanzaID":"` + request + `","quotedMessage":{}}}}`)
			c.modelIsTold("_ALGUÉM_?", "Um momento.", "[Reply to own message: _ALGUÉM_?]\nUnspoken").andReplies("Sim")
			c.phoneShows("Um momento.", "Sim")

			c.sends(goodVoice)
			c.phoneShows("Um momento.", "Sim", "Um momento.")
		})
	})
}
