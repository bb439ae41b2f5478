package router

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/lib/phonenumber"
)

// recordingSession accepts all commands, and keeps them.
type recordingSession struct {
	*fakeSession
	log []account.Command // guarded by mu
}

func (s *recordingSession) Do(ctx context.Context, c account.Command) error {
	_ = s.fakeSession.Do(ctx, c) // fills in the results of the commands that it knows
	if _, isLookup := c.(*account.FindSend); !isLookup {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.log = append(s.log, c)
	}
	return nil
}

// effectsNode is a node that owns account 51, and shows what a request does.
type effectsNode struct {
	*testNode
	t       *testing.T
	session *recordingSession
}

func startEffects(t *testing.T) *effectsNode {
	s := &recordingSession{fakeSession: newFakeSession(account.Snapshot{State: account.Ready})}
	s.contacts = make([]account.Contact, 1)
	w := newFixture()
	w.session = s
	w.move(51, account.OwnerLocation{Mine: true})

	chat := func(text string) (address.Chat, error) {
		number, _ := phonenumber.Parse(text)
		return parseChat(cmp.Or(number, text))
	}
	return &effectsNode{t: t, session: s, testNode: start(t, w, func(cfg *Config) {
		cfg.Chat = chat
		cfg.Person = func(text string) (string, error) {
			jids, err := chat(text)
			return strings.Join(jids, " "), err
		}
	})}
}

// do makes a request such as "GET /chats" for the account.
func (n *effectsNode) do(request, body string, headers ...string) response {
	n.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	return fetch(n.t, method, "http://"+n.public+path, body, append(headers, "X-Cliente-Id: 51")...)
}

// want checks the status of a response, and that its body contains a text.
func (n *effectsNode) want(status int, text, request, body string, headers ...string) response {
	n.t.Helper()
	got := n.do(request, body, headers...)
	if got.code != status || !strings.Contains(got.body, text) {
		n.t.Errorf("%s %.200q: got %d %s, want %d with %q", request, body, got.code, got.body, status, text)
	}
	return got
}

// takeEffects describes what has reached the session and the stores, and then resets them. It returns "" if nothing has.
func (n *effectsNode) takeEffects() string {
	w := n.fixture
	for _, mu := range []*sync.Mutex{&n.session.mu, &w.outbox.mu, &w.fakeStore.mu, &w.fakeWebhooks.mu} {
		mu.Lock()
		defer mu.Unlock()
	}

	var effects strings.Builder
	for _, part := range []any{&n.session.log, &w.outbox.requests, &w.settings, &w.keys, &w.all, &w.from} {
		v := reflect.ValueOf(part).Elem()
		describeValue(&effects, "", v)
		v.SetZero()
	}
	w.outbox.items = nil
	return effects.String()
}

// describeValue lists the parts of v that are set, except those that differ between any two requests. It writes phone numbers as the
// session will read them.
func describeValue(to io.Writer, name string, v reflect.Value) {
	if v.IsZero() || !v.CanInterface() || slices.Contains([]string{"Key", "BodyHash", "Grants"}, name) {
		return
	}
	if at, ok := v.Interface().(time.Time); ok {
		if time.Since(at).Abs() > time.Hour {
			fmt.Fprintf(to, "%s=%d ", name, at.Unix())
		}
		return
	}

	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		fmt.Fprintf(to, "%s(%s) ", name, v.Elem().Type())
		describeValue(to, name, v.Elem())
	case reflect.Struct:
		for field, value := range v.Fields() {
			describeValue(to, field.Name, value)
		}
	case reflect.Slice:
		for _, item := range v.Seq2() {
			describeValue(to, name, item)
		}
	case reflect.Map:
		encoded, _ := json.Marshal(v.Interface()) // sorts the keys
		fmt.Fprintf(to, "%s=%s ", name, encoded)
	default:
		number, _ := phonenumber.Parse(fmt.Sprint(v))
		fmt.Fprintf(to, "%s=%s ", name, cmp.Or(number, fmt.Sprint(v)))
	}
}
