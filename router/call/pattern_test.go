package call

import (
	"context"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
)

func labelTable() *Table {
	owner := func(context.Context, *Request, account.Session) Response { return NoContent }
	return NewTable([]Action{
		{Route: "PUT /chats/{chat}", Number: 1, Owner: owner},
		{Route: "PUT /chats/{chat}/labels/{id}", Number: 2, Owner: owner},
	})
}

func TestEachWildcardMatchesOneSegment(t *testing.T) {
	t.Parallel()
	table := labelTable()
	for path, want := range map[string]PathArgs{
		"/chats/ana":             {{"chat", "ana"}},
		"/chats/ana/labels/7":    {{"chat", "ana"}, {"id", "7"}},
		"/chats/labels/labels/7": {{"chat", "labels"}, {"id", "7"}},
		"/chats/ana/labels":      nil,
		"/chats/ana/x/labels/7":  nil,
		"/chats/ana/labels/7/8":  nil,
	} {
		if a, got := table.Find([]byte("PUT"), []byte(path)); !slices.Equal(got, want) || (a == nil) != (want == nil) {
			t.Errorf("%s: got %v, want %v", path, got, want)
		}
	}
}

func TestForwardedRequestKeepsBothPathArguments(t *testing.T) {
	t.Parallel()
	table := labelTable()
	sent := &Request{Action: table.ByNumber(2), Cliente: 51, Args: []Arg{{"chat", "{id}"}, {"id", "7"}}}
	got, ok := table.FromRequest(sent.HTTPRequest(time.Second), func(*Action) time.Duration { return time.Second })
	if !ok || got.Action != sent.Action || !slices.Equal(got.Args, sent.Args) {
		t.Errorf("got %+v, want the arguments %v", got, sent.Args)
	}
}
