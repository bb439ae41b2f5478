package router

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

func (f *fakeEvents) SequenceRange(context.Context, ownership.Cliente) (first, last int64, err error) {
	return min(1, int64(len(f.rows))), int64(len(f.rows)), nil
}

// The fake index has a chat for each payload's "chat", and uses sequence numbers as positions.

func (f *fakeEvents) CatchUp(context.Context, ownership.Cliente) (bool, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return !f.indexing, nil
}

// indexed returns the messages that match, newest first.
func (f *fakeEvents) indexed(match func(id string, m account.IndexedMessage) bool) (list []account.IndexedMessage) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, e := range slices.Backward(f.rows) {
		var p struct{ ID, Chat string }
		_ = json.Unmarshal(e.Payload, &p)
		if m := (account.IndexedMessage{Place: account.Place{Position: e.Sequence, Sequence: e.Sequence}, Chat: p.Chat}); match(p.ID, m) {
			list = append(list, m)
		}
	}
	return list
}

func (f *fakeEvents) chats(match func(account.IndexedChat) bool) (list []account.IndexedChat) {
	seen := make(map[string]bool)
	for _, m := range f.indexed(func(_ string, m account.IndexedMessage) bool { return m.Chat != "" }) {
		if c := (account.IndexedChat{Chat: m.Chat, Last: m.Place, LastIncoming: m.Position}); !seen[m.Chat] && match(c) {
			list = append(list, c)
		}
		seen[m.Chat] = true
	}
	return list
}

func (f *fakeEvents) ChatsBefore(
	_ context.Context, _ ownership.Cliente, before account.Place, limit int, _ bool,
) ([]account.IndexedChat, error) {
	list := f.chats(func(c account.IndexedChat) bool { return c.Last.Compare(before) < 0 })
	return list[:min(limit, len(list))], nil
}

func (f *fakeEvents) CallersAt(context.Context, ownership.Cliente, []string) ([]account.IndexedChat, error) {
	return nil, nil
}

func (f *fakeEvents) CallersBefore(context.Context, ownership.Cliente, account.Place, int, bool) ([]account.IndexedChat, error) {
	return nil, nil
}

func (f *fakeEvents) CountUnreadCalls(context.Context, ownership.Cliente, []string, int64, int) (map[string]int, error) {
	return nil, nil
}

func (f *fakeEvents) CallsBefore(context.Context, ownership.Cliente, string, account.Place, int) ([]account.Place, error) {
	return nil, nil
}

func (f *fakeEvents) CallsAt(context.Context, ownership.Cliente, []int64) ([]account.IndexedMessage, error) {
	return nil, nil
}

func (f *fakeEvents) ChatsAt(_ context.Context, _ ownership.Cliente, chats []string) ([]account.IndexedChat, error) {
	return f.chats(func(c account.IndexedChat) bool { return slices.Contains(chats, c.Chat) }), nil
}

func (f *fakeEvents) CountUnread(_ context.Context, _ ownership.Cliente, chats []string, _ int64, _ int) (map[string]int, error) {
	counts := make(map[string]int)
	for _, m := range f.indexed(func(_ string, m account.IndexedMessage) bool { return slices.Contains(chats, m.Chat) }) {
		counts[m.Chat]++
	}
	return counts, nil
}

func (f *fakeEvents) PlacesBefore(
	_ context.Context, _ ownership.Cliente, chat string, before account.Place, limit int,
) (list []account.Place, err error) {
	for _, m := range f.indexed(func(_ string, m account.IndexedMessage) bool { return m.Chat == chat && m.Compare(before) < 0 }) {
		list = append(list, m.Place)
	}
	return list[:min(limit, len(list))], nil
}

func (f *fakeEvents) MessagesWithID(_ context.Context, _ ownership.Cliente, id string) ([]account.IndexedMessage, error) {
	return f.indexed(func(other string, _ account.IndexedMessage) bool { return other == id }), nil
}

