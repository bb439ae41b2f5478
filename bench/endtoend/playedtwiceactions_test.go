package endtoend_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/docgen"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
)

// twiceAction is something that happens in a chat.
type twiceAction struct {
	do      func(*twice, *twinChat)
	applies func(*twice, *twinChat) bool // nil means always
}

// twiceActions has the actions that cause each type of event. The other types are in gapExceptions.
var twiceActions = map[string][]twiceAction{
	account.EventMessage: {
		{do: (*twice).ask},
		{do: (*twice).ask},
		{do: func(w *twice, c *twinChat) { w.say(c, "1") }}, // with or without a menu
		{func(w *twice, c *twinChat) { w.say(c, "2") }, (*twice).hasMenu},
	},
	account.EventSent: {
		{do: (*twice).ownerWrites},
		{do: func(w *twice, _ *twinChat) { w.greet(w.addChat()) }},
		{(*twice).sendMenu, (*twice).canSend},
		{(*twice).sendPoll, (*twice).canSend},
	},
	account.EventAck:      {{do: (*twice).customerReads}, {do: (*twice).ownerReads}},
	account.EventReaction: {{do: (*twice).react}},
	account.EventEdited:   {{(*twice).edit, func(_ *twice, c *twinChat) bool { return len(c.questions) > 0 }}},
	account.EventRevoked:  {{(*twice).revoke, (*twice).hasStoredQuestion}},
	account.EventVote:     {{(*twice).vote, func(_ *twice, c *twinChat) bool { return c.poll != 0 }}},
	account.EventOptedOut: {
		{do: func(w *twice, c *twinChat) { w.say(c, "STOP") }},
		{func(w *twice, c *twinChat) { w.say(c, "3") }, (*twice).hasMenu},
	},
	account.EventOptedIn: {{(*twice).start, func(w *twice, c *twinChat) bool { return w.live.lists(c) }}},
}

// gapExceptions lists the types of events that aren't recovered from a gap.
var gapExceptions = []struct {
	reason string
	events []string
}{
	{"They aren't read from the phone's history", []string{
		account.EventPinned, account.EventCall, account.EventCallEnded, account.EventStoryViewed,
	}},
	{"WhatsApp sends them only to linked devices", []string{account.EventUndecryptable, account.EventPresence, account.EventChannelMessage}},
	{"A new link gets the current state, but not the changes", []string{
		account.EventGroupJoined, account.EventGroupLeft, account.EventParticipants, account.EventGroupUpdate, account.EventGroupJoinRequest,
		account.EventChatUpdate, account.EventChatCleared, account.EventChatDeleted, account.EventChatLabel, account.EventLabelUpdate,
		account.EventStarred, account.EventContactUpdate, account.EventProfileUpdate,
	}},
	{"They are about the link, or about your own requests", []string{
		account.EventStatus, account.EventQR, account.EventPasskey, account.EventRestriction, account.EventPhone, account.EventSessionHistory,
		account.EventOutboxFailed, account.EventOutboxDelayed, account.EventOutboxCanceled, account.EventChatHistory, account.EventNeedsPerson,
	}},
}

// To rewrite the list in linking.md, run this test with -update.
func TestEveryEventTypeIsPlayedTwiceOrExcepted(t *testing.T) {
	t.Parallel()
	var excepted []string
	table := "| Events that aren't recovered | Reason |\n|---|---|\n"
	for _, group := range gapExceptions {
		excepted = append(excepted, group.events...)
		table += fmt.Sprintf("| `%s` | %s. |\n", strings.Join(group.events, "`, `"), group.reason)
	}

	for _, e := range account.EventTypes {
		if isPlayed := len(twiceActions[e.Name]) > 0; isPlayed == slices.Contains(excepted, e.Name) {
			t.Errorf("%s must be in either twiceActions or gapExceptions", e.Name)
		}
	}
	docgen.Section(t, "../../router/docs/linking.md", "gap exceptions", table)
}

func (w *twice) hasMenu(c *twinChat) bool { return c.hasMenu }

func (w *twice) canSend(c *twinChat) bool { return w.gapStart == 0 && !w.live.lists(c) }

// hasStoredQuestion keeps a message from being written and deleted in one gap, because the phone no longer has such a message.
func (w *twice) hasStoredQuestion(c *twinChat) bool {
	return len(c.questions) > 0 && (w.gapStart == 0 || c.questions[0] <= w.gapStart)
}

func (w *twice) say(c *twinChat, text string) {
	c.incoming = append(c.incoming, w.both(c, "writes "+text, func(a *twin) (string, error) { return a.write(c.number, text), nil }))
}

func (w *twice) ask(c *twinChat) {
	w.say(c, fmt.Sprint("question ", w.step+1))
	c.questions = append(c.questions, w.step)
}

// start gives the keyword a second of its own. Otherwise only one account might get it in the same second as a STOP.
func (w *twice) start(c *twinChat) {
	c.startedInGap = w.gapStart != 0 && w.gapped.lists(c)
	w.nextSecond()
	w.say(c, "START")
	w.nextSecond()
}

