package endtoend_test

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

const sentByShop = `"sent_by":"shop"`

// asShop returns a copy of the fixture whose key is named shop, and isn't limited to chats.
func (f *chatKeyFixture) asShop() *chatKeyFixture {
	shop := *f
	shop.secrets = nil
	shop.useKey("shop", []int{51})
	return &shop
}

// waitMatches waits until the operator's response has a text n times, and returns the response.
func (f *chatKeyFixture) waitMatches(path, text string, n int) (body string) {
	f.t.Helper()
	testwait.Eventually(f.t, fmt.Sprintf("%s to have %s %d times", path, text, n), func() bool {
		body = f.asOperator("GET", path, nil)
		return strings.Count(body, text) == n
	})
	return body
}

// The table's requests go to the owner, and to a node that forwards them.
func TestMessagesNameTheirKey(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	flags, attach := bridgeFlags(t)
	f := startChatKeyFixture(t, append(flags, "--access-log")...)
	attach(f.fixture)
	shop := f.asShop()
	chat := "/chats/" + f.ana + "/messages?limit=100"

	picture := object{"type": "image", "file": object{"data": openPicture}}
	const part = "--b\r\nContent-Disposition: form-data; name=%s\r\n\r\n%s\r\n"
	form := fmt.Sprintf(part+part+part+"--b--\r\n", "to", f.ana, "type", "image", "file; filename=a.jpg", openPicture)
	var sent int
	for i, r := range []struct {
		path     string
		body     any
		messages int
	}{
		{"/send?key_name=other", textTo(f.ana, "parcel"), 1},
		{"/send", rawBody{"multipart/form-data; boundary=b", form}, 1},
		{"/send", object{"to": f.ana, "type": "album", "items": []object{picture, picture}}, 2},
		{"/messages/" + f.anaText + "/forward", object{"chat": f.ana, "to": f.ana}, 1},
		{"/v21.0/51/messages", object{"messaging_product": "whatsapp", "to": f.ana, "text": object{"body": "cloud"}}, 1},
		{"/outbox", textTo(f.ana, "queued"), 1},
	} {
		for _, n := range f.nodes {
			for _, key := range []string{shop.key, f.operatorKey} { // the second request is a retry
				request, _ := f.newRequest(n, key, "POST", r.path, r.body)
				request.Header.Set("Idempotency-Key", fmt.Sprint(n.Name(), "-", i))
				if response, text := f.roundTrip(request); response.StatusCode >= 300 {
					t.Fatalf("%s: got %d %s", r.path, response.StatusCode, text)
				}
			}
			sent += r.messages
		}
		f.waitMatches(chat, sentByShop, sent)
		f.waitMatches(chat, `"from_me":true`, sent)
	}
	shop.want(200, "GET", "/outbox", nil, sentByShop)
	shop.want(200, "GET", "/outbox?format=csv", nil, ",shop,,\r\n")

	shop.call(f.nodes[1], "POST", "/mcp", toolRequest("send_message", object{"to": f.ana, "text": "tool"}))
	f.waitMatches(chat, sentByShop, sent+1)

	f.must(f.Emulator.SetGroupAddPolicy(waitCtx(t), f.ana, server.GroupAddPolicy{Code: 403}))
	shop.call(f.nodes[1], "POST", "/groups", object{"subject": "Party", "participants": []string{f.ana}, "invite": true})
	f.waitMatches(chat, sentByShop, sent+2)

	desk := startDesk(t, true)
	shop.call(f.nodes[0], "POST", "/webhooks", bridgeTo(desk))
	f.write(f.ana, phone.SendRequest{To: f.own, Text: "Hi"})
	testwait.Eventually(t, "the message in Chatwoot", func() bool { return len(desk.Messages("+"+f.ana)) > 0 })
	desk.Write(deskMessage{Conversation: desk.Messages("+" + f.ana)[0].Conversation, Content: "agent"})
	f.waitMatches(chat, sentByShop, sent+3)

	log, err := os.ReadFile(f.nodes[0].LogPath())
	f.must(err)
	for _, source := range []string{"caller", "node"} {
		if !regexp.MustCompile(`source\W+` + source + `\W+sent_by\W+shop`).Match(log) {
			t.Errorf("the access log lacks the key of requests from a %s", source)
		}
	}

	// The limited key sees the messages, but not the name. A text that looks like the field stays.
	f.secrets = append(f.secrets, "shop")
	id := stringField(t, shop.want(200, "POST", "/send", textTo(f.ana, `parcel,"sent_by":"text"`)), "message_id")
	for _, path := range []string{chat, "/chats", "/messages/" + id, "/messages?q=parcel"} {
		f.want(200, "GET", path, nil, `parcel,\"sent_by\":\"text\"`)
	}
	f.want(200, "GET", "/outbox?to="+f.ana, nil, `"sent_by":null`)
	f.want(200, "GET", "/outbox?format=csv&to="+f.ana, nil, f.ana)
	for _, n := range f.nodes {
		f.openStream(n, "/events", http.Header{"Last-Event-Id": {"0"}})(id)
		shop.openStream(n, "/events", http.Header{"Last-Event-Id": {"0"}})(sentByShop)
	}
}

func TestAuditLogRecordsWhatAKeyDid(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	shop := f.asShop()
	tag := "due-" + f.eva
	later := textTo(f.eva, secretWord, object{"send_at": tomorrow(), "tag": tag})
	item := stringField(t, f.asOperator("POST", "/outbox", later), "id")

	for i, r := range []struct {
		method, path string
		body         any
		want         string
	}{
		{"PATCH", "/batches/" + tag, object{"paused": true}, `"tag":"due-*0002","paused":true`},
		{"PATCH", "/batches/" + tag, object{"paused": false}, `"paused":false`},
		{"DELETE", "/outbox/" + item, nil, item},
		{"DELETE", "/outbox?tag=" + tag + "&to=" + f.eva, nil, `"chat":"*0002","tag":"due-*0002"`},
		{"PUT", "/chats/" + f.eva + "/bot-pause", object{"minutes": 5}, "/chats/*0002/bot-pause"},
		{"DELETE", "/chats/" + f.eva + "/bot-pause", nil, "/chats/*0002/bot-pause"},
		{"DELETE", "/messages/" + f.ownText + "?chat=" + f.eva, nil, f.ownText},
		{"PUT", "/contacts/" + f.eva + "/block", nil, "/contacts/*0002/block"},
		{"DELETE", "/contacts/" + f.eva + "/block", nil, "/contacts/*0002/block"},
		{"PUT", "/opt-outs/" + f.eva, nil, "/opt-outs/*0002"},
		{"POST", "/opt-outs", object{"numbers": []string{f.eva}}, `"/opt-outs"`},
		{"PATCH", "/session/settings", object{"opt_out_reply": secretWord, "mark_read": false}, `"changed":["opt_out_reply"]`},
	} {
		if status, text := shop.call(f.nodes[1], r.method, r.path, r.body); status >= 300 {
			t.Fatalf("%s %s: got %d %s", r.method, r.path, status, text)
		}
		f.asOperator("DELETE", "/outbox?tag=other", nil) // the filter must skip this entry

		log := f.waitMatches("/audit?key=shop", `"request_id"`, i+1)
		if !strings.Contains(log, r.want) {
			t.Errorf("%s %s: the audit log lacks %s: %s", r.method, r.path, r.want, log)
		}
		f.wantNoSecret("the audit log", log, f.ownText)
	}
}
