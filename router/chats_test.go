package router

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

func (f *fakeEvents) SequenceRange(context.Context, ownership.Cliente) (first, last int64, err error) {
	return min(1, int64(len(f.rows))), int64(len(f.rows)), nil
}

func (f *fakeEvents) ScanBackward(_ context.Context, _ ownership.Cliente, first, before int64, _ []string) ([]account.Event, int64, error) {
	list := slices.Clone(f.rows[first-1 : before-1])
	slices.Reverse(list)
	return list, first, nil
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

func (f *fakeEvents) People(_ context.Context, _ ownership.Cliente, phones, lids []string) (list []account.Person, err error) {
	for _, phone := range phones {
		list = append(list, account.Person{Phone: phone})
	}
	for _, lid := range lids {
		list = append(list, account.Person{LID: lid})
	}
	return list, nil
}

// Any node lists chats and their messages, in pages, for keys that can read the account.
func TestChats(t *testing.T) {
	t.Parallel()
	w := newFixture()
	set, all, some := withKeys(t) // some is for account 52
	r := start(t, w, func(c *Config) {
		c.Keys = set
		c.Chat = func(text string) ([]string, error) {
			if text == "Ana" {
				return nil, account.ErrInvalidRecipient
			}
			return []string{strings.TrimPrefix(text, "+") + "@s.whatsapp.net"}, nil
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
	const annotations = `,"from_me":false,"edited":null,"revoked":null,"reactions":[],"ack":null,"ack_name":null}`
	first := get("/chats?limit=1", 200, `{"chats":[{"chat":"111@s.whatsapp.net","phone":"111","lid":null,"name":null,"is_group":false,`+
		`"last_message":{"id":"M3","chat":"111@s.whatsapp.net","phone":"111"`+annotations+`,"unread":2}],"next_cursor":"`)
	get("/chats?limit=1&cursor="+next(first), 200, `"M2"`)
	first = get("/chats/+111/messages?limit=1", 200,
		`{"messages":[{"id":"M3","chat":"111@s.whatsapp.net","phone":"111"`+annotations+`],"next_cursor":"`)
	get("/chats/111/messages?cursor="+next(first), 200, `{"messages":[{"id":"M1",`)
	w.fakeStore.settings = map[ownership.Cliente]account.Settings{51: {MarkRead: true}}
	get("/chats", 200, `"unread":0`)

	get("/chats?limit=0", 400, "limit must be 1 to 500")
	get("/chats?cursor=5.", 400, "cursor must be the next_cursor of a previous response")
	get("/chats/111/messages?cursor=a%20b", 400, "cursor must be the next_cursor of a previous response")
	get("/chats/111/messages?limit=many", 400, "limit must be 1 to 500")
	get("/chats/Ana/messages", 400, "INVALID_RECIPIENT")
	get("/chats?of=111", 400, "use limit, cursor")
	for _, path := range []string{"/chats", "/chats/111/messages"} {
		if got := fetch(t, "GET", "http://"+r.public+path, "", cliente, "X-API-Key: "+some); got.code != 403 {
			t.Errorf("%s with the key of another account: %d %s", path, got.code, got.body)
		}
	}
	w.known = false
	get("/chats", 404, "SESSION_NOT_FOUND")
	get("/chats/111/messages", 404, "SESSION_NOT_FOUND")
}
