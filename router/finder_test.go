package router

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/address/addresstext"
	"session-manager/node/cloudapi"
	"session-manager/node/ownership"
)

// fakeFinder finds every allowed number in accounts 51 and 52. The label shows what it was asked.
type fakeFinder struct{}

func (fakeFinder) Find(_ context.Context, q account.FindQuery) ([]account.Finding, error) {
	jids, _ := addresstext.Parse(q.Text) // as the real one does
	chat := cmp.Or(jids.JID(), address.Phone(q.Text))
	if q.AllowedChats != nil {
		if allowed, err := q.AllowedChats(51); !slices.Contains(allowed, chat) {
			return nil, err
		}
	}
	label := fmt.Sprintf("among %v, skipping suspended: %t", q.Among, q.SkipSuspended)
	return []account.Finding{{Cliente: 51, Label: label, Chat: chat}, {Cliente: 52, Chat: chat}}, nil
}

func TestSearchAcrossAccountsKeepsToTheKey(t *testing.T) {
	t.Parallel()
	set, key := keysFor(t, []ownership.Cliente{51, 52})
	r := start(t, newFixture(), func(cfg *Config) { cfg.Keys = set })

	for _, c := range []struct{ query, want string }{
		{"q=1", "among [51 52], skipping suspended: true"},
		{"q=1&limit=1", `"has_more":true`},
		{"q=1&limit=2", `"has_more":false`},
		{"q=" + cloudapi.MessageID("3EB0AB"), `"3EB0AB@`},
		{"q=%20", "INVALID_REQUEST"},
		{"q=1%001", "INVALID_REQUEST"},
	} {
		if got := fetch(t, "GET", "http://"+r.public+"/search?"+c.query, "", key[0]); !strings.Contains(got.body, c.want) {
			t.Errorf("%s: got %s, want %s", c.query, got.body, c.want)
		}
	}
}
