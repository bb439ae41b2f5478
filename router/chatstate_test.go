package router

import (
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
)

// fetchFrom makes a request such as `PATCH /labels/1 {"color":1}`.
func fetchFrom(t *testing.T, n *testNode, request string) response {
	t.Helper()
	method, rest, _ := strings.Cut(request, " ")
	path, body, _ := strings.Cut(rest, " ")
	return fetch(t, method, "http://"+n.public+path, body, cliente)
}

func TestInvalidChatStateRequestsChangeNothing(t *testing.T) {
	t.Parallel()
	n := startPair(t, func(c account.Command) error {
		t.Errorf("the session ran %T", c)
		return nil
	})[0]
	const chat = "PATCH /chats/5491100000002 "
	for request, want := range map[string]string{
		chat + `{}`:                                                "at least one field",
		chat + `{"starred":true}`:                                  "no field starred",
		chat + `{"pinned":null}`:                                   "pinned must be",
		chat + `{"unread":2}`:                                      "unread must be",
		chat + `{"archived":true,"pinned":true}`:                   "both archived and pinned",
		chat + `{"muted_until":3600}`:                              "muted_until must be",
		chat + `{"muted_until":"tomorrow"}`:                        "muted_until must be",
		chat + `{"muted_until":"2001-01-01T00:00:00Z"}`:            "a future time",
		chat + `{"pinned":true,"disappearing_seconds":60}`:         "disappearing_seconds must be",
		"DELETE /chats/5491100000002/messages?include_starred=2":   "include_starred must be",
		`PUT /messages/ID/star {}`:                                 "chat is required",
		`PUT /messages/ID/star {"chat":true}`:                      "chat must be",
		`PUT /messages/I_D/star {"chat":5491100000002}`:            "valid message ID",
		`DELETE /messages/ID/star?chat=5491100000002&sender=`:      "sender must be",
		`POST /labels {"color":1}`:                                 "name is required",
		`POST /labels {"name":" "}`:                                "name must be",
		`POST /labels {"name":"` + strings.Repeat("é", 101) + `"}`: "name must be",
		`POST /labels {"name":"Paid","color":20}`:                  "color must be 0 to 19",
		`PATCH /labels/1 {"color":-1}`:                             "color must be 0 to 19",
		`PATCH /labels/1 {}`:                                       "at least one field",
		`GET /labels?cursor=x`:                                     "cursor must be",
		`GET /labels/1/chats?cursor=%00`:                           "cursor must be",
		`PUT /contacts/5491100000002 {}`:                           "name is required",
		`PUT /contacts/5491100000002 {"name":"A\u0000"}`:           "name must be",
	} {
		expect(t, request, fetchFrom(t, n, request), 400, want)
	}
}

func TestChangingAChatReportsWhatWasApplied(t *testing.T) {
	t.Parallel()
	for _, n := range startPair(t, func(command account.Command) error {
		switch c := command.(type) {
		case *account.ChangeChatSettings:
			if c.Pinned != nil {
				return account.ErrPinLimit
			}
			c.Applied = []string{"muted_until"}
		case *account.SetChatTimer:
			return account.ErrNotAdmin
		case *account.ReadChatSettings:
			c.Settings = account.ChatSettings{ChatID: account.ChatID{JID: c.Chat}, MutedUntil: account.MutedForever}
		case *account.ReadChatTimer:
			return account.ErrNotInGroup
		}
		return nil
	}) {
		expect(t, "a former group", fetchFrom(t, n, `PATCH /chats/10@g.us {"muted_until":"forever"}`), 200,
			`{"chat":"10@g.us","phone":null,"lid":null,"archived":false,"pinned":false,"muted_until":"forever","unread":false,`+
				`"disappearing_seconds":0,"labels":[]}`)
		expect(t, "the timer fails", fetchFrom(t, n, `PATCH /chats/10@g.us {"muted_until":null,"disappearing_seconds":0}`), 403,
			`"applied":["muted_until"]`)
		got := fetchFrom(t, n, `PATCH /chats/10@g.us {"pinned":true,"disappearing_seconds":0}`)
		if got.code != 409 || !strings.Contains(got.body, "PIN_LIMIT") || strings.Contains(got.body, "applied") {
			t.Errorf("a fourth pin: got %d %s", got.code, got.body)
		}
	}
}

func TestLabelsAndTheirChatsArePaginated(t *testing.T) {
	t.Parallel()
	n := startPair(t, func(command account.Command) error {
		switch c := command.(type) {
		case *account.ListLabels:
			c.Labels = []account.Label{{ID: "9", Name: "New"}, {ID: "2", Name: "Paid", Color: 3}}
		case *account.ListLabeledChats:
			if c.ID != "9" {
				return account.ErrLabelUnknown
			}
			c.Chats = []account.ChatID{{JID: "10@g.us"}, {JID: "77@lid", Person: address.Person{LID: "77@lid"}}}
		}
		return nil
	})[0]
	for path, want := range map[string]string{
		"/labels?limit=1":                `{"labels":[{"id":"9","name":"New","color":0}],"next_cursor":"1"}`,
		"/labels?limit=1&cursor=1":       `{"labels":[{"id":"2","name":"Paid","color":3}],"next_cursor":null}`,
		"/labels?cursor=5":               `{"labels":[],"next_cursor":null}`,
		"/labels/9/chats?limit=1":        `{"chats":[{"chat":"10@g.us","phone":null,"lid":null}],"next_cursor":"10@g.us"}`,
		"/labels/9/chats?cursor=10@g.us": `{"chats":[{"chat":"77@lid","phone":null,"lid":"77@lid"}],"next_cursor":null}`,
	} {
		expect(t, path, fetchFrom(t, n, "GET "+path), 200, want)
	}
	expect(t, "an unknown label", fetchFrom(t, n, "GET /labels/8/chats"), 404, "LABEL_NOT_FOUND")
}
