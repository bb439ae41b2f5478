package router

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// pairs are the LIDs and phone numbers that account 51 knows.
var pairs = []address.Person{{LID: "1001@lid", Phone: "5491155550001"}, {LID: "1002@lid", Phone: "5491155550002"}}

func (*fakeStore) Pair(_ context.Context, c ownership.Cliente, names address.Chat) (p address.Person, ok bool, err error) {
	i := slices.IndexFunc(pairs, func(p address.Person) bool {
		return c == 51 && (slices.Contains(names, p.LID) || slices.Contains(names, p.Phone+"@s.whatsapp.net"))
	})
	if i < 0 {
		return p, false, nil
	}
	return pairs[i], true, nil
}

func (*fakeStore) Pairs(_ context.Context, _ ownership.Cliente, from string, limit int) ([]address.Person, string, error) {
	after, _ := strconv.Atoi(strings.TrimPrefix(from, "l"))
	if after+limit < len(pairs) {
		return pairs[after : after+limit], "l" + strconv.Itoa(after+limit), nil
	}
	return pairs[after:], "", nil
}

// Any node maps between LIDs and phone numbers, and returns null for those that the account doesn't know.
func TestLIDs(t *testing.T) {
	t.Parallel()
	w := newFixture()
	r := start(t, w, func(c *Config) {
		c.Chat = func(text string) (address.Chat, error) { // mimics package session
			names := map[string][]string{
				"1001@lid": {"1001@lid"}, "1001@LID": {"1001@lid"}, "5491155550001@c.us": {"5491155550001@s.whatsapp.net"},
				"+54 9 11 5555 0002": {"5491155550002@s.whatsapp.net"},
				"541155550002":       {"541155550002@s.whatsapp.net", "5491155550002@s.whatsapp.net"},
			}[text]
			if names == nil {
				return nil, account.ErrInvalidRecipient
			}
			return names, nil
		}
	})
	for _, c := range []struct {
		path, cliente string
		code          int
		want          string
	}{
		{"/lids/1001", "51", 200, `{"lid":"1001@lid","phone":"5491155550001"}`},
		{"/lids/1001@lid", "51", 200, `{"lid":"1001@lid","phone":"5491155550001"}`},
		{"/lids/1001@LID", "51", 200, `{"lid":"1001@lid","phone":"5491155550001"}`}, // case-insensitive, as on other routes
		{"/lids/1001", "52", 200, `{"lid":"1001@lid","phone":null}`},
		{"/lids/abc", "51", 400, "INVALID_RECIPIENT"},
		{"/lids/5491155550001@c.us", "51", 400, "INVALID_RECIPIENT"},
		{"/lids?phone=%2B54%209%2011%205555%200002", "51", 200, `{"lid":"1002@lid","phone":"5491155550002"}`},
		{"/lids?phone=541155550002", "51", 200, `{"lid":"1002@lid","phone":"5491155550002"}`}, // the other national form
		{"/lids?phone=541155550002", "52", 200, `{"lid":null,"phone":"541155550002"}`},
		{"/lids?phone=", "51", 400, "INVALID_RECIPIENT"},
		{"/lids?phone=1001@lid", "51", 400, "INVALID_RECIPIENT"},
		{"/lids?limit=1", "51", 200, `{"lids":[{"lid":"1001@lid","phone":"5491155550001"}],"next_cursor":"l1"}`},
		{"/lids?limit=1&cursor=l1", "51", 200, `{"lids":[{"lid":"1002@lid","phone":"5491155550002"}],"next_cursor":null}`},
		{"/lids?cursor=x", "51", 400, "INVALID_REQUEST"},
		{"/lids?limit=0", "51", 400, "INVALID_REQUEST"},
	} {
		got := fetch(t, "GET", "http://"+r.public+c.path, "", "X-Cliente-Id: "+c.cliente)
		if got.code != c.code || !strings.Contains(got.body, c.want) {
			t.Errorf("%s of %s: %d %s", c.path, c.cliente, got.code, got.body)
		}
	}
	w.known = false
	if got := fetch(t, "GET", "http://"+r.public+"/lids", "", "X-Cliente-Id: 51"); got.code != 404 {
		t.Errorf("unknown account: got %d %s, want 404", got.code, got.body)
	}
}
