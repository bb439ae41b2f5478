package endtoend_test

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/fakechatwoot"
	"session-manager/node/ownership"
)

// deskMessage is a message in Chatwoot.
type deskMessage = fakechatwoot.Message

// bridgeFixture is an account that is bridged to inbox 1 of a fake Chatwoot.
type bridgeFixture struct {
	*outboxFixture
	desk    *fakechatwoot.Server
	webhook string // the bridge's path

	ignoresUnreadable bool // wantDesk skips the notices of unreadable messages, which a quick copy may prevent
}

// bridgeFlags starts a load balancer, and returns the flags with which nodes use it as their public URL. Call attach once they run.
func bridgeFlags(t *testing.T) (flags []string, attach func(*fixture)) {
	var target atomic.Pointer[fixture]
	var turn atomic.Int64
	balancer := httptest.NewServer(proxyTo(func() string {
		nodes := target.Load().Nodes()
		return nodes[int(turn.Add(1))%len(nodes)].URL()
	}))
	t.Cleanup(balancer.Close)
	return []string{"--public-url", balancer.URL, "--webhook-allow-private", cluster.FilesPrivate}, target.Store
}

// startForBridge starts a cluster with one account, which may call the test's servers.
func startForBridge(t *testing.T, o cluster.Options) *outboxFixture {
	t.Helper()
	flags, attach := bridgeFlags(t)
	o.NodeArgs = append(o.NodeArgs, flags...)
	f := startCluster(t, 1, o)
	attach(f)
	return f.withOutbox()
}

func oneNode(store string) cluster.Options {
	return cluster.Options{Nodes: 1, Embedded: true, Store: store}
}

func startDesk(t *testing.T, signs bool) *fakechatwoot.Server {
	desk := fakechatwoot.Start(signs)
	t.Cleanup(desk.Close)
	return desk
}

// bridgeTo returns the body that creates a bridge.
func bridgeTo(desk *fakechatwoot.Server, fields ...object) object {
	settings := object{"account_id": 1, "token": fakechatwoot.Token}
	for _, more := range fields {
		maps.Copy(settings, more)
	}
	return object{"format": "chatwoot", "url": desk.URL, "chatwoot": settings}
}

// withBridge bridges the account to a new Chatwoot.
func (f *outboxFixture) withBridge(signs bool, fields ...object) *bridgeFixture {
	f.t.Helper()
	b := &bridgeFixture{outboxFixture: f, desk: startDesk(f.t, signs)}
	var created cluster.Webhook
	f.call("POST", "/webhooks", bridgeTo(b.desk, fields...), http.StatusCreated, &created)
	b.webhook = "/webhooks/" + created.ID
	return b
}

// authorAndTime matches the line before each of the earlier messages in a note.
var authorAndTime = regexp.MustCompile(`\*\*(.+)\*\*, \d+ \w+ 2\d+ [\d:]+ UTC:\n`)

// earlierNote returns the summary of a note with earlier messages, which are given as "author: text".
func earlierNote(messages ...string) string {
	return "note: Earlier in this chat:\n\n" + strings.Join(messages, "\n\n")
}

// summarizeDesk returns a message as "type: content", with the names of its files. The type of a private message is note.
func summarizeDesk(m deskMessage) string {
	words := []string{m.Type + ":", m.Content}
	if m.Private {
		words = []string{"note:", authorAndTime.ReplaceAllString(m.Content, "$1: ")}
	}
	for _, file := range m.Files {
		words = append(words, "<"+file.Name+">")
	}
	return strings.Join(slices.DeleteFunc(words, func(word string) bool { return word == "" }), " ")
}

// wantDesk waits until a contact has as many messages as want has, and compares them. address is a number with a plus sign, or a JID.
func (b *bridgeFixture) wantDesk(address string, want ...string) (messages []deskMessage) {
	b.t.Helper()
	var got []string
	b.must(testkit.Await(waitCtx(b.t), fmt.Sprintf("the messages %q in Chatwoot", want), func(context.Context) (bool, string, error) {
		messages = slices.DeleteFunc(b.desk.Messages(address), func(m deskMessage) bool {
			return b.ignoresUnreadable && strings.Contains(summarizeDesk(m), "can't be read here")
		})
		got = nil
		for _, m := range messages {
			got = append(got, summarizeDesk(m))
		}
		return len(got) >= len(want), fmt.Sprintf("%q", got), nil
	}))
	if !slices.Equal(got, want) {
		b.t.Fatalf("Chatwoot has %q, want %q", got, want)
	}
	return messages
}

// waitStatus waits until a message has a status, and an error that contains cause.
func (b *bridgeFixture) waitStatus(id int, status, cause string) {
	b.t.Helper()
	b.must(testkit.Await(waitCtx(b.t), "the status "+status+" "+cause, func(context.Context) (bool, string, error) {
		m := b.desk.Message(id)
		return m.Status == status && strings.Contains(fmt.Sprint(m.Attributes["external_error"]), cause), fmt.Sprintf("%+v", m), nil
	}))
}

// open makes a new customer write, and returns their number and conversation.
func (b *bridgeFixture) open() (number string, conversation int) {
	b.t.Helper()
	number = b.addPhone("Customer")
	b.hear(number, "Hi")
	return number, b.wantDesk("+"+number, "incoming: Hi")[0].Conversation
}

// answer writes a message as an agent, and returns its ID. The callback must succeed.
func (b *bridgeFixture) answer(m deskMessage) int {
	b.t.Helper()
	id, ok := b.desk.Write(m)
	if !ok {
		b.t.Fatalf("the callback for %+v failed", m)
	}
	return id
}

// startWith starts a conversation as an agent, and returns its ID.
func (b *bridgeFixture) startWith(number string) int {
	return b.desk.StartConversation(1, fakechatwoot.Contact{Phone: "+" + number})
}

// setNumber edits the number of a conversation's contact.
func (b *bridgeFixture) setNumber(conversation int, number string) {
	b.desk.EditContact(conversation, func(c *fakechatwoot.Contact) { c.Phone = "+" + number })
}

func (b *bridgeFixture) hasReadReceipt(id string) bool {
	events, err := b.Emulator.Events(waitCtx(b.t), 0)
	b.must(err)
	return slices.ContainsFunc(events, func(e referee.Event) bool { return slices.Contains(e.IDs, id) })
}

// withNewAccount returns a fixture for a subtest, with another account on the same cluster.
func (f *outboxFixture) withNewAccount(t *testing.T) *outboxFixture {
	own := *f.fixture
	own.t = t
	own.accounts = []ownership.Cliente{newAccountID()}

	_, err := cluster.Pair(testCtx(t), own.Client(), own.Emulator, own.accounts[0], cluster.NumberOf(own.accounts[0]))
	own.must(err)
	return own.withOutbox()
}

// ageItems makes the agents' messages older. It needs Postgres.
func (b *bridgeFixture) ageItems(by time.Duration) {
	db := openDatabase(b.t, b.Store.URL())
	defer db.Close()

	_, err := db.Exec("UPDATE outbox_items SET created_at = created_at - $2, report_at = report_at - $2 WHERE cliente = $1",
		b.c, by.Microseconds())
	b.must(err)
}
