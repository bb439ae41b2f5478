package mcp

import (
	"strings"
	"testing"

	"session-manager/router/call"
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
		result, err := toolNamed(t, name).run(&toolCall{req: &call.Request{Caller: api}}, t.Context())
		if got := string(encode(result)); err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: got %s, %v; want %s", name, got, err, want)
		}
	}
}
