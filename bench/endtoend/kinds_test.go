package endtoend_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// envelope is an event as webhooks and streams carry it.
type envelope struct {
	ID       string            `json:"id"`
	Event    string            `json:"event"`
	Cliente  ownership.Cliente `json:"cliente_id"`
	Sequence *int64            `json:"sequence"`
	Payload  map[string]any    `json:"payload"`
}

// has reports whether the payload has fields, as fmt prints them.
func (e *envelope) has(fields map[string]string) bool {
	for name, want := range fields {
		if got, there := e.Payload[name]; !there || fmt.Sprint(got) != want {
			return false
		}
	}
	return true
}

// gathered are the events that a webhook was given.
type gathered struct {
	mu     sync.Mutex // guards what follows
	events []envelope
}

func (g *gathered) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var e envelope
	if err := json.NewDecoder(r.Body).Decode(&e); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if !slices.ContainsFunc(g.events, func(one envelope) bool { return one.ID == e.ID }) { // a call whose answer was late comes again
		g.events = append(g.events, e)
	}
}

// of returns the events of a cliente; 0: of all.
func (g *gathered) of(c ownership.Cliente) []envelope {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(g.events), func(e envelope) bool { return c != 0 && e.Cliente != c })
}

// logged returns the IDs of the first events in a cliente's log, as a node streams it.
func (w *world) logged(at *cluster.Node, c ownership.Cliente, events int) (ids []string) {
	w.t.Helper()
	w.log(at, c, func(e *envelope) bool {
		ids = append(ids, e.ID)
		return len(ids) < events
	})
	return ids
}

// log streams a cliente's events from the first one, until do returns false.
func (w *world) log(at *cluster.Node, c ownership.Cliente, do func(e *envelope) bool) {
	w.t.Helper()
	request, err := http.NewRequestWithContext(waitCtx(w.t), http.MethodGet, at.URL()+"/events", nil)
	w.must(err)
	request.Header.Set("X-Cliente-Id", c.String())
	request.Header.Set("Last-Event-ID", "0")
	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	w.must(err)
	defer answer.Body.Close()
	for in := bufio.NewScanner(answer.Body); in.Scan(); {
		if data, ok := strings.CutPrefix(in.Text(), "data: "); ok {
			var e envelope
			if w.must(json.Unmarshal([]byte(data), &e)); !do(&e) {
				return
			}
		}
	}
	w.t.Fatalf("the events of cliente %s end too early", c)
}

// stanza has WhatsApp's server send something to a cliente as it is.
func (w *world) stanza(ctx context.Context, c ownership.Cliente, tag string, attributes map[string]any, content string) error {
	_, err := w.Emulator.SendStanza(ctx, server.RawStanza{Number: cluster.NumberOf(c), Node: stanza.Raw{
		Tag: tag, Attrs: attributes, Content: json.RawMessage(content),
	}})
	return err
}

