package router

import (
	"net/http"
	"reflect"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/router/api"
)

// Reactions, edits and deletions reach the session through any node, with their path and query parameters.
func TestMessageChangesReachTheSession(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	first := start(t, ownedBy(second.peer), nil)
	for _, row := range []struct {
		method, path, body string
		want               account.Change
		text               string
	}{
		{"POST", "/messages/3EB0/reaction", `{"chat":"5491100000002","emoji":"👍","sender":5491100000003}`,
			account.Change{Kind: account.React, Of: account.Reference{ID: "3EB0", Sender: "5491100000003"}, Emoji: "👍"}, ""},
		{"PUT", "/messages/3EB0", `{"chat":"5491100000002","message":"hola"}`,
			account.Change{Kind: account.Edit, Of: account.Reference{ID: "3EB0"}}, "hola"},
		{"PUT", "/messages/3EB0", `{"chat":"5491100000002","caption":"hola"}`,
			account.Change{Kind: account.EditCaption, Of: account.Reference{ID: "3EB0"}}, "hola"},
		{"DELETE", "/messages/3EB0?chat=5491100000002&sender=5491100000003", "",
			account.Change{Kind: account.Revoke, Of: account.Reference{ID: "3EB0", Sender: "5491100000003"}}, ""},
	} {
		for _, at := range []string{second.public, first.public} {
			got := fetch(t, row.method, "http://"+at+row.path, row.body, cliente, "Idempotency-Key: k")
			sent := second.fixture.session.(*fakeSession).messages()
			if got.code != http.StatusOK || !strings.HasPrefix(got.body, `{"ok":true,"message_id":"3EB0ID","timestamp":"`) {
				t.Fatalf("%s %s: %d %s", row.method, row.path, got.code, got.body)
			}
			if m := sent[len(sent)-1]; !reflect.DeepEqual(m.Change, &row.want) || m.Text != row.text || m.To != "5491100000002" || m.Key != "k" {
				t.Errorf("%s %s: %+v, %+v", row.method, row.path, m, m.Change)
			}
		}
	}
}

// A request that would have no effect, or an unintended one, is rejected with an explanation.
func TestInvalidMessageChangesAreRejected(t *testing.T) {
	t.Parallel()
	r, long := startOwner(t, nil), strings.Repeat("a", api.MaxText+1)
	for request, want := range map[string]string{
		`POST /messages/3EB0/reaction {"chat":"5491100000002"}`:                `emoji is required`,
		`POST /messages/3EB0/reaction {"emoji":"👍"}`:                           `chat is required`,
		`POST /messages/3EB0/reaction [1]`:                                     `Body is not a JSON object`,
		`PUT /messages/3EB0 {"chat":"5491100000002"}`:                          `message is required`,
		`PUT /messages/3EB0 {"chat":"5491100000002","text":"a"}`:               `There is no field text here: want chat, message`,
		`PUT /messages/3EB0 {"chat":"5491100000002","caption":"` + long + `"}`: `TEXT_TOO_LONG`,
		`DELETE /messages/3EB0 `:                                               `chat is required`,
		`POST /chats/5491100000002/read {"message_ids":[]}`:                    `message_ids must not be empty`,
		`POST /chats/5491100000002/read {"message_ids":null}`:                  `message_ids must not be empty`,
		`POST /chats/5491100000002/read {"sender":"5491100000002"}`:            `sender requires message_ids`,
		`POST /chats/5491100000002/typing {"state":"singing"}`:                 `state must be typing, recording or paused`,
		`POST /chats/5491100000002/read {"message_ids":["a b"]}`:               `message_ids must be a list of message IDs`,
		`POST /send {"to":"5491100000002","message":"a","type":"template"}`:    `NOT_DELIVERED_BY_WHATSAPP`,
	} {
		part := strings.SplitN(request, " ", 3)
		if got := fetch(t, part[0], "http://"+r.public+part[1], part[2], cliente); got.code != http.StatusBadRequest ||
			!strings.Contains(got.body, want) {
			t.Errorf("%s: %d %s", request, got.code, got.body)
		}
	}
	if sent := r.fixture.session.(*fakeSession).messages(); len(sent) != 0 {
		t.Errorf("sent %+v", sent)
	}
}