func (w *twice) edit(c *twinChat) {
	target := pickOne(w.random, c.questions)
	w.both(c, fmt.Sprint("edits ", target), func(a *twin) (string, error) {
		return w.Emulator.Edit(waitCtx(w.t), c.number, phone.SendRequest{ID: a.ids[target], Text: fmt.Sprint("correction ", w.step)})
	})
}

func (w *twice) revoke(c *twinChat) {
	target := c.questions[0]
	c.questions = c.questions[1:]
	w.both(c, fmt.Sprint("deletes ", target), func(a *twin) (string, error) {
		return w.Emulator.Revoke(waitCtx(w.t), c.number, phone.SendRequest{ID: a.ids[target]})
	})
}

func (w *twice) react(c *twinChat) {
	target := pickOne(w.random, c.outgoing)
	emoji := pickOne(w.random, []string{"👍", "🙏", "😂"})
	w.both(c, fmt.Sprint("reacts to ", target), func(a *twin) (string, error) {
		return w.Emulator.React(waitCtx(w.t), c.number, phone.SendRequest{ID: a.ids[target], Emoji: emoji})
	})
}

var twicePollOptions = []string{"Monday", "Tuesday", "Friday"}

func (w *twice) vote(c *twinChat) {
	option := pickOne(w.random, twicePollOptions)
	w.both(c, fmt.Sprintf("votes for %s in %d", option, c.poll), func(a *twin) (string, error) {
		return w.Emulator.Vote(waitCtx(w.t), c.number, phone.SendRequest{ID: a.ids[c.poll], Options: []string{option}})
	})
}

func (w *twice) customerReads(c *twinChat) {
	w.both(c, "reads the chat", func(a *twin) (string, error) { return "", a.readOn(c.number, c.outgoing) })
}

func (w *twice) ownerReads(c *twinChat) {
	w.both(c, "has the chat read by the owner", func(a *twin) (string, error) { return "", a.readOn(a.own, c.incoming) })
}

func (a *twin) readOn(number string, steps []int) error {
	var read phone.ReadRequest
	for _, step := range steps {
		read.IDs = append(read.IDs, a.ids[step])
	}
	return a.Emulator.Read(waitCtx(a.t), number, read)
}

// ownerWrites sends one or two short lines, too late for an automatic reply to the chat's opening line. They often cross a customer's.
func (w *twice) ownerWrites(c *twinChat) {
	w.must(testkit.Sleep(waitCtx(w.t), time.Until(c.openedAt.Add(5*time.Second))))
	if w.random.IntN(3) > 0 {
		w.ask(c)
	}

	for range 1 + w.random.IntN(2) {
		c.outgoing = append(c.outgoing, w.both(c, "gets an answer from the owner", func(a *twin) (string, error) {
			return w.Emulator.SendMessage(waitCtx(w.t), a.own, c.number, fmt.Sprint("answer ", w.step))
		}))
	}
	c.hasMenu = false
}

// longGreeting counts as automatic for 15 s after a chat's first message, which leaves a slow machine plenty of time.
const longGreeting = "Thank you for your message. We are closed, and will answer tomorrow."

// greet has a new customer write. In a gap, the greeting takes longer than a short automatic reply may.
func (w *twice) greet(c *twinChat) {
	greeting := phone.Greeting{Text: longGreeting}
	if w.gapStart != 0 {
		greeting.DelayMS = 4000
	}
	w.must(w.Emulator.SetGreeting(waitCtx(w.t), w.live.own, greeting))
	w.must(w.Emulator.SetGreeting(waitCtx(w.t), w.gapped.own, greeting))

	w.ask(c)
	c.outgoing = append(c.outgoing, w.both(c, "is greeted", func(a *twin) (string, error) { return a.waitNextShown(c), nil }))
}

// waitNextShown waits until the customer has the account's message that follows c.outgoing, and returns its ID.
func (a *twin) waitNextShown(c *twinChat) string {
	var shown []phone.Message
	testwait.Eventually(a.t, "a message to "+c.name, func() bool {
		shown = slices.DeleteFunc(a.inbox(c.number), func(m phone.Message) bool { return m.From != a.own })
		return len(shown) > len(c.outgoing)
	})
	return shown[len(c.outgoing)].ID
}

func (w *twice) sendMenu(c *twinChat) {
	options := []object{{"id": "confirm", "title": "Confirm"}, {"id": "cancel", "title": "Cancel"}, {"id": "stop", "title": "Stop"}}
	choices := object{"kind": "list", "options": options}
	w.callerSends(c, "a menu", textTo(c.number, "1. Confirm\n2. Cancel\n3. Stop", object{"choices": choices}))
	c.hasMenu = true
}

func (w *twice) sendPoll(c *twinChat) {
	w.callerSends(c, "a poll", object{"to": c.number, "type": "poll", "poll": object{"name": "When?", "options": twicePollOptions}})
	c.poll = w.step
	c.hasMenu = false
}

func (w *twice) callerSends(c *twinChat, what string, body any) {
	c.outgoing = append(c.outgoing, w.both(c, "gets "+what, func(a *twin) (string, error) {
		a.sendVia(a.node, "POST", "/send", a.c, body)
		return a.waitNextShown(c), nil
	}))
}
