package endtoend_test

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"session-manager/bench/testkit"
)

// twinMessage has the fields of a message that a gap must not change.
type twinMessage struct {
	ID, Type, Text, Origin string

	AutoReply bool   `json:"auto_reply"`
	Ack       string `json:"ack_name"`
	Edited    *struct{ Text string }
	Revoked   *struct{}
	Reactions []struct{ Emoji string }
	Votes     []struct{ Options []string } `json:"poll_votes"`
	Choice    struct {
		ID   string
		Menu string `json:"message_id"`
	}
}

// compare waits until the API shows the same for both accounts.
func (w *twice) compare() {
	w.t.Helper()
	w.must(testkit.Await(waitCtx(w.t), "the same chats in both accounts", func(context.Context) (bool, string, error) {
		live := w.describe(w.live)
		gapped := w.describe(w.gapped)
		differences := slices.Concat(linesOnlyIn(live, gapped, "live"), linesOnlyIn(gapped, live, "with gaps"))
		slices.Sort(differences)
		return len(differences) == 0, "\n" + strings.Join(differences, "\n"), nil
	}))
}

func linesOnlyIn(lines, others []string, label string) (only []string) {
	for _, line := range lines {
		if !slices.Contains(others, line) {
			only = append(only, line+" ("+label+")")
		}
	}
	return only
}

// describe returns lines for an account's chats and messages, in which steps replace the IDs.
func (w *twice) describe(a *twin) (lines []string) {
	steps := map[string]int{}
	for step, id := range a.ids {
		steps[id] = step
	}
	delete(steps, "")

	unread := a.unreadChats()
	for _, c := range w.chats {
		var page struct{ Messages []twinMessage }
		a.call("GET", "/chats/"+c.number+"/messages?limit=100", nil, http.StatusOK, &page)

		var order []int
		for _, m := range page.Messages {
			if m.AutoReply != (m.Text == longGreeting) {
				w.t.Fatalf("%s: %q has auto_reply %v", c.name, m.Text, m.AutoReply)
			}
			if m.Edited != nil { // the phone has only the last version
				m.Text = m.Edited.Text
			}
			if m.Revoked != nil {
				m.Text = "deleted"
			}
			lines = append(lines, fmt.Sprintf("%s, %03d: %s %q, origin %q, auto_reply %v, choice %q in %d, ack %q, reactions %v, votes %v",
				c.name, steps[m.ID], m.Type, m.Text, m.Origin, m.AutoReply, m.Choice.ID, steps[m.Choice.Menu], m.Ack, m.Reactions, m.Votes))
			order = append(order, steps[m.ID])
		}

		if c.isOvertaken {
			slices.Sort(order)
		}
		lines = append(lines, fmt.Sprintf("%s: %d unread, opted out %v, messages %v", c.name, unread[c.number], a.lists(c), order))
	}
	return lines
}

// unreadChats returns the number of unread messages by phone number.
func (a *twin) unreadChats() map[string]int {
	var page struct {
		Chats []struct {
			Phone  string
			Unread int
		}
	}
	a.call("GET", "/chats?unread=true", nil, http.StatusOK, &page)

	unread := map[string]int{}
	for _, chat := range page.Chats {
		unread[chat.Phone] = chat.Unread
	}
	return unread
}

// lists reports whether a customer is on the account's opt-out list.
func (a *twin) lists(c *twinChat) bool {
	return strings.Contains(a.call("GET", "/opt-outs", nil, http.StatusOK, nil), c.number)
}

// wantAllTypesPlayed checks that the rows of twiceActions have caused their events.
func (w *twice) wantAllTypesPlayed() {
	missing := maps.Clone(twiceActions)
	last := w.live.write(w.ana, "the end")
	w.streamEvents(w.live.node, w.live.c, func(e *envelope) bool {
		delete(missing, e.Event)
		return e.Payload["id"] != last
	}, slices.Collect(maps.Keys(missing))...)

	for name := range missing {
		w.t.Errorf("no action has caused the event %s", name)
	}
}
