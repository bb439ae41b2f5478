package router

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"session-manager/node/account"
	"session-manager/node/events/search"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// The limited key covers ownPhone, which the account also knows as knownLID, and ownGroup. All other chats contain otherMark.
const (
	ownPhone, ownGroup     = "5491100000002", "10@g.us"
	otherMark              = "66666666"
	otherPhone, otherGroup = "54911" + otherMark, "2" + otherMark + "@g.us"
)

// chatFixture is a node that receives requests for account 51, and forwards them to the account's owner.
type chatFixture struct {
	*testNode
	t                  *testing.T
	session            *fakeSession
	limited, unlimited string // headers with API keys

	mu       sync.Mutex // guards commands
	commands []string   // that the session has run, as JSON
}

func newChatFixture(t *testing.T) *chatFixture {
	t.Helper()
	file := filepath.Join(t.TempDir(), "keys")
	newKey := func(name string, chats ...string) string {
		key, err := keys.CreateWith(file, keys.Grant{Name: name, All: true, Scopes: keys.Read | keys.Send, Chats: chats})
		if err != nil {
			t.Fatal(err)
		}
		return "X-API-Key: " + key
	}
	f := &chatFixture{t: t, session: newFakeSession(account.Snapshot{State: account.Ready}), unlimited: newKey("unlimited")}
	f.limited = newKey("limited", knownPhone, ownGroup, "30@g.us", "5491100000001@s.whatsapp.net", "9@lid")
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	w := ownedBy(f.startOwner().peer)
	w.events = f.fixture.events
	w.outbox.items = []account.OutboxItem{
		{ID: "out_own", State: account.OutboxQueued, To: knownLID}, {ID: "out_other", State: account.OutboxQueued, To: otherPhone},
	}
	f.testNode = start(t, w, func(c *Config) {
		c.Keys, c.Chat, c.Files = set, parseChat, chatFiles{events: w.events}
		c.Stores = func() Stores {
			s := w.stores()
			s.Search = chatFiles{events: w.events}
			return s
		}
	})
	return f
}

// startOwner starts the owner, with a log in which two chats have a message with the ID SAME.
func (f *chatFixture) startOwner() *testNode {
	w := newFixture()
	w.session, w.locations[51] = &funcSession{f.session, f.do}, account.OwnerLocation{Owner: "n1", Mine: true}
	w.events.sent = map[string]account.Ack{"OWN": account.AckRead, "OTHER": account.AckPlayed, "SAME": account.AckPlayed}
	for i, m := range [][2]string{
		{"SAME", knownLID}, {"SAME", otherGroup}, {"OTHER", otherPhone + "@s.whatsapp.net"}, {"GROUP", ownGroup}, {"OWN", knownLID},
	} {
		w.events.rows = append(w.events.rows, account.Event{Sequence: int64(i) + 1, Name: account.EventMessage, Epoch: "1.7",
			Payload: fmt.Appendf(nil, `{"id":%q,"chat":%q,"from_me":true,"type":"order"}`, m[0], m[1])})
	}
	w.events.own(f.t)
	f.testNode = start(f.t, w, func(c *Config) { c.Files = chatFiles{events: w.events} })
	return f.testNode
}

// do records a command and pretends to run it. It lists groups in pages of two.
func (f *chatFixture) do(command account.Command) error {
	switch c := command.(type) {
	case *account.CodeFetched:
		return nil
	case *account.CheckNumbers:
		c.Contacts = []account.Contact{{}}
	case *account.ListGroups:
		for _, id := range []string{ownGroup, otherGroup, "29" + otherMark + "@g.us", "30@g.us", "4" + otherMark + "@g.us"} {
			if id > c.After && len(c.Groups) == 2 {
				c.Next = c.Groups[1].ID
			} else if id > c.After {
				c.Groups = append(c.Groups, account.Group{ID: id})
			}
		}
		return nil
	}
	text, err := json.Marshal(command)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.commands = append(f.commands, string(text))
	return err
}

// request makes a request such as `POST /send {"to":"1"}`. The response to GET /events has the events up to the end of the log.
func (f *chatFixture) request(key, request string) response {
	f.t.Helper()
	method, rest, _ := strings.Cut(request, " ")
	path, body, _ := strings.Cut(rest, " ")
	if path != "/events" {
		return fetch(f.t, method, "http://"+f.public+path, body, cliente, key)
	}
	stream, got := listen(f.t, f.public, cliente, key, "Last-Event-ID: 0-1.7"), response{code: 200}
	defer stream.close()
	for block := "start"; block != "" && !strings.Contains(block, `"OWN"`); got.body += block {
		block = stream.next()
	}
	return got
}

// trace makes a request, and returns its status and all that it has revealed or done. It omits an error, which may repeat the request.
func (f *chatFixture) trace(key, request string) (status int, trace string) {
	f.t.Helper()
	outbox := &f.fixture.outbox
	var before []account.OutboxItem
	outbox.with(func() { before = slices.Clone(outbox.items) })
	got := f.request(key, request)
	if got.code < 300 {
		trace = got.body
	}
	outbox.with(func() {
		for _, item := range outbox.items {
			if !slices.Contains(before, item) {
				trace += item.To
			}
		}
		for _, r := range outbox.requests {
			message, _ := json.Marshal(r.Message) // it was decoded from JSON
			trace += string(message)
		}
		outbox.items, outbox.requests = before, nil
	})
	f.mu.Lock()
	defer f.mu.Unlock()
	trace, f.commands = trace+strings.Join(f.commands, ""), nil
	return got.code, trace
}

// chatFiles finds the messages of a log and their files. A file contains the JID of its chat.
type chatFiles struct {
	*fakeFiles
	events *fakeEvents
}

func (f chatFiles) File(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error) {
	found, _ := f.events.MessagesWithID(ctx, c, of.MessageID) // the fake doesn't fail
	for _, m := range found {
		if of.Chat == "" || of.Chat == m.Chat {
			return &account.ReceivedFile{ReaderAt: strings.NewReader(m.Chat), Size: int64(len(m.Chat)), SHA256: "ab"}, nil
		}
	}
	return nil, account.ErrNoFile
}

func (f chatFiles) Search(_ context.Context, _ ownership.Cliente, q search.Query) (page search.Page, err error) {
	for _, m := range f.events.indexed(func(string, account.IndexedMessage) bool { return true }) {
		if q.Chats == nil || slices.Contains(q.Chats, m.Chat) {
			page.Messages = append(page.Messages, fmt.Appendf(nil, "%q", m.Chat))
		}
	}
	return page, nil
}
