package chats

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/lib/bubble"
)

// A chat is listed once, at its last message, whichever address the contact had at that time. A message or reaction
// sent by the account marks everything before it as read.
func TestChats(t *testing.T) {
	l := &fakeLog{acks: map[string]account.Ack{"A2": account.AckRead}, people: []account.Person{
		{Phone: "111", LID: "1@lid", Name: "Ana Roja"}, {Phone: "444", LID: "4@lid"},
	}}
	l.put("group.update", map[string]any{"chat": group, "subject": "Old"})
	l.put("group.update", map[string]any{"chat": group, "subject": "Family"})
	l.put("message", from("A1", "", "1@lid", nil)) // before her number was known
	l.put("message", from("B1", "222", "2@lid", nil))
	l.put("message", from("B2", "222", "2@lid", nil))
	l.put("message.sent", to("A2", "111", "1@lid", nil))
	l.put("message", from("G1", "111", "1@lid", map[string]any{"chat": group}))
	l.put("message.reaction", to("B3", "222", "2@lid", about("B1", "emoji", "+")))
	l.put("message", from("B4", "222", "2@lid", nil))
	l.put("message", from("D1", "", "4@lid", nil)) // the number has become known since
	l.put("message.sent", map[string]any{"id": "L1", "chat": "7@broadcast", "from_me": true})
	want := []string{"444" + phoneSuffix + " by 4@lid D1 1", "222" + phoneSuffix + " by 2@lid B4 1",
		group + " Family G1 1", "111" + phoneSuffix + " Ana Roja A2 0"}
	for limit := 1; limit < 6; limit++ {
		var all []string
		for next, pages := "", 0; pages == 0 || next != ""; pages++ {
			list, more, err := Reader{l}.Chats(t.Context(), 51, next, limit)
			if err != nil || len(list) > limit || pages > 5 {
				t.Fatalf("%q, %v", summarize(list), err)
			}
			all, next = append(all, summarize(list)...), more
		}
		if !slices.Equal(all, want) {
			t.Errorf("page size %d: got %q", limit, all)
		}
	}
	list, next, err := Reader{l}.Chats(t.Context(), 51, "", 4)
	if err != nil || next != "" {
		t.Fatalf("next %q, %v", next, err)
	}
	text, _ := json.Marshal(list[3])
	const prefix = `{"chat":"111@s.whatsapp.net","phone":"111","lid":"1@lid","name":"Ana Roja","is_group":false,"last_message":{"chat":`
	if !strings.HasPrefix(string(text), prefix) ||
		!strings.Contains(string(text), `"edited":null,"revoked":null,"reactions":[],"ack":3,"ack_name":"READ"},"unread":0}`) {
		t.Errorf("%s", text)
	}
}

// Messages include their later changes, even if a page ends between a message and its change. Only the author can
// change a message, except that group admins can revoke it.
func TestMessages(t *testing.T) {
	l := &fakeLog{acks: map[string]account.Ack{"M2": account.AckDevice}, people: []account.Person{{Phone: "111", LID: "1@lid"}}}
	l.put("message", from("M1", "", "1@lid", nil))
	l.put("message.sent", to("M2", "111", "1@lid", nil))
	l.put("message.sent", to("M3", "111", "1@lid", nil))
	l.put("message.sent", to("M4", "111", "1@lid", map[string]any{"source": "phone"}))
	l.put("message", from("X1", "222", "2@lid", map[string]any{"text": "about 111 and 1@lid"}))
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
		none + `"ack":1,"ack_name":"SERVER"}`,
		`"edited":null,"revoked":{"from":"me@s.whatsapp.net","timestamp":"at E5"},"reactions":[],"ack":0,"ack_name":"PENDING"}`,
		`"edited":null,"revoked":null,"reactions":[{"from":"me@s.whatsapp.net","from_me":true,"emoji":"!","timestamp":"at R2"}],` +
			`"ack":2,"ack_name":"DEVICE"}`,
		`"edited":{"text":"second","caption":null,"timestamp":"at E2"},"revoked":null,"reactions":[],"ack":null,"ack_name":null}`,
	}
	for _, names := range [][]string{{"111" + phoneSuffix, "9111" + phoneSuffix}, {"9111" + phoneSuffix, "111" + phoneSuffix}, {"1@lid"}} {
		for limit := 1; limit < 6; limit++ {
			var all []json.RawMessage
			for next, pages := "", 0; pages == 0 || next != ""; pages++ {
				list, more, err := Reader{l}.Messages(t.Context(), 51, names, next, limit)
				if err != nil || len(list) > limit || pages > 5 {
					t.Fatalf("%s, %v", list, err)
				}
				all, next = append(all, list...), more
			}
			if got := ids(t, all); !slices.Equal(got, []string{"M4", "M3", "M2", "M1"}) {
				t.Fatalf("chat %s, page size %d: got %s", names, limit, got)
			}
			for i, m := range all {
				if !strings.HasSuffix(string(m), want[i]) {
					t.Errorf("page size %d: got %s, want %s", limit, m, want[i])
				}
			}
		}
	}
	list, _, err := Reader{l}.Messages(t.Context(), 51, []string{group}, "", 5)
	if err != nil || len(list) != 1 || !strings.Contains(string(list[0]), `"revoked":{"from":"333@s.whatsapp.net"`) {
		t.Errorf("group: got %s, %v", list, err)
	}
	list, next, err := Reader{l}.Messages(t.Context(), 51, []string{"555" + phoneSuffix}, "", 5)
	if err != nil || len(list) != 0 || next != "" {
		t.Errorf("unknown chat: got %s, %q, %v", list, next, err)
	}
}

