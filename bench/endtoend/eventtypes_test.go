package endtoend_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"slices"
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

// sendStanza makes the emulator send a raw stanza to an account.
func (f *fixture) sendStanza(ctx context.Context, c ownership.Cliente, tag string, attributes map[string]any, content string) error {
	_, err := f.Emulator.SendStanza(ctx, server.RawStanza{Number: cluster.NumberOf(c), Node: stanza.Raw{
		Tag: tag, Attrs: attributes, Content: json.RawMessage(content),
	}})
	return err
}

// Every type of event reaches a webhook, and every node streams the stored ones in the same order.
func TestEveryEventTypeIsDelivered(t *testing.T) {
	t.Parallel()
	// Only with the full number of prekeys does the phone sync the push name, which an account needs to go online.
	f := startClusterWith(t, 0, cluster.Options{Nodes: 3, Store: cluster.Postgres, NodeArgs: []string{cluster.AllowPrivate}}, "")
	sink := &eventSink{t: t}
	endpoint := httptest.NewServer(sink)
	defer endpoint.Close()
	_, err := f.Client().AddWebhook(waitCtx(t), 0, cluster.Webhook{URL: endpoint.URL,
		Events: []string{"*", "session.qr", "session.passkey", "chat.presence"}})
	f.must(err)

	const c, eva = ownership.Cliente(51), "5491122230000"
	own, ctx, e := cluster.NumberOf(c), testCtx(t), f.Emulator
	anaLID, evaLID := server.LIDOf(f.ana)+"@lid", server.LIDOf(eva)+"@lid"
	chat, group := f.ana+"@s.whatsapp.net", ""
	now := func() string { return fmt.Sprint(time.Now().Unix()) }
	write := func(send func(context.Context, string, phone.SendRequest) (string, error), content phone.SendRequest) func() error {
		return func() error { content.To = own; _, err := send(ctx, f.ana, content); return err }
	}
	change := func(c server.GroupChange) func() error {
		return func() error { _, err := e.ChangeGroup(ctx, group, c); return err }
	}
	_, err = e.AddPhone(ctx, eva, "Eva")
	f.must(err)
	about := "map[id:TEXT01 sender:" + chat + " text:<nil>]"
	subject, yes, sent := "old friends", true, cluster.Sent{}

	// A node that hasn't learned of the webhook yet drops transient events, so keep starting pairings until one
	// arrives.
	unpaired := c
	f.must(testkit.Await(ctx, "session.qr", func(ctx context.Context) (bool, string, error) {
		unpaired++
		_, err := f.Client().QRCode(ctx, unpaired)
		return slices.ContainsFunc(sink.eventsOf(0), func(e envelope) bool { return e.Event == "session.qr" && e.Payload["qr"] != nil }),
			fmt.Sprint(err), nil
	}))
	for _, kind := range []struct {
		event string
		has   map[string]string
		do    func() error // nil if the previous step also causes this event
	}{
		{"session.status", map[string]string{"state": "QR_REQUIRED", "previous": "<nil>"},
			func() error { _, err := f.Pair(ctx, c, own); return err }},
		{"session.status", map[string]string{"state": "READY", "previous": "QR_REQUIRED", "reason": "<nil>"}, nil},
		{"message", map[string]string{"id": "TEXT01", "chat": chat, "from": chat, "phone": f.ana, "lid": anaLID, "name": "Ana",
			"is_group": "false",
			"type":     "text", "text": "hola", "caption": "<nil>", "reply_to": "<nil>", "mentions": "[]", "media": "<nil>", "offline": "false"},
			write(e.Write, phone.SendRequest{ID: "TEXT01", Text: "hola"})},
		{"message.reaction", map[string]string{"phone": f.ana, "emoji": "👍", "refers_to": about},
			write(e.React, phone.SendRequest{ID: "TEXT01", Emoji: "👍"})},
		{"message.edited", map[string]string{"text": "adiós", "refers_to": about}, write(e.Edit, phone.SendRequest{ID: "TEXT01", Text: "adiós"})},
		{"message.edited", map[string]string{"text": "sealed", "refers_to": about},
			write(e.Edit, phone.SendRequest{ID: "TEXT01", Text: "sealed", Encrypted: true})},
		{"message.revoked", map[string]string{"phone": f.ana, "refers_to": about}, write(e.Revoke, phone.SendRequest{ID: "TEXT01"})},
		{"message", map[string]string{"type": "poll", "poll": "map[name:? options:[a b] selectable:1]"},
			write(e.Write, phone.SendRequest{ID: "POLL01", Type: "poll", Poll: &phone.Poll{Name: "?", Options: []string{"a", "b"}, Selectable: 1}})},
		{"poll.vote", map[string]string{"votes": "[ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb]"}, // SHA-256 of "a"
			write(e.Vote, phone.SendRequest{ID: "POLL01", Options: []string{"a"}})},
		{"message.undecryptable", map[string]string{"id": "NOISE1", "phone": f.ana, "lid": anaLID, "text": "<nil>"}, func() error {
			return f.sendStanza(ctx, c, "message", map[string]any{"from": "jid:" + anaLID, "id": "NOISE1", "type": "text", "t": now()},
				`[{"tag":"enc","attrs":{"v":"2","type":"msg"},"content":"this was never encrypted by anybody"}]`)
		}},
		{"message.sent", map[string]string{"source": "phone", "chat": chat, "phone": f.ana, "lid": anaLID, "text": "by hand"},
			func() error { _, err := e.SendMessage(ctx, own, f.ana, "by hand"); return err }},
		{"message.sent", map[string]string{"source": "api", "chat": chat, "phone": f.ana, "lid": anaLID, "text": "51: by a caller"},
			func() error { sent = f.send(f.Client(), c, "by a caller"); return nil }},
		{"message.ack", map[string]string{"chat": chat, "phone": f.ana, "lid": anaLID, "ack": "2", "ack_name": "DEVICE"}, nil},
		{"message.ack", map[string]string{"ack": "3", "ack_name": "READ"},
			func() error { return e.Read(ctx, f.ana, phone.ReadRequest{IDs: []string{sent.MessageID}}) }},
		{"call.received", map[string]string{"chat": chat, "phone": f.ana, "lid": anaLID, "video": "true", "offline": "false"},
			func() error { _, err := e.Call(ctx, f.ana, phone.CallRequest{To: own, Video: true}); return err }},
		{"call.ended", map[string]string{"chat": chat, "phone": f.ana, "lid": anaLID, "video": "true", "missed": "true", "reason": "missed"},
			func() error {
				calls, err := e.Calls(ctx, f.ana)
				if err == nil {
					_, err = e.HangUp(ctx, f.ana, phone.CallRequest{ID: calls[0].ID})
				}
				return err
			}},
		{"group.joined", map[string]string{"subject": "friends", "reason": "new"},
			func() (err error) { group, err = e.AddGroup(ctx, "friends", []string{f.ana, own}); return err }},
		{"group.update", map[string]string{"subject": subject}, change(server.GroupChange{Subject: &subject, Approval: &yes})},
		{"group.participants", map[string]string{"action": "promote", "by": "map[lid:" + anaLID + " phone:" + f.ana + "]"},
			change(server.GroupChange{Promote: []string{own}})},
		{"group.join_request", map[string]string{"action": "created", "participants": "[map[lid:" + evaLID + " phone:" + eva + "]]"},
			change(server.GroupChange{Join: []string{eva}})},
		{"group.left", map[string]string{"reason": "removed"}, change(server.GroupChange{Remove: []string{own}})},
		{"chat.presence", map[string]string{"chat": chat, "phone": f.ana, "lid": anaLID, "state": "online"}, func() error {
			f.mustDo(f.Nodes()[0], "POST", "/presence", c, map[string]string{"state": "online"}, 204, nil)
			f.mustDo(f.Nodes()[1], "PUT", "/chats/"+f.ana+"/presence", c, nil, 204, nil)
			return e.SetOnline(ctx, f.ana, true)
		}},
		{"chat.presence", map[string]string{"chat": chat, "phone": f.ana, "lid": anaLID, "state": "typing"},
			func() error { return e.Type(ctx, f.ana, phone.Typing{To: own, State: "typing"}) }},
		{"session.passkey", map[string]string{"stage": "challenge", "code": "<nil>"}, func() error {
			return f.sendStanza(ctx, c, "notification", map[string]any{"from": "jid:s.whatsapp.net", "id": "PASS01",
				"type": "passkey_prologue_request",
				"t":    now()}, `[{"tag":"passkey_request_options","content":"{\"challenge\":\"AAAA\",\"rpId\":\"web.whatsapp.com\"}"}]`)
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
			f.must(kind.do())
		}
		f.must(testkit.Await(waitCtx(t), fmt.Sprint(kind.event, " with ", kind.has), func(context.Context) (bool, string, error) {
			events := sink.eventsOf(c)
			return slices.ContainsFunc(events, func(e envelope) bool { return e.Event == kind.event && e.has(kind.has) }),
				fmt.Sprint(events[max(0, len(events)-3):]), nil
		}))
	}
	var stored []string
	for _, e := range sink.eventsOf(c) {
		transient := slices.Contains([]string{"session.qr", "session.passkey", "chat.presence"}, e.Event)
		if transient != (e.Sequence == nil) {
			t.Errorf("%s %s: got sequence number %v, want one only for stored events", e.Event, e.ID, e.Sequence)
		}
		if !transient {
			stored = append(stored, e.ID)
		}
	}
	for _, n := range f.Nodes() {
		if got := f.eventIDs(n, c, len(stored)); !slices.Equal(got, stored) {
			t.Errorf("%s streams %q, but the webhook got %q", n.Name(), got, stored)
		}
	}
}
