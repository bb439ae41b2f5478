package chats

import (
	"encoding/json"
	"slices"
	"testing"
)

// A change applies to the message of the author that it names, even if someone else has reused that message's ID.
func TestChangesMatchIDAndAuthor(t *testing.T) {
	change := func(chat, id, author string, more ...any) map[string]any {
		p := about(id, more...)
		p["refers_to"], p["chat"], p["account_phone"] = map[string]any{"id": id, "sender": author}, chat, "me"
		return p
	}
	const ana, bea, me = "111" + phoneSuffix, "222" + phoneSuffix, "me" + phoneSuffix
	inGroup := map[string]any{"chat": group}
	l := new(fakeLog)
	l.put("message.sent", to("M", "111", "1@lid", nil))
	l.put("message", from("M", "111", "1@lid", nil))
	l.put("message.edited", to("E1", "111", "1@lid", change(ana, "M", me, "text", "corrected")))
	l.put("message.reaction", from("R1", "111", "1@lid", change(ana, "M", me, "emoji", "+")))
	l.put("message.revoked", from("D1", "111", "1@lid", change(ana, "M", ana)))

	l.put("message", from("G", "", "1@lid", inGroup))
	l.put("message", from("H", "111", "1@lid", inGroup))
	l.put("message", from("H", "222", "2@lid", inGroup))
	l.put("message.revoked", from("D2", "222", "2@lid", change(group, "G", bea))) // refers to a message of her own that doesn't exist
	l.put("message.edited", from("E2", "222", "2@lid", change(group, "G", "1@lid", "text", "forged")))
	l.put("message.reaction", from("R2", "222", "2@lid", change(group, "G", ana, "emoji", "+"))) // the number has become known since
	l.put("message.revoked", from("D3", "333", "3@lid", change(group, "H", "1@lid")))            // by an admin

	for chat, want := range map[string][]string{
		ana:   {"M " + ana + " deleted", "M " + me + " corrected +"},
		group: {"H " + bea, "H " + ana + " deleted", "G 1@lid +"},
	} {
		list, _, err := Reader{l}.Messages(t.Context(), 1, []string{chat}, "", 10)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, text := range list {
			var m struct {
				ID, From string
				messageState
			}
			if err := json.Unmarshal(text, &m); err != nil {
				t.Fatal(err)
			}
			line := m.ID + " " + m.From
			if m.Edited != nil {
				line += " " + *m.Edited.Text
			}
			if m.Revoked != nil {
				line += " deleted"
			}
			for _, r := range m.Reactions {
				line += " " + r.Emoji
			}
			got = append(got, line)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", chat, got, want)
		}
	}
}