// A request reads a bounded part of a long log, and cursors page through the rest. Each chat appears once, with its
// last message.
func TestPagingThroughLongLog(t *testing.T) {
	bubble.Test(t, testPagingThroughLongLog) // on the real clock, scanTimeout could shorten the pages
}

func testPagingThroughLongLog(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	l := &fakeLog{maxScan: 333} // as if events were large
	last := make(map[string]string)
	for i := range 40_000 {
		if rng.IntN(4) > 0 || i > 10_000 && i < 25_000 {
			l.skip(1)
			continue
		}
		lid, id := fmt.Sprint(rng.IntN(1+i/100), "@lid"), fmt.Sprint("M", i)
		if rng.IntN(10) == 0 {
			l.put("message.reaction", from(id, "", lid, about("M0", "emoji", "+")))
			continue
		}
		l.put("message", from(id, "", lid, nil))
		last[lid] = id
	}
	pages, previous := 0, len(l.rows)
	for next := ""; pages == 0 || next != ""; pages++ {
		l.read = 0
		list, more, err := Reader{l}.Chats(t.Context(), 51, next, 50)
		if err != nil || l.read > maxChatScan || len(more) > maxCursorLen || pages > 50 {
			t.Fatalf("page %d: %v, read %d, next %q", pages, err, l.read, more)
		}
		next = more
		for _, c := range list {
			var m struct{ ID string }
			var at int
			if json.Unmarshal(c.Last, &m); m.ID != last[c.Chat] {
				t.Errorf("the last message of %s is %s, want %s", c.Chat, m.ID, last[c.Chat])
			}
			if fmt.Sscanf(m.ID, "M%d", &at); at >= previous {
				t.Errorf("%s is out of order", m.ID)
			}
			delete(last, c.Chat)
			previous = at
		}
	}
	if len(last) > 0 {
		t.Errorf("chats not listed after %d pages: %v", pages, last)
	}
	l.read = 0
	if _, next, err := (Reader{l}).Messages(t.Context(), 51, []string{"none@lid"}, "", 50); err != nil || next == "" ||
		l.read > maxMessageScan {
		t.Errorf("read %d, next %q, %v", l.read, next, err)
	}
}

func TestCursor(t *testing.T) {
	many := cursor{before: 1_000_000}
	for n := int64(1_500_000); len(many.kept) < 10_000; n -= 20 {
		many.kept = append(many.kept, n)
	}
	for _, c := range []cursor{{before: 1}, newCursor(1000, []int64{5000, 1001, 5000, 1 << 40, 1000}), many} {
		got, err := parseCursor(c.String())
		if err != nil || got.before != c.before || !slices.Equal(got.kept, c.kept[:min(len(c.kept), len(got.kept))]) ||
			len(got.kept) < min(len(c.kept), 5900) {
			t.Errorf("%.50s: %d with %d kept, %v", c, got.before, len(got.kept), err)
		}
	}
	for _, text := range []string{"+1", ".", "1.", "a b", "ñ", "1=", strings.Repeat("1", maxCursorLen+1)} {
		if _, err := parseCursor(text); !errors.Is(err, ErrCursor) {
			t.Errorf("%.20q: %v", text, err)
		}
	}
	l := &fakeLog{}
	for i := range 40 {
		l.put("message", from(fmt.Sprint("M", i), "", fmt.Sprint(i%7, "@lid"), nil))
	}
	rng := rand.New(rand.NewPCG(1, 1))
	forged := 1_000
	if testbin.All() {
		forged = 10_000
	}
	for range forged { // forged cursors must be harmless
		text := ""
		for range rng.IntN(20) {
			text += alphabet[rng.IntN(len(alphabet)):][:1]
		}
		if _, _, err := (Reader{l}).Chats(t.Context(), 51, text, 1+rng.IntN(5)); err != nil {
			t.Errorf("%q: %v", text, err)
		}
		if _, _, err := (Reader{l}).Messages(t.Context(), 51, []string{"1@lid"}, text, 5); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
	if list, next, err := (Reader{&fakeLog{}}).Chats(t.Context(), 51, "", 5); err != nil || list == nil || len(list) != 0 || next != "" {
		t.Errorf("empty log: got %v, %q, %v", list, next, err)
	}
}
