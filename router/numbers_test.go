package router

import (
	"context"
	"net/http"
	"reflect"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// lastSent makes a request that must succeed, and returns the message that reached the session.
func lastSent(t *testing.T, method, path, body string) account.Message {
	t.Helper()
	r := owner(t, nil)
	if got := ask(t, method, "http://"+r.public+path, body, cliente); got.code != http.StatusOK {
		t.Fatalf("%s: %d %s", body, got.code, got.body)
	}
	sent := r.world.session.(*fakeSession).messages()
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

// A vCard file may begin with a byte order mark or a blank line, and the session learns whether the caller has named the card.
func TestExportedCardsAreAccepted(t *testing.T) {
	t.Parallel()
	m := lastSent(t, "POST", "/send", `{"to":"5491100000002","type":"contact","contacts":[
		{"vcard":"\ufeff\r\nBEGIN:VCARD\r\nFN:Ana\r\nEND:VCARD"}, {"name":"Ana","vcard":"BEGIN:VCARD\nFN:Ana\nEND:VCARD"}]}`)
	if len(m.Contacts) != 2 || !m.Contacts[0].NameFromCard || m.Contacts[1].NameFromCard {
		t.Errorf("%+v", m.Contacts)
	}
}

// filesOfOneSender are fakeFiles that only one person has sent.
type filesOfOneSender struct {
	*fakeFiles
	sender string
}

func (f filesOfOneSender) File(ctx context.Context, c ownership.Cliente, of account.FileOf) (*account.Received, error) {
	if of.Sender != f.sender {
		return nil, account.ErrNoFile
	}
	return f.fakeFiles.File(ctx, c, of)
}

func TestMediaIsFoundByEitherFormOfItsSender(t *testing.T) {
	t.Parallel()
	r := start(t, newWorld(), func(c *Config) {
		files := filesOfOneSender{new(fakeFiles), "541100000002@s.whatsapp.net"}
		files.serve(c)
		c.Files, c.Person = files, func(text string) (string, error) { return text + "@s.whatsapp.net", nil }
	})
	for sender, want := range map[string]int{"541100000002": 200, "5491100000002": 200, "5491100000003": 404} {
		if got := ask(t, "GET", "http://"+r.public+"/messages/A/media?sender="+sender, "", cliente); got.code != want {
			t.Errorf("%s: %d %s", sender, got.code, got.body)
		}
	}
}