func (f *fakeEvents) MessagesAt(_ context.Context, _ ownership.Cliente, sequences []int64) ([]account.IndexedMessage, error) {
	return f.indexed(func(_ string, m account.IndexedMessage) bool { return slices.Contains(sequences, m.Sequence) }), nil
}

func (f *fakeEvents) ContactsAt(context.Context, ownership.Cliente, []string) ([]account.KnownContact, error) {
	return nil, nil
}

func (f *fakeEvents) EarlierMessages(context.Context, ownership.Cliente, int64, int) ([]account.Event, error) {
	return nil, nil
}

func (f *fakeEvents) EventsAt(_ context.Context, _ ownership.Cliente, sequences []int64) (list []account.Event, err error) {
	for _, n := range slices.Backward(sequences) {
		if n >= 1 && n <= int64(len(f.rows)) {
			list = append(list, f.rows[n-1])
		}
	}
	return list, nil
}

func (f *fakeEvents) Acks(context.Context, ownership.Cliente, []string) (map[string]account.Ack, error) {
	return f.sent, nil
}

func (*fakeEvents) KnownPairs(context.Context, ownership.Cliente, []string) (address.Pairs, error) {
	return address.Pairs{knownLID: knownPhone, knownPhone: knownLID}, nil
}

func (f *fakeEvents) People(_ context.Context, _ ownership.Cliente, phones, lids []string) (list []account.NamedPerson, err error) {
	for _, phone := range phones {
		list = append(list, account.NamedPerson{Person: address.Person{Phone: phone}})
	}
	for _, lid := range lids {
		list = append(list, account.NamedPerson{Person: address.Person{LID: lid}})
	}
	for i, p := range list {
		if p.LID == knownLID || p.Phone+"@s.whatsapp.net" == knownPhone {
			list[i] = account.NamedPerson{Person: address.Person{Phone: strings.TrimSuffix(knownPhone, "@s.whatsapp.net"), LID: knownLID}}
		}
	}
	return list, nil
}

func (*fakeEvents) LinkedNumber(context.Context, ownership.Cliente) (string, error) {
	return "999", nil
}

func TestMCPMarksAChatOfAPreviousNumber(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.events.rows = []account.Event{
		{Sequence: 1, Name: account.EventMessage, Payload: []byte(`{"id":"M","chat":"111@s.whatsapp.net","account_phone":"888"}`)},
	}
	wantTool(t, start(t, w, nil), "list_chats", `{}`, `"previous_account_phone":"888"`, cliente)
}

