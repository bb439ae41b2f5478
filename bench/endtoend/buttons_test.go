package endtoend_test

import (
	"net/http"
	"slices"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

const buttonsText = "When?\n1. Today\n2. Tomorrow"

// sendButtons sends a question with two native buttons, and returns its ID.
func (f *fixture) sendButtons(to string) string {
	f.t.Helper()
	var sent struct {
		ID string `json:"message_id"`
	}
	options := []object{{"id": "a", "title": "Today"}, {"id": "b", "title": "Tomorrow"}}
	f.mustDo(f.nonOwner(f.accounts[0]), "POST", "/send", f.accounts[0],
		object{"to": to, "message": buttonsText, "choices": object{"kind": "buttons", "native": true, "options": options}}, http.StatusOK, &sent)
	return sent.ID
}

// waitChoice waits for the event of an incoming message, and checks which option of which question it picks.
func (f *fixture) waitChoice(id, question, option string) {
	f.t.Helper()
	incoming := f.waitEvent(f.accounts[0], func(e *envelope) bool { return e.Event == "message" && e.Payload["id"] == id })
	if choice, _ := incoming.Payload["choice"].(object); choice["id"] != option || choice["message_id"] != question {
		f.t.Errorf("got %v, want option %q of message %s", incoming.Payload, option, question)
	}
}

func TestNativeButtonsAreShownAndTapsComeBack(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1)
	group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{f.ana, cluster.NumberOf(f.accounts[0])})
	f.must(err)
	for _, to := range []string{f.ana, group} {
		question := f.sendButtons(to)
		f.waitInbox(question, func(m *phone.Message) bool {
			return m.Text == buttonsText && m.Problem == "" &&
				slices.Equal(m.Buttons, []phone.Button{{ID: "a", Text: "Today"}, {ID: "b", Text: "Tomorrow"}})
		})
		for _, template := range []bool{false, true} {
			tap, err := f.Emulator.Tap(waitCtx(t), f.ana, phone.SendRequest{ID: question, Button: "b", Template: template})
			f.must(err)
			f.waitChoice(tap, question, "b")
		}
	}
}

func TestRejectedButtonsFallBackToTheText(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	own := cluster.NumberOf(f.accounts[0])
	for _, code := range []fault.Code{405, 473, 479} {
		f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Buttons, Number: own, Code: code, Count: 1}))
		question := f.sendButtons(f.ana)
		f.waitInbox(question, func(m *phone.Message) bool { return m.Type == "text" && m.Text == buttonsText && m.Copies == 1 })
		f.waitChoice(f.sendInbound(f.accounts[0], "1"), question, "a")
	}
}
