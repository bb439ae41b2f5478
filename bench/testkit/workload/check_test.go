package workload

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
)

// accepted returns a message from account 1 to phone "ana" that was in flight between two seconds.
func accepted(text string, from, to int64) Message {
	return Message{Account: 1, Phone: "ana", Text: text, ID: "id-" + text, Started: time.Unix(from, 0), Accepted: time.Unix(to, 0)}
}

func texts(messages []Message) string {
	var all []string
	for _, m := range messages {
		all = append(all, m.Text)
	}
	return strings.Join(all, " ")
}

func TestCompare(t *testing.T) {
	a, b, c := accepted("a", 1, 2), accepted("b", 3, 4), accepted("c", 5, 6)
	unaccepted := Message{Account: 1, Phone: "ana", Text: "u", Started: time.Unix(1, 0)}
	otherAccount, toGroup := b, b
	otherAccount.Account, toGroup.To = 2, "group"
	for _, test := range []struct {
		name                        string
		messages                    []Message
		arrivals                    string // texts at Ana's phone, or "text@phone"
		lost, duplicated, reordered string
	}{
		{name: "all arrive once and in order", messages: []Message{a, b, c}, arrivals: "a b c"},
		{name: "one is lost", messages: []Message{a, b, c}, arrivals: "a c", lost: "b"},
		{name: "one is duplicated", messages: []Message{a, b, c}, arrivals: "a b c a", duplicated: "a"},
		{name: "one is reordered", messages: []Message{a, b, c}, arrivals: "b c a", reordered: "a"},
		{name: "one overtakes two", messages: []Message{a, b, c}, arrivals: "c a b", reordered: "a b"},
		{name: "all faults at once", messages: []Message{a, b, c}, arrivals: "c c a", lost: "b", duplicated: "c", reordered: "a"},
		{name: "the wrong phone gets it", messages: []Message{a}, arrivals: "a@beto", lost: "a"},
		{name: "a second phone gets it too", messages: []Message{a}, arrivals: "a a@beto", duplicated: "a"},
		{name: "an unaccepted message may be missing", messages: []Message{unaccepted}},
		{name: "an unaccepted message may be late", messages: []Message{unaccepted, b}, arrivals: "b u"},
		{name: "an unaccepted message may not arrive twice", messages: []Message{unaccepted}, arrivals: "u u", duplicated: "u"},
		{name: "concurrent messages have no order", messages: []Message{accepted("a", 1, 4), b}, arrivals: "b a"},
		{name: "accounts have no common order", messages: []Message{a, otherAccount}, arrivals: "b a"},
		{name: "chats have no common order", messages: []Message{a, toGroup}, arrivals: "b a"},
		{name: "unrelated texts are ignored", messages: []Message{a}, arrivals: "x a x"},
	} {
		t.Run(test.name, func(t *testing.T) {
			var arrivals []Arrival
			for word := range strings.FieldsSeq(test.arrivals) {
				text, number, _ := strings.Cut(word, "@")
				arrivals = append(arrivals, Arrival{Phone: cmp.Or(number, "ana"), Text: text})
			}
			f := Compare(test.messages, arrivals)
			got := []string{texts(f.Lost), texts(f.Duplicated), texts(f.Reordered)}
			if want := []string{test.lost, test.duplicated, test.reordered}; !slices.Equal(got, want) {
				t.Errorf("lost, duplicated and reordered: got %q, want %q", got, want)
			}
			if wantErr := test.lost+test.duplicated != ""; (f.Err() != nil) != wantErr {
				t.Errorf("Err() = %v, want an error: %v", f.Err(), wantErr)
			}
		})
	}
}

func TestCheckPhonesWaitsForLateMessagesUntilTheTimeout(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		phones := &fakePhones{}
		time.AfterFunc(10*time.Second, func() { phones.show("ana", "late") })
		messages := []Message{accepted("late", 1, 2), accepted("never", 3, 4)}
		f, err := CheckPhones(t.Context(), phones, []string{"ana", "beto"}, messages, time.Minute)
		if err != nil || texts(f.Lost) != "never" || f.Copies["late"] != 1 {
			t.Errorf("got %+v, %v; want only \"never\" to be lost", f, err)
		}
	})
}