// Any node lists chats and their messages, in pages, for keys that can read the account.
func TestChats(t *testing.T) {
	t.Parallel()
	w := newFixture()
	set, all, some := withKeys(t) // some is for account 52
	r := start(t, w, func(c *Config) {
		c.Keys = set
		c.Chat = func(text string) (address.Chat, error) {
			if strings.HasPrefix(text, "Ana") {
				return nil, account.ErrInvalidRecipient
			}
			return []string{strings.TrimSuffix(strings.TrimPrefix(text, "+"), "@c.us") + "@s.whatsapp.net"}, nil
		}
	})
	get := func(path string, code int, want string) string {
		t.Helper()
		got := fetch(t, "GET", "http://"+r.public+path, "", cliente, "X-API-Key: "+all)
		if got.code != code || !strings.Contains(got.body, want) {
			t.Errorf("%s: %d %s, want %d %s", path, got.code, got.body, code, want)
		}
		return got.body
	}
	get("/chats", 200, `{"chats":[],"next_cursor":null}`)
	get("/chats/111/messages", 200, `{"messages":[],"next_cursor":null}`)
	for i, phone := range []string{"111", "222", "111"} {
		w.events.rows = append(w.events.rows, account.Event{Sequence: int64(i) + 1, Name: account.EventMessage, Payload: fmt.Appendf(nil,
			`{"id":"M%d","chat":"%s@s.whatsapp.net","phone":"%[2]s","from_me":false}`, i+1, phone)})
	}
	next := func(body string) string {
		_, rest, _ := strings.Cut(body, `"next_cursor":"`)
		return strings.TrimSuffix(rest, `"}`)
	}
	const annotations = `,"from_me":false,"edited":null,"revoked":null,"reactions":[],"ack":null,"ack_name":null,` +
		`"display_text":"[Message that only the phone can show]"}`
	first := get("/chats?limit=1", 200, `{"chats":[{"chat":"111@s.whatsapp.net","phone":"111","lid":null,"name":null,"is_group":false,`+
		`"last_message":{"id":"M3","chat":"111@s.whatsapp.net","phone":"111"`+annotations+`,"unread":2}],"next_cursor":"`)
	get("/chats?limit=1&cursor="+next(first), 200, `"M2"`)
	first = get("/chats/+111/messages?limit=1", 200,
		`{"messages":[{"id":"M3","chat":"111@s.whatsapp.net","phone":"111"`+annotations+`],"next_cursor":"`)
	get("/chats/111/messages?cursor="+next(first), 200, `{"messages":[{"id":"M1",`)
	get("/chats?q=%2B22", 200, `{"chats":[{"chat":"222@`)
	get("/chats?q=222@c.us&unread=true", 200, `{"chats":[{"chat":"222@`)
	get("/chats?q=Ana@home", 200, `{"chats":[],`)
	get("/messages/M2", 200, `{"id":"M2","chat":"222@s.whatsapp.net","phone":"222"`+annotations)
	get("/messages/M2?chat=222", 200, `{"id":"M2"`)
	get("/messages/M2?chat=111", 404, "MESSAGE_NOT_FOUND")
	get("/messages/M9", 404, "MESSAGE_NOT_FOUND")
	w.fakeStore.settings = map[ownership.Cliente]account.Settings{51: {MarkRead: true}}
	get("/chats", 200, `"unread":0`)
	get("/chats?unread=true&limit=1", 200, `{"chats":[],"next_cursor":null}`)

	w.events.mu.Lock()
	w.events.indexing = true
	w.events.mu.Unlock()
	get("/chats", 200, `"next_cursor":null,"indexing":true}`)
	get("/chats/111/messages", 200, `"next_cursor":null,"indexing":true}`)
	get("/messages/M2", 200, `{"id":"M2"`)
	get("/messages/M9", 503, `"retryable":true`)

	get("/chats?limit=0", 400, "limit must be 1 to 500")
	get("/chats?cursor=5.", 400, "cursor must be the next_cursor of a previous response")
	get("/chats/111/messages?cursor=a%20b", 400, "cursor must be the next_cursor of a previous response")
	get("/chats/111/messages?limit=many", 400, "limit must be 1 to 500")
	get("/chats/Ana/messages", 400, "INVALID_RECIPIENT")
	get("/chats?cursor=Ev3", 400, "start again from the first page")
	get("/chats?unread=2", 400, "unread must be true or false")
	get("/chats?q="+strings.Repeat("a", 101), 400, "q must be at most 100 characters")
	get("/chats?of=111", 400, "use q, unread, needs_person, calls, limit, cursor")
	get("/messages/M2?chat=Ana", 400, "INVALID_RECIPIENT")
	for _, path := range []string{"/chats", "/chats/111/messages", "/messages/M2"} {
		if got := fetch(t, "GET", "http://"+r.public+path, "", cliente, "X-API-Key: "+some); got.code != 403 {
			t.Errorf("%s with the key of another account: %d %s", path, got.code, got.body)
		}
	}
	w.known = false
	get("/chats", 404, "SESSION_NOT_FOUND")
	get("/messages/M2", 404, "SESSION_NOT_FOUND")
	get("/chats/111/messages", 404, "SESSION_NOT_FOUND")
}

func (*fakeEvents) Rejection(context.Context, ownership.Cliente, string) (*account.Rejection, error) {
	return nil, nil
}