// lastSent makes a request that must succeed, and returns the message that reached the session.
func lastSent(t *testing.T, method, path, body string) account.Message {
	t.Helper()
	r := startOwner(t, nil)
	if got := fetch(t, method, "http://"+r.public+path, body, cliente); got.code != http.StatusOK {
		t.Fatalf("%s: %d %s", body, got.code, got.body)
	}
	sent := r.fixture.session.(*fakeSession).messages()
	return sent[len(sent)-1]
}

// An edit without mentions differs from one with an empty list: the first keeps the message's mentions, and the second removes them.
func TestAnEditAcceptsMentions(t *testing.T) {
	t.Parallel()
	for field, want := range map[string][]string{
		``: nil, `,"mentions":null`: nil, `,"mentions":[]`: {}, `,"mentions":[5491100000003,"all"]`: {"5491100000003", "all"},
	} {
		m := lastSent(t, "PUT", "/messages/3EB0", `{"chat":"5491100000002","message":"hola"`+field+`}`)
		if !reflect.DeepEqual(m.Mentions, want) {
			t.Errorf("%s: %#v", field, m.Mentions)
		}
	}
}

func TestAnEditAcceptsMarkdown(t *testing.T) {
	t.Parallel()
	for fields, want := range map[string]string{
		`"message":"**a**"`:                 "**a**",
		`"message":"**a**","markdown":true`: "*a*",
		`"caption":"**a**","markdown":true`: "*a*",
	} {
		m := lastSent(t, "PUT", "/messages/3EB0", `{"chat":"5491100000002",`+fields+`}`)
		if m.Text != want {
			t.Errorf("%s: got %q, want %q", fields, m.Text, want)
		}
	}
}

// A vCard file may begin with a byte order mark or a blank line, and the session learns whether the caller has named the card.
func TestExportedCardsAreAccepted(t *testing.T) {
	t.Parallel()
	m := lastSent(t, "POST", "/send", `{"to":"5491100000002","type":"contact","contacts":[
		{"vcard":"\ufeff\r\nBEGIN:VCARD\r\nFN:Ana\r\nEND:VCARD"}, {"name":"Ana","vcard":"BEGIN:VCARD\nFN:Ana\nEND:VCARD"}]}`)
	if len(m.Contacts) != 2 || !m.Contacts[0].NameFromCard || m.Contacts[1].NameFromCard {
		t.Errorf("%+v", m.Contacts)
	}
}

// A retry is recognized by its hash, which release 1.0 took from a text with damaged blanks.
func TestMarkdownWithBlanksKeepsItsHash(t *testing.T) {
	t.Parallel()
	const file = `{"type":"image","file":{"url":"https://x.example/a.jpg"},"caption":"TEXT"}`
	for _, c := range []struct{ method, path, fields string }{
		{"POST", "/send", `"to":"5491100000002","message":"TEXT"`},
		{"POST", "/send", `"to":"5491100000002","message":"TEXT","choices":{"kind":"list","options":[{"id":"a","title":"A"}]}`},
		{"POST", "/send", `"to":"5491100000002","type":"album","items":[` + file + `,` + file + `]`},
		{"PUT", "/messages/3EB0", `"chat":"5491100000002","message":"TEXT"`},
	} {
		old := lastSent(t, c.method, c.path, `{`+strings.ReplaceAll(c.fields, "TEXT", "*/*/____")+`}`)
		m := lastSent(t, c.method, c.path, `{"markdown":true,`+strings.ReplaceAll(c.fields, "TEXT", "__/__/____")+`}`)

		text := m.Text
		if m.Album != nil {
			text = m.Album[1].Caption
		}
		if m.BodyHash != old.BodyHash || !strings.HasPrefix(text, "__/__/____") {
			t.Errorf("%s: got %q with the hash %x, want %x", c.fields, text, m.BodyHash, old.BodyHash)
		}
	}
}
