package endtoend_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

const botFallback = "A colleague will answer you soon."

func TestGuideBotLeavesNobodyWaiting(t *testing.T) {
	t.Parallel()
	withGuideBots(t, func(t *testing.T, command []string) {
		run := func(name string, transcript func(*botChat), env ...string) {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				transcript(startBotChat(t, command, env...))
			})
		}

		run("a rejected prompt", func(c *botChat) { c.handsOverAfter(http.StatusBadRequest) })
		run("a lasting rate limit", func(c *botChat) { c.handsOverAfter(http.StatusTooManyRequests) }, "BOT_PATIENCE=3")
		run("reasoning", (*botChat).hidesReasoning)
		run("reactions, silence and receipts", (*botChat).answersReactions)
		run("an edit after a reminder", (*botChat).answersOthersDuringAnEdit)
		run("a group", (*botChat).answersAGroupWhenAddressed)
	})
}

func (c *botChat) handsOverAfter(status int64) {
	c.outage.Store(status)
	c.writes("A cake")
	c.waitBody(c.c, "/chats?needs_person=true", `"needs_person_since":"2`)
	c.writes("Hello?")
	c.phoneShows(botFallback)
}

func (c *botChat) hidesReasoning() {
	var turns, shown []string
	for _, row := range [][2]string{
		{"<thought>Let me\nsee</thought>Yes<thought>Done</thought>", "Yes"},
		{`[{"type":"thinking","thinking":[]},{"type":"reasoning","text":"Hm"},{"type":"text","text":"Sure"}]`, "Sure"},
		{"The template opened the tag</think>Still", "Still"},
		{"<think>I am out of tok", botFallback},
	} {
		c.writes("Open?")
		c.modelIsTold(append(turns, "Open?")...).andReplies(row[0])
		turns = append(turns, "Open?", row[1])
		shown = append(shown, row[1])
		c.phoneShows(shown...)
	}
}

func (c *botChat) answersReactions() {
	id := c.writes("A table")
	c.modelIsTold("A table").andReplies("At 9?")
	testwait.Eventually(c.t, "a read receipt", func() bool {
		events, err := c.Emulator.Events(waitCtx(c.t), 0)
		c.must(err)
		return slices.ContainsFunc(events, func(e referee.Event) bool { return slices.Contains(e.IDs, id) })
	})

	_, err := c.Emulator.React(waitCtx(c.t), c.ana, phone.SendRequest{ID: c.wantChat(c.ana, "At 9?")[0].ID, Emoji: "👍"})
	c.must(err)
	c.modelIsTold("A table", "At 9?", "[Reaction: 👍]").andReplies("Booked")
	c.phoneShows("At 9?", "Booked")

	c.writes("Thanks")
	c.modelIsTold("A table", "At 9?", "[Reaction: 👍]", "Booked", "Thanks").andReplies("**[NOTHING]**")
	c.phoneShows("At 9?", "Booked")
	c.waitBody(c.c, "/chats?needs_person=true", `"chats":[]`)
}

func (c *botChat) answersOthersDuringAnEdit() {
	table := c.writes("For 3")
	c.modelIsTold("For 3").andReplies("Booked")
	c.phoneShows("Booked")
	replied := time.Now().Unix()
	c.deliver(c.ana, "A reminder")

	testwait.Eventually(c.t, "WhatsApp's next timestamp", func() bool { return time.Now().Unix() > replied })
	c.edits(table, "For 8")
	edit := c.modelIsTold("[No earlier messages]", "Booked\nA reminder", "[Edited]\nFor 8")

	ben := c.addPhone("Ben")
	c.hear(ben, "Hi")
	c.modelIsTold("Hi").andReplies("Hello")
	c.wantChat(ben, "Hello")

	edit.andReplies("Now for 8")
	c.phoneShows("Booked", "A reminder", "Now for 8")
}

func (c *botChat) answersAGroupWhenAddressed() {
	path := "/webhooks/" + c.recorder.webhook.ID
	c.wantError("PATCH", path, object{"groups": "some"}, http.StatusBadRequest, "INVALID_WEBHOOK")
	c.mustDo(c.owner(c.c), "PATCH", path, c.c, object{"groups": "addressed"}, http.StatusOK, nil)

	own := cluster.NumberOf(c.c)
	ben := c.addPhone("Ben")
	group, err := c.Emulator.AddGroup(waitCtx(c.t), "Neighbors", []string{c.ana, ben, own})
	c.must(err)
	fromAna := "[From Ana, " + c.ana + "]\n"
	fromBen := "[From Ben, " + ben + "]\n"

	c.receive(c.c, ben, phone.SendRequest{To: group, Text: "Lunch?", Mentions: []string{c.ana}})
	c.receive(c.c, c.ana, phone.SendRequest{To: group, Text: "Open?", Mentions: []string{own}})
	start := fromBen + "Lunch?\n" + fromAna + "Open?"
	question := c.modelIsTold(start)
	c.receive(c.c, ben, phone.SendRequest{To: group, Text: "I hope so"})
	question.andReplies("Yes")
	c.phoneShows("Lunch?", "I hope so", "Yes")

	yes := c.wantChat(ben, "Open?", "Yes")[1]
	c.receive(c.c, ben, phone.SendRequest{To: group, Text: "Until?", ReplyTo: &phone.ReplyTo{ID: yes.ID}})
	c.modelIsTold(start+"\n"+fromBen+"I hope so", "Yes", fromBen+"[Reply to: Yes]\nUntil?").andReplies("Six")
	c.phoneShows("Lunch?", "I hope so", "Yes", "Until?", "Six")
	c.recorder.wantTexts(ben, "Until?")
}
