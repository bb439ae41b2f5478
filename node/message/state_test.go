package message

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
)

const (
	mine   = `"from":"1@lid","from_me":true,"source":"api",`
	theirs = `"from":"2@lid",`
)

// change returns a change to message M of a group.
func change(name, fields string) *Stored {
	text := `{"id":"C","chat":"9@g.us","is_group":true,"refers_to":{"id":"M"},` + fields + `}`
	return Parse(account.Event{Name: name, Payload: []byte(text)})
}

func edit(fields string) *Stored { return change(account.EventEdited, fields) }

// fold applies changes, oldest first, to the account's message M, and checks that the stored message stays as it is.
func fold(t *testing.T, content string, changes ...*Stored) State {
	t.Helper()
	event := account.Event{Name: account.EventSent, Payload: []byte(`{"id":"M","chat":"9@g.us","is_group":true,` + mine + content + `}`)}
	for i, c := range changes {
		c.Entry.Sequence = int64(i + 1)
	}
	slices.Reverse(changes)

	m := Parse(event)
	s := Fold(m, changes)
	if !reflect.DeepEqual(m, Parse(event)) {
		t.Errorf("Fold has changed the stored message to %s", m.JSON())
	}
	return s
}

func TestOnlyRejectedChangesHaveNoEffect(t *testing.T) {
	for ack, want := range map[account.Ack]string{
		account.AckError: "b false 1 1", account.AckPending: "c true 0 0", account.AckServer: "c true 0 0",
	} {
		changes := []*Stored{
			edit(mine + `"text":"b"`), change(account.EventReaction, mine+`"emoji":"👍"`), change(account.EventVote, mine+`"options":["x"]`),
			edit(mine + `"text":"c"`), change(account.EventReaction, mine+`"emoji":""`), change(account.EventVote, mine+`"options":[]`),
			change(account.EventRevoked, mine+`"text":null`),
		}
		SetAcks(changes[3:], map[string]account.Ack{"C": ack})

		s := fold(t, `"text":"a"`, changes...)
		if got := fmt.Sprint(*s.Content.Text, " ", s.IsDeleted(), len(s.Reactions), len(s.Votes)); got != want {
			t.Errorf("%s: got %s, want %s", ack, got, want)
		}
	}
}

func TestUnreadableEditKeepsTheKnownText(t *testing.T) {
	for _, unreadable := range []string{`"reason":"no secret"`, `"type":"unknown"`, `"text":null`} {
		if s := fold(t, `"text":"a"`, edit(mine+`"text":"b"`), edit(mine+unreadable)); ptr.Val(s.Content.Text) != "b" || !s.UnreadableEdit {
			t.Errorf("%s as the last edit: got %+v", unreadable, s)
		}
		if s := fold(t, `"text":"a"`, edit(mine+unreadable), edit(mine+`"text":"b"`), edit(theirs+unreadable)); s.UnreadableEdit {
			t.Errorf("%s before the author's last edit: got %+v", unreadable, s)
		}
	}
}

func TestEditReplacesAnEventAndItsPlace(t *testing.T) {
	s := fold(t, `"event":{"name":"a"},"location":{}`, edit(mine+`"type":"event","event":{"name":"b"}`))
	if s.Content.Event.Name != "b" || s.Content.Location != nil {
		t.Errorf("got %+v at %+v", s.Content.Event, s.Content.Location)
	}
}

func TestOthersCanOnlyAddOptionsToAPoll(t *testing.T) {
	s := fold(t, `"poll":{"name":"a","options":["x"],"selectable":1}`,
		edit(theirs+`"added_option":"y"`), edit(mine+`"type":"poll","poll":{"name":"b"}`), edit(mine+`"added_option":"y"`),
		edit(theirs+`"added_option":"z","type":"poll","poll":{"name":"c"}`), edit(theirs+`"type":"poll","poll":{"name":"d"}`))
	if got := fmt.Sprint(*s.Content.Poll); got != "{b [x y z] 1}" {
		t.Errorf("got %s", got)
	}

	if s := fold(t, `"text":"a"`, edit(theirs+`"added_option":"y","text":"b"`)); s.Edit != nil || *s.Content.Text != "a" {
		t.Errorf("an added option has changed a text: %+v", s)
	}
}
