package router

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/events/search"
	"session-manager/node/ownership"
)

// echoSearcher returns a description of the query as its only message.
type echoSearcher struct{}

func (echoSearcher) Search(_ context.Context, _ ownership.Cliente, q search.Query) (search.Page, error) {
	text, err := json.Marshal([]any{q.Phrases, q.Chats, q.Since.UTC().Format(time.DateTime), q.Until.IsZero(), q.Limit})
	return search.Page{Messages: []json.RawMessage{text}, Next: q.Cursor, Indexing: q.Cursor != ""}, err
}

func TestSearchParameters(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), func(c *Config) {
		c.Chat = func(text string) (address.Chat, error) {
			if text == "Ana" || text == "" {
				return nil, account.ErrInvalidRecipient
			}
			return []string{text + "@s.whatsapp.net"}, nil
		}
	})
	for _, c := range []struct {
		query string
		code  int
		want  string
	}{
		{"", 200, `{"messages":[[null,null,"0001-01-01 00:00:00",true,50]],"next_cursor":null}`},
		{"q=Jos%C3%A9+a.pdf&chat=111&limit=7", 200, `[[" jose "," a pdf "],["111@s.whatsapp.net"],"0001-01-01 00:00:00",true,7]`},
		{"since=2026-12-26T03:00:00+03:00&until=2026-12-27t00:00:00z", 200, `"2026-12-26 00:00:00",false`},
		{"cursor=1.2", 200, `"next_cursor":"1.2","indexing":true}`},
		{"q=%3F%3F", 400, "q must contain a word"},
		{"q=" + strings.Repeat("a", 201), 400, "q must have at most 200 characters"},
		{"since=yesterday", 400, "since must be a time with an offset"},
		{"until=2026-12-26", 400, "until must be a time with an offset"},
		{"until=", 400, "until must be a time with an offset"},
		{"match=fuzzy", 400, "match must be word or prefix"},
		{"limit=0", 400, "limit must be"},
		{"chat=", 400, "INVALID_RECIPIENT"},
		{"chat=Ana", 400, "INVALID_RECIPIENT"},
	} {
		got := fetch(t, "GET", "http://"+r.public+"/messages?"+c.query, "", cliente)
		if got.code != c.code || !strings.Contains(got.body, c.want) {
			t.Errorf("%s: %d %s, want %d %s", c.query, got.code, got.body, c.code, c.want)
		}
	}
}
