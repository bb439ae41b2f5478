package chats

import (
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
)

var knownAna = account.NamedPerson{Person: address.Person{Phone: "111", LID: "1@lid"}, Name: "Ana (owes money)", PushName: "Ana"}

func TestEarlierMessagesGetTheSendersNumber(t *testing.T) {
	for _, fields := range []map[string]any{{"history": true}, {"chat": group, "is_group": true}} {
		l := &fakeLog{people: []account.NamedPerson{knownAna}}
		l.put("message", from("M", "", "1@lid", fields))

		if got := string(l.load(t)[0].JSON); !strings.Contains(got, `"phone":"111"`) {
			t.Errorf("got %s", got)
		}
	}
}

func TestMentionsShowTheNumberAndTheProfileName(t *testing.T) {
	l := &fakeLog{people: []account.NamedPerson{knownAna}}
	l.put("message", from("M", "222", "", map[string]any{"type": "text", "text": "@1 @12 @3", "mentions": []string{"1@lid", "3@lid", "all"}}))
	l.put("message", from("R", "222", "", map[string]any{"type": "text", "text": "@1", "reply_to": map[string]any{"id": "M"}}))

	got, err := Reader{l}.DisplayTexts(t.Context(), 51, l.rows)
	if want := "@111 (Ana) @12 @3"; err != nil || got[0] != want || got[1] != "[Reply to own message: "+want+"]\n@1" {
		t.Errorf("got %q, %v", got, err)
	}
}
