package mcp

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// cannedAPI responds to each route with a fixed body.
type cannedAPI struct {
	call.Caller
	bodies map[string]string
}

func (a cannedAPI) Run(n call.Nested) call.Response {
	return call.Response{Status: 200, Body: []byte(a.bodies[n.Route])}
}

func TestResultsNameChatsSendersAndKindsOfGroups(t *testing.T) {
	t.Parallel()
	api := cannedAPI{bodies: map[string]string{
		"GET /messages": `{"messages":[{"chat":"7@g.us","from":"1@s.whatsapp.net","phone":"1","name":"Boss"}]}`,
		"GET /chats":    `{"chats":[{"name":"Club"}]}`,
		"GET /contacts": `{"contacts":[{"name":"Ana"}]}`,
		"GET /groups":   `{"groups":[{"id":"a","is_community":true},{"id":"b","is_announcement_group":true,"community":"a"},{"id":"c"}]}`,
	}}

	for name, want := range map[string]string{
		"search_messages": `"chat_name":"Club","from":"1","name":"Boss","saved_name":"Ana"`,
		"list_groups":     `{"chat":"a","kind":"community"},{"chat":"b","kind":"announcements","community":"a"},{"chat":"c","kind":"group"}`,
	} {
		result, err := toolNamed(t, name).run(&toolCall{handler: recordingChats(new([]string)), req: &call.Request{Caller: api}}, t.Context())
		if got := string(encode(result)); err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: got %s, %v; want %s", name, got, err, want)
		}
	}
}

// recordingChats returns a handler that records for which chats a tool asks since when they are stored.
func recordingChats(into *[]string) *handler {
	return &handler{Config: Config{StoredSince: func(_ context.Context, _ ownership.Cliente, chats []string) (time.Time, error) {
		*into = chats
		return time.Time{}, nil
	}}}
}

func TestStoredSinceCoversOnlyTheChatsOfTheKey(t *testing.T) {
	t.Parallel()
	var got []string
	grant := &keys.Grant{Chats: []string{"7@g.us", "8@lid"}}
	c := &toolCall{handler: recordingChats(&got), req: &call.Request{Grant: grant}}

	if _, err := c.storedSince(t.Context()); err != nil || !slices.Equal(got, grant.Chats) {
		t.Errorf("got %q, %v; want %q", got, err, grant.Chats)
	}
}
