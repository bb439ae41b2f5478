package endtoend_test

import (
	"encoding/base64"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// In all tests of limited keys, chatKeyFixture.call also checks every response for secrets.
func TestChatKeyReadsNothingOfOtherChats(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	for _, chat := range []string{
		f.eva, withoutNine(f.eva), "%2B" + f.eva, f.eva + "%40c.us", lidOf(f.eva), f.closedGroup, f.own,
		server.LIDOf(f.ana), f.ana + "@lid", f.ana + "@g.us", // the right digits of another kind of address
	} {
		f.wantForbidden("GET", "/chats/"+chat+"/messages", nil)
		for _, path := range []string{
			"/messages?q=parcel&chat=" + chat, "/messages/" + f.evaText + "?chat=" + chat,
			"/messages/" + f.evaPicture + "/media?chat=" + chat,
			"/contacts/" + chat, "/contacts/" + chat + "/about", "/contacts/" + chat + "/picture",
			"/groups/" + chat, "/groups/" + chat + "/picture", "/groups/" + chat + "/invite", "/groups/" + chat + "/requests",
		} {
			f.wantRejected("GET", path, nil)
		}
	}
	f.wantForbidden("GET", "/lids/"+lidOf(f.eva), nil)
	f.wantRejected("POST", "/contacts/check", object{"numbers": []string{f.ana, f.eva}})

	// The operator's response proves that there is something to reveal.
	for _, chat := range []string{f.ana, f.eva} {
		f.asOperator("PUT", "/chats/"+chat+"/bot-pause", object{"minutes": 1, "needs_person": true})
	}
	f.asOperator("PUT", "/opt-outs/"+f.eva, nil)
	f.asOperator("POST", "/outbox", object{"to": f.closedGroup, "message": secretWord, "send_at": tomorrow()})
	for _, path := range []string{
		"/chats", "/chats?unread=true", "/chats?q=Eva", "/chats?q=" + lidOf(f.eva), "/chats?q=" + f.closedGroup,
		"/chats?needs_person=true", "/contacts", "/contacts?q=Eva",
		"/groups", "/groups?refresh=true", "/lids", "/lids?phone=" + f.eva, "/opt-outs", "/outbox", "/messages?q=parcel",
		"/messages/" + f.evaText + "?chat=",
		"/messages/" + f.evaPicture + "/media?chat=", "/messages/" + f.groupPicture + "/media?sender=" + f.ana,
	} {
		if all := f.asOperator("GET", path, nil); f.secretIn(all, "") == "" {
			t.Errorf("GET %s has no secret even for the operator: %q", path, all)
		}
		for _, n := range f.nodes {
			f.call(n, "GET", path, nil)
		}
	}
	f.want(200, "GET", "/chats?needs_person=true", nil, `"needs_person_since"`)
	f.want(200, "GET", "/chats?q="+f.closedGroup, nil, `"chats":[]`)
	f.want(200, "GET", "/messages?q="+secretWord, nil, `"messages":[]`)
	for _, path := range []string{"/blocklist", "/overview", "/session/limits", "/sessions", "/session", "/status", "/51/phone_numbers"} {
		f.call(f.nodes[1], "GET", path, nil)
	}

	for path, want := range map[string][]string{
		"/chats?limit=1":             {f.ana, f.openGroup},
		"/messages?q=parcel&limit=1": {f.anaText, f.anaPicture, "parcel for all"},
		"/contacts?limit=1":          {f.ana},
		"/groups?limit=1":            {f.openGroup},
	} {
		all := f.allPages(path)
		for _, text := range want {
			if !strings.Contains(all, text) {
				t.Errorf("the pages of %s lack %q: %s", path, text, all)
			}
		}
	}
	f.wantForbidden("GET", "/messages?q=parcel&chat="+f.eva+"&chat="+f.ana, nil)
}

// allPages follows the cursors of a list, and returns the concatenated responses.
func (f *chatKeyFixture) allPages(path string) string {
	f.t.Helper()
	page := f.want(200, "GET", path, nil)
	all := page
	for stringField(f.t, page, "next_cursor") != "" {
		cursor := stringField(f.t, page, "next_cursor")
		decoded, _ := base64.RawURLEncoding.DecodeString(cursor)
		f.wantNoSecret("a cursor of "+path, string(decoded), "")
		page = f.want(200, "GET", path+"&cursor="+url.QueryEscape(cursor), nil)
		all += page
	}
	return all
}

func TestChatKeyTakesOtherChatsIDsForUnknown(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	later := object{"to": f.eva, "message": "later", "send_at": tomorrow(), "tag": "t"}
	item := stringField(t, f.asOperator("POST", "/outbox", later), "id")
	const unknownMessage, unknownItem = "3EB0000000000000000000", "out_unknown"
	for _, row := range []struct{ method, path, id, unknown string }{
		{"GET", "/messages/ID", f.evaText, unknownMessage},
		{"GET", "/messages/ID", f.groupText, unknownMessage},
		{"GET", "/messages/ID?chat=" + f.ana, f.groupText, unknownMessage},
		{"GET", "/messages/ID/media", f.evaPicture, unknownMessage},
		{"GET", "/messages/ID/media?thumbnail=1", f.evaPicture, unknownMessage},
		{"GET", "/messages/ID/media?sender=" + f.ana, f.groupPicture, unknownMessage},
		{"GET", "/messages/ID/media?chat=" + f.ana, f.groupPicture, unknownMessage},
		{"GET", "/sends/ID", f.ownText, unknownMessage},
		{"GET", "/outbox/ID", item, unknownItem},
		{"DELETE", "/outbox/ID", item, unknownItem},
	} {
		status, text := f.call(f.nodes[0], row.method, strings.Replace(row.path, "ID", row.unknown, 1), nil)
		text, _, _ = strings.Cut(text, `"request_id"`)
		f.want(status, row.method, strings.Replace(row.path, "ID", row.id, 1), nil, strings.ReplaceAll(text, row.unknown, row.id))
	}
	f.call(f.nodes[1], "DELETE", "/outbox?tag=t", nil)
	if state := stringField(t, f.asOperator("GET", "/outbox/"+item, nil), "state"); state != "queued" {
		t.Errorf("the item for another chat is %s, want queued", state)
	}
}

// Senders choose message IDs, so Ana can give her message the ID of one that she has seen elsewhere.
func TestChatKeyGetsItsOwnMessageOfTwoWithOneID(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	id := f.evaPicture
	f.write(f.ana, phone.SendRequest{To: f.own, ID: id, Type: "image", Caption: "twin", File: &phone.Attachment{Data: openPicture}})
	f.write(f.ana, phone.SendRequest{To: f.own, ID: f.groupPicture, Text: "twin without a file"})
	f.write(f.ana, phone.SendRequest{To: f.own, ID: f.evaText, Text: "twin of an edited text"})
	f.write(f.ana, phone.SendRequest{To: f.own, ID: f.ownText, Text: "twin of the account's text"})
	_, err := f.Emulator.Edit(waitCtx(t), f.eva, phone.SendRequest{To: f.own, ID: f.evaText, Text: secretWord + " again"})
	f.must(err)
	for _, id := range []string{f.evaText, f.ownText} {
		_, err = f.Emulator.React(waitCtx(t), f.eva, phone.SendRequest{To: f.own, ID: id, Emoji: "🤫"})
		f.must(err)
	}
	f.write(f.ana, phone.SendRequest{To: f.own, Text: "a new ID, whose receipt shows that the twins are stored"})

	f.secrets = append(f.secrets, "🤫")
	f.want(200, "GET", "/messages/"+f.evaText, nil, "twin")
	f.want(200, "GET", "/messages/"+f.ownText, nil, "twin")
	f.want(200, "GET", "/sends/"+f.ownText, nil, `"unknown"`)
	f.want(200, "GET", "/messages/"+id, nil, "twin")
	f.want(200, "GET", "/messages/"+id+"/media", nil, string(openPicture))
	f.wantRejected("GET", "/messages/"+f.groupPicture+"/media", nil)
	for _, id := range []string{id, f.groupPicture, f.evaText, f.ownText} {
		for _, n := range f.nodes {
			f.call(n, "POST", "/send", object{"to": f.ana, "type": "image", "file": object{"message_id": id}})
			f.call(n, "POST", "/send", object{"to": f.ana, "type": "image", "file": object{"message_id": id, "chat": f.ana}})
			f.call(n, "POST", "/send", object{"to": f.ana, "message": "this one", "reply_to": id})
			f.call(n, "POST", "/messages/"+id+"/forward", object{"to": f.ana, "chat": f.ana})
		}
	}
	f.wantPhonesUnaffected()
}

func TestChatKeyStreamsOnlyItsChats(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	f.asOperator("POST", "/presence", object{"state": "online"})
	var streams []func(string) string
	for _, n := range f.nodes {
		streams = append(streams, f.openStream(n, "/events?types=*,chat.presence", nil))
	}
	f.useKey("all-accounts", "*", f.ana, f.openGroup)
	streams = append(streams, f.openStream(f.nodes[1], "/events", http.Header{"X-Cliente-Id": nil}))

	ctx := testCtx(t)
	for from, to := range map[string]string{f.eva: f.own, f.ana: f.closedGroup} {
		f.must(f.Emulator.Type(ctx, from, phone.Typing{To: to, State: "typing"}))
		id := f.write(from, phone.SendRequest{To: to, Text: secretWord})
		_, err := f.Emulator.Edit(ctx, from, phone.SendRequest{To: to, ID: id, Text: secretWord + " again"})
		f.must(err)
		_, err = f.Emulator.Revoke(ctx, from, phone.SendRequest{To: to, ID: id})
		f.must(err)
		_, err = f.Emulator.Call(ctx, from, phone.CallRequest{To: to})
		f.must(err)
	}
	_, err := f.Emulator.ChangeGroup(ctx, f.closedGroup, server.GroupChange{Subject: new("still " + secretWord), Promote: []string{f.ana}})
	f.must(err)
	f.asOperator("POST", "/send", object{"to": f.closedGroup, "message": secretWord})
	f.asOperator("PUT", "/opt-outs/"+f.eva, nil)
	f.write(f.ana, phone.SendRequest{To: f.openGroup, Text: "in the open group"})
	f.write(f.ana, phone.SendRequest{To: f.own, Text: "the last message"})

	for _, n := range f.nodes {
		streams = append(streams, f.openStream(n, "/events", http.Header{"Last-Event-Id": {"0"}}))
	}
	for i, readUntil := range streams {
		if read := readUntil("the last message"); !strings.Contains(read, "in the open group") {
			t.Errorf("stream %d lacks the message in the allowed group:\n%s", i, read)
		}
	}
}

// A QR code would let the key's holder link another phone, and a webhook would receive every chat.
func TestChatKeyGetsNoQRCodeAndNoWebhook(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	f.useKey("two-accounts", []ownership.Cliente{51, 52}, f.ana)
	f.wantForbidden("POST", "/webhooks", object{"url": f.serveFile(nil)})
	f.wantForbidden("GET", "/webhooks", nil)
	f.wantForbidden("POST", "/keys", object{"name": "wider", "clientes": "51"})

	f.c = 52
	const picture = "data:image/png"
	testwait.Eventually(t, "a QR code", func() bool { return strings.Contains(f.asOperator("GET", "/status", nil), picture) })
	f.secrets = append(f.secrets, picture, "session.qr")
	for _, path := range []string{"/qr", "/qr-code", "/session/qr"} {
		f.wantForbidden("GET", path, nil)
	}
	var streams []func(string) string
	for _, n := range f.nodes {
		for _, path := range []string{"/status", "/session", "/api/session-manager/sessions/sender_52", "/api/whatsapp/52/status"} {
			f.call(n, "GET", path, nil)
		}
		streams = append(streams, f.openStream(n, "/events", nil))
	}
	f.asOperator("POST", "/session/restart", nil) // makes a new code
	operator := f.Client()
	operator.APIKey = f.operatorKey
	_, err := cluster.Pair(waitCtx(t), operator, f.Emulator, f.c, cluster.NumberOf(f.c))
	f.must(err)
	f.write(f.ana, phone.SendRequest{To: cluster.NumberOf(f.c), Text: "linked"})
	for _, readUntil := range streams {
		readUntil(`"linked"`)
	}
}
