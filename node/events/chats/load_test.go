package chats

import (
	"fmt"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
)

// Only the author can change a message, except that group admins can revoke it.
func TestMessagesIncludeTheirChanges(t *testing.T) {
	l := &fakeLog{acks: map[string]account.Ack{"M2": account.AckDevice}}
	l.people = []account.NamedPerson{{Person: address.Person{Phone: "111", LID: "1@lid"}}}
	l.put("message", from("M1", "", "1@lid", nil))
	l.put("message.sent", to("M2", "111", "1@lid", nil))
	l.put("message.sent", to("M3", "111", "1@lid", nil))
	l.put("message.sent", to("M4", "111", "1@lid", map[string]any{"source": "phone"}))
	l.put("message", from("G1", "111", "1@lid", map[string]any{"chat": group}))
	l.put("message.edited", from("E1", "111", "1@lid", about("M1", "text", "first")))
	l.put("message.edited", from("E2", "111", "1@lid", about("M1", "text", "second")))
	l.put("message.edited", from("E3", "111", "1@lid", about("M2", "text", "forged")))
	l.put("message.revoked", from("E4", "111", "1@lid", about("M2")))
	l.put("message.revoked", to("E5", "111", "1@lid", about("M3")))
	l.put("message.reaction", from("R1", "111", "1@lid", about("M2", "emoji", "+")))
	l.put("message.reaction", to("R2", "111", "1@lid", about("M2", "emoji", "!")))
	l.put("message.reaction", from("R3", "111", "1@lid", about("M2", "emoji", "")))
	l.put("message.revoked", from("E6", "333", "3@lid", map[string]any{"chat": group, "refers_to": map[string]any{"id": "G1"}}))
	const none = `"edited":null,"revoked":null,"reactions":[],`
	want := []string{
		`"edited":null,"revoked":{"from":"333@s.whatsapp.net","timestamp":"at E6"},"reactions":[],"ack":null,"ack_name":null}`,
		none + `"ack":1,"ack_name":"SERVER"}`,
		`"edited":null,"revoked":{"from":"me@s.whatsapp.net","timestamp":"at E5"},"reactions":[],"ack":0,"ack_name":"PENDING"}`,
		`"edited":null,"revoked":null,"reactions":[{"from":"me@s.whatsapp.net","from_me":true,"emoji":"!","timestamp":"at R2"}],` +
			`"ack":2,"ack_name":"DEVICE"}`,
		`"edited":{"text":"second","caption":null,"timestamp":"at E2"},"revoked":null,"reactions":[],"ack":null,"ack_name":null}`,
	}
	list := l.load(t)
	if len(list) != len(want) {
		t.Fatalf("got %d messages, want %d", len(list), len(want))
	}
	for i, text := range []string{"", "M4", "", "M2", "second"} {
		if m := list[i]; !strings.HasSuffix(string(m.JSON), want[i]) || m.Text != text {
			t.Errorf("got %s with the text %q, want %s with %q", m.JSON, m.Text, want[i], text)
		}
	}
}

func TestLongEditsAndReactionsAreLimited(t *testing.T) {
	l, long := new(fakeLog), strings.Repeat("x", maxKindBytes/4)
	l.put("message", from("M", "111", "", map[string]any{"chat": group}))
	for i := range 6 {
		l.put("message.reaction", from("R", fmt.Sprint(i), "", change(group, "M", ana, "emoji", long)))
		l.put("message.edited", from("E", "111", "", change(group, "M", ana, "text", fmt.Sprint(i, long))))
	}
	m := l.load(t)[0]
	if reactions := strings.Count(string(m.JSON), `"emoji"`); reactions != 4 || m.Text != "5"+long {
		t.Errorf("got %d reactions and the text %.5q, want 4 and the last edit", reactions, m.Text)
	}
}

func TestOlderMessagesGetAnOrigin(t *testing.T) {
	for want, fields := range map[string]map[string]any{
		"api": nil, "phone": {"source": "phone"}, "outbox": {"outbox_id": "out_1"}, "person": {"outbox_id": "out_1", "origin": "person"},
	} {
		l := new(fakeLog)
		l.put("message.sent", to("M", "111", "", fields))
		if got := string(l.load(t)[0].JSON); strings.Count(got, `"origin"`) != 1 || !strings.Contains(got, `"origin":"`+want+`"`) {
			t.Errorf("got %s, want the origin %s", got, want)
		}
	}
}