// Whatever happens to an account comes to a webhook as an event of its kind, and is in the log that any node streams.
func TestEachKindOfEvent(t *testing.T) {
	t.Parallel()
	// With all prekeys phones share their accounts' names, without which none can be online.
	w := beginWith(t, 0, cluster.Options{Nodes: 3, Store: cluster.Postgres, NodeArgs: []string{cluster.AllowPrivate}}, "")
	told := &gathered{}
	endpoint := httptest.NewServer(told)
	defer endpoint.Close()
	_, err := w.Client().AddWebhook(waitCtx(t), 0, cluster.Webhook{URL: endpoint.URL,
		Events: []string{"*", "session.qr", "session.passkey", "chat.presence"}})
	w.must(err)

	const c, eva = ownership.Cliente(51), "5491122230000"
	own, ctx, e := cluster.NumberOf(c), testCtx(t), w.Emulator
	anaLID, evaLID := server.LIDOf(w.ana)+"@lid", server.LIDOf(eva)+"@lid"
	chat, group := w.ana+"@s.whatsapp.net", ""
	now := func() string { return fmt.Sprint(time.Now().Unix()) }
	write := func(how func(context.Context, string, phone.Writing) (string, error), what phone.Writing) func() error {
		return func() error { what.To = own; _, err := how(ctx, w.ana, what); return err }
	}
	change := func(c server.GroupChange) func() error {
		return func() error { _, err := e.ChangeGroup(ctx, group, c); return err }
	}
	_, err = e.AddPhone(ctx, eva, "Eva")
	w.must(err)
	about := "map[id:TEXT01 sender:" + chat + " text:<nil>]"
	subject, yes, sent := "old friends", true, cluster.Sent{}

	// What passes is not repeated for a node that hears of the webhook later, so that somebody else pairs until all have.
	somebody := c
	w.must(testkit.Await(ctx, "session.qr", func(ctx context.Context) (bool, string, error) {
		somebody++
		_, err := w.Client().QRCode(ctx, somebody)
		return slices.ContainsFunc(told.of(0), func(e envelope) bool { return e.Event == "session.qr" && e.Payload["qr"] != nil }),
			fmt.Sprint(err), nil
	}))
	for _, kind := range []struct {
		event string
		has   map[string]string
		do    func() error // nil: what was done before does this too
	}{
		{"session.status", map[string]string{"state": "QR_REQUIRED", "previous": "<nil>"},
			func() error { _, err := w.Pair(ctx, c, own); return err }},
		{"session.status", map[string]string{"state": "READY", "previous": "QR_REQUIRED", "reason": "<nil>"}, nil},
		{"message", map[string]string{"id": "TEXT01", "chat": chat, "from": chat, "phone": w.ana, "lid": anaLID, "name": "Ana", "is_group": "false",
			"type": "text", "text": "hola", "caption": "<nil>", "reply_to": "<nil>", "mentions": "[]", "media": "<nil>", "offline": "false"},
			write(e.Write, phone.Writing{ID: "TEXT01", Text: "hola"})},
		{"message.reaction", map[string]string{"phone": w.ana, "emoji": "👍", "refers_to": about},
			write(e.React, phone.Writing{ID: "TEXT01", Emoji: "👍"})},
		{"message.edited", map[string]string{"text": "adiós", "refers_to": about}, write(e.Edit, phone.Writing{ID: "TEXT01", Text: "adiós"})},
		{"message.edited", map[string]string{"text": "sealed", "refers_to": about},
			write(e.Edit, phone.Writing{ID: "TEXT01", Text: "sealed", Encrypted: true})},
		{"message.revoked", map[string]string{"phone": w.ana, "refers_to": about}, write(e.Revoke, phone.Writing{ID: "TEXT01"})},
		{"message", map[string]string{"type": "poll", "poll": "map[name:? options:[a b] selectable:1]"},
			write(e.Write, phone.Writing{ID: "POLL01", Type: "poll", Poll: &phone.Poll{Name: "?", Options: []string{"a", "b"}, Selectable: 1}})},
		{"poll.vote", map[string]string{"votes": "[ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb]"}, // SHA-256 of a
			write(e.Vote, phone.Writing{ID: "POLL01", Options: []string{"a"}})},
		{"message.undecryptable", map[string]string{"id": "NOISE1", "phone": w.ana, "lid": anaLID, "text": "<nil>"}, func() error {
			return w.stanza(ctx, c, "message", map[string]any{"from": "jid:" + anaLID, "id": "NOISE1", "type": "text", "t": now()},
				`[{"tag":"enc","attrs":{"v":"2","type":"msg"},"content":"this was never encrypted by anybody"}]`)
		}},
		{"message.sent", map[string]string{"source": "phone", "chat": chat, "phone": w.ana, "lid": anaLID, "text": "by hand"},
			func() error { _, err := e.SendMessage(ctx, own, w.ana, "by hand"); return err }},
		{"message.sent", map[string]string{"source": "api", "chat": chat, "phone": w.ana, "lid": anaLID, "text": "51: by a caller"},
			func() error { sent = w.send(w.Client(), c, "by a caller"); return nil }},
		{"message.ack", map[string]string{"chat": chat, "phone": w.ana, "lid": anaLID, "ack": "2", "ack_name": "DEVICE"}, nil},
		{"message.ack", map[string]string{"ack": "3", "ack_name": "READ"},
			func() error { return e.Read(ctx, w.ana, phone.Reading{IDs: []string{sent.MessageID}}) }},
		{"call.received", map[string]string{"chat": chat, "phone": w.ana, "lid": anaLID, "video": "true", "offline": "false"},
			func() error { _, err := e.Call(ctx, w.ana, phone.Calling{To: own, Video: true}); return err }},
		{"call.ended", map[string]string{"chat": chat, "phone": w.ana, "lid": anaLID, "video": "true", "missed": "true", "reason": "missed"},
			func() error {
				calls, err := e.Calls(ctx, w.ana)
				if err == nil {
					_, err = e.HangUp(ctx, w.ana, phone.Calling{ID: calls[0].ID})
				}
				return err
			}},
		{"group.joined", map[string]string{"subject": "friends", "reason": "new"},
			func() (err error) { group, err = e.AddGroup(ctx, "friends", []string{w.ana, own}); return err }},
		{"group.update", map[string]string{"subject": subject}, change(server.GroupChange{Subject: &subject, Approval: &yes})},
		{"group.participants", map[string]string{"action": "promote", "by": "map[lid:" + anaLID + " phone:" + w.ana + "]"},
			change(server.GroupChange{Promote: []string{own}})},
		{"group.join_request", map[string]string{"action": "created", "participants": "[map[lid:" + evaLID + " phone:" + eva + "]]"},
			change(server.GroupChange{Join: []string{eva}})},
		{"group.left", map[string]string{"reason": "removed"}, change(server.GroupChange{Remove: []string{own}})},
		{"chat.presence", map[string]string{"chat": chat, "phone": w.ana, "lid": anaLID, "state": "online"}, func() error {
			w.ask(w.Nodes()[0], "POST", "/presence", c, map[string]string{"state": "online"}, 204, nil)
			w.ask(w.Nodes()[1], "PUT", "/chats/"+w.ana+"/presence", c, nil, 204, nil)
			return e.SetOnline(ctx, w.ana, true)
		}},
		{"chat.presence", map[string]string{"chat": chat, "phone": w.ana, "lid": anaLID, "state": "typing"},
			func() error { return e.Type(ctx, w.ana, phone.Typing{To: own, State: "typing"}) }},
		{"session.passkey", map[string]string{"stage": "challenge", "code": "<nil>"}, func() error {
			return w.stanza(ctx, c, "notification", map[string]any{"from": "jid:s.whatsapp.net", "id": "PASS01", "type": "passkey_prologue_request",
				"t": now()}, `[{"tag":"passkey_request_options","content":"{\"challenge\":\"AAAA\",\"rpId\":\"web.whatsapp.com\"}"}]`)
		}},
		{"session.restriction", map[string]string{"kind": "locked", "active": "true", "code": "403", "until": "<nil>"}, func() error {
			err := e.SetFault(ctx, fault.Fault{Kind: fault.Fail, Number: own, Code: 403})
			if err != nil {
				return err
			}
			return e.SetFault(ctx, fault.Fault{Kind: fault.Drop, Number: own})
		}},
		{"session.status", map[string]string{"state": "DISCONNECTED_BANNED", "previous": "READY", "reason": "BANNED"}, nil},
	} {
		if kind.do != nil {
			w.must(kind.do())
		}
		w.must(testkit.Await(waitCtx(t), fmt.Sprint(kind.event, " with ", kind.has), func(context.Context) (bool, string, error) {
			events := told.of(c)
			return slices.ContainsFunc(events, func(e envelope) bool { return e.Event == kind.event && e.has(kind.has) }),
				fmt.Sprint(events[max(0, len(events)-3):]), nil
		}))
	}
	var stored []string
	for _, e := range told.of(c) {
		passes := slices.Contains([]string{"session.qr", "session.passkey", "chat.presence"}, e.Event)
		if passes != (e.Sequence == nil) {
			t.Errorf("%s %s has the number %v", e.Event, e.ID, e.Sequence)
		}
		if !passes {
			stored = append(stored, e.ID)
		}
	}
	for _, n := range w.Nodes() {
		if got := w.logged(n, c, len(stored)); !slices.Equal(got, stored) {
			t.Errorf("%s streams %q, and the webhook got %q", n.Name(), got, stored)
		}
	}
}
