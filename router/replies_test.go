package router

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/router/keys"
)

// openKeys returns a set of new API keys, and the header of each by its name.
func openKeys(t *testing.T, grants ...keys.Grant) (*keys.File, map[string]string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "keys")
	headers := make(map[string]string)
	for _, g := range grants {
		key, err := keys.CreateWith(path, g)
		if err != nil {
			t.Fatal(err)
		}
		headers[g.Name] = "X-API-Key: " + key
	}

	set, err := keys.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	return set, headers
}

func TestReplyCarriesTheGroupsThatItsKeyMayRead(t *testing.T) {
	t.Parallel()
	var groups []string
	for i := range keys.MaxChats - 1 {
		groups = append(groups, fmt.Sprintf("5491100000001-1600000%03d@g.us", i))
	}
	set, headers := openKeys(t,
		keys.Grant{Name: "reader", All: true, Scopes: keys.Read | keys.Send},
		keys.Grant{Name: "sender", All: true, Scopes: keys.Send},
		keys.Grant{Name: "limited", All: true, Scopes: keys.Read | keys.Send, Chats: append(slices.Clone(groups), knownPhone)})
	configure := func(c *Config) {
		c.Keys = set
		c.Chat = parseChat
	}
	owner := startOwner(t, configure)
	session := newFakeSession(account.Snapshot{State: account.Ready})
	owner.fixture.session = session

	const reply = `{"to":"` + ownPhone + `","message":"a","reply_to":"3EB0A"}`
	for _, node := range []*testNode{owner, start(t, ownedBy(owner.peer), configure)} {
		for name, want := range map[string][]string{"reader": {account.AllGroups}, "sender": nil, "limited": groups} {
			requests := map[string]string{
				"/send":                   reply + strings.Repeat(" ", 200_000), // too long for a frame
				"/send?readable_groups=*": reply,
			}
			for path, body := range requests {
				expect(t, name+path, fetch(t, "POST", "http://"+node.public+path, body, cliente, headers[name]), 200)
				sent := session.messages()
				if got := sent[len(sent)-1].ReplyTo.ReadableGroups; !slices.Equal(got, want) {
					t.Errorf("%s, %s: got %d groups, want %d", name, path, len(got), len(want))
				}
			}

			expect(t, name, fetch(t, "POST", "http://"+node.public+"/outbox", reply, cliente, headers[name]), 202)
			items := node.fixture.outbox.accepted()
			if got := items[len(items)-1].Message.ReplyTo.ReadableGroups; !slices.Equal(got, want) {
				t.Errorf("%s, /outbox: got %d groups, want %d", name, len(got), len(want))
			}
		}
	}
}

func TestOutboxStoresTheAuthorOfAQuotedMessage(t *testing.T) {
	t.Parallel()
	accept := func(log ...account.Event) account.Message {
		url, w := startOutbox(t, nil)
		w.events.rows = log
		expect(t, "accept", fetch(t, "POST", url, `{"to":"5@g.us","message":"a","reply_to":"Q"}`, cliente), 202)
		return w.outbox.accepted()[0].Message
	}
	inChat := func(chat string) account.Event {
		return account.Event{Sequence: 1, Name: account.EventMessage, Payload: fmt.Appendf(nil, `{"id":"Q","chat":%q,"from":"7@lid"}`, chat)}
	}

	found := accept(inChat("5@g.us"))
	elsewhere := accept(inChat("6@g.us"))

	if found.ReplyTo.Sender != "7@lid" || elsewhere.ReplyTo.Sender != "" {
		t.Errorf("the author is %q, and %q for a message of another chat", found.ReplyTo.Sender, elsewhere.ReplyTo.Sender)
	}
	if found.BodyHash != elsewhere.BodyHash {
		t.Error("the author has changed the request's hash")
	}
}
