package mcp

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func toolNamed(t *testing.T, name string) tool {
	t.Helper()
	all := toolsFor(audience{canRead: true, canSend: true})
	return all[slices.IndexFunc(all, func(t tool) bool { return t.name == name })]
}

func TestArgumentsAreReadAsModelsWriteThem(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ tool, given, want string }{
		{"send_message", `{"to":5491100000001,"text":42}`, "map[text:42 to:5491100000001]"},
		{"send_message", `{"to":5.491100000001e12,"text":"a","file":{},"reply_to":null,"send_at":""}`, "map[text:a to:5491100000001]"},
		{"send_message", `{"to":"1","file":{"url":"u"}}`, "map[file.url:u to:1]"},
		{"list_chats", `{"limit":"5","unread":"true","account":51.0}`, "map[account:51 limit:5 unread:true]"},
		{"list_chats", `null`, "map[]"},
		{"react", `{"chat":"1","message_id":"A","emoji":""}`, "map[chat:1 emoji: message_id:A]"},

		{"react", `{"chat":"1","message_id":"A"}`, "emoji is required"},
		{"send_message", `{"to":"1","message":"a"}`, `Unknown argument "message"; use to, text, file`},
		{"send_message", `{"to":["1"],"text":"a"}`, "to must be a string"},
		{"send_message", `{"to":"1","file":"u"}`, "file must be an object"},
		{"send_message", `{"to":"1","file":{"type":"poll"}}`, "file.type must be one of image"},
		{"list_chats", `{"limit":101}`, "limit must be an integer from 1 to 100"},
		{"list_chats", `{"account":0}`, "account must be an integer of at least 1"},
		{"list_chats", `{"unread":2}`, "unread must be true or false"},
		{"list_chats", `[1]`, "must be a JSON object"},
	} {
		args, err := parseArguments(json.RawMessage(row.given), toolNamed(t, row.tool).params)
		if got := fmt.Sprint(args, err); !strings.Contains(got, row.want) || (err == nil) != strings.HasPrefix(row.want, "map[") {
			t.Errorf("%s %s: got %s, want %s", row.tool, row.given, got, row.want)
		}
	}
}

func TestMessagesAreShownAsOnAPhone(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ stored, want string }{
		{`"type":"text","text":"a<b","phone":"1","name":"Ana","reply_to":{"id":"B","text":"old"}`,
			`"from":"1","name":"Ana",TIME,"text":"a<b","reply_to":"B"`},
		{`"type":"text","phone":"1","text":"a","display_text":"a"`, `"from":"1",TIME,"text":"a"`},
		{`"type":"text","from_me":true,"auto_reply":true`, `"from":"me",TIME,"auto_reply":true`},
		{`"type":"text","phone":"1","text":"a","display_text":"[Reply to: b]\na"`,
			`"from":"1",TIME,"text":"a","display_text":"[Reply to: b]\na"`},
		{`"type":"poll","phone":"1","poll_votes":[{"options":["a"]},{"options":["a","b"]}]`,
			`"from":"1",TIME,"type":"poll","votes":{"a":2,"b":1}`},
		{`"type":"text","text":"a","from_me":true,"phone":"1","ack_name":"DEVICE","reactions":[{"emoji":"👍"}]`,
			`"from":"me",TIME,"text":"a","reactions":["👍"],"status":"delivered"`},
		{`"type":"image","caption":"old","lid":"7@lid","edited":{"text":null,"caption":"new"},"media":{"mimetype":"image/png","url":"/x"}`,
			`"from":"7@lid",TIME,"type":"image","text":"new","edited":true,"file":{"mimetype":"image/png"}`},
		{`"type":"poll","lid":"7@lid","poll":{"name":"old"},"edited":{"poll":{"name":"new"}}`,
			`"from":"7@lid",TIME,"type":"poll","edited":true,"details":{"poll":{"name":"new"}}`},
		{`"type":"location","caption":"a","phone":"1","location":{},"media":{},"edited":{"text":"b"},"revoked":{"from":"1"}`,
			`"from":"1",TIME,"deleted":true`},
		{`"type":"text","phone":"1","text":"` + strings.Repeat("ñ", 31) + `"`,
			`"from":"1",TIME,"text":"` + strings.Repeat("ñ", 30) + `","truncated":true`},
		{`"type":"poll","phone":"1","poll":{"name":"Day?"}`, `"from":"1",TIME,"type":"poll","details":{"poll":{"name":"Day?"}}`},
		{`"type":"poll","phone":"1","poll":{"name":"Which day of the week?"}`, `"from":"1",TIME,"type":"poll","truncated":true`},
	} {
		var m storedMessage
		if err := json.Unmarshal([]byte(`{"id":"A","timestamp":"2026-12-26T11:46:30.123Z",`+row.stored+`}`), &m); err != nil {
			t.Fatal(err)
		}
		want := `{"id":"A",` + strings.Replace(row.want, "TIME", `"time":"2026-12-26T11:46:30Z"`, 1) + "}"
		if got := string(encode(m.view(30))); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func frame(id int, payload string) string {
	return fmt.Sprintf("id: %d-1.7\nevent: message\ndata: {\"payload\":{\"id\":\"M%[1]d\",%s}}\n\n", id, payload)
}

func TestCollectorKeepsOneChatUnderBothAddresses(t *testing.T) {
	t.Parallel()
	woken := 0
	c := collector{chat: []string{"1@s.whatsapp.net"}, onIncoming: func() { woken++ }}
	write := func(stream string) {
		for _, b := range []byte(stream) { // a relayed stream is cut anywhere
			if _, err := c.Write([]byte{b}); err != nil {
				t.Fatal(err)
			}
		}
	}
	write("retry: 250\nid: 0-1.7\n\n" + frame(1, `"chat":"1@s.whatsapp.net","from_me":true`) + frame(2, `"chat":"2@s.whatsapp.net"`) +
		frame(3, `"chat":"9@g.us","is_group":true,"phone":"1"`) + frame(4, `"chat":"1@s.whatsapp.net","history":true`))
	if woken != 0 {
		t.Error("the wait ended without an incoming message in its chat")
	}
	write(frame(5, `"chat":"7@lid","phone":"1"`) + strings.TrimSuffix(frame(6, `"chat":"1@s.whatsapp.net"`), "\n"))
	if woken != 1 || len(c.messages) != 2 || c.messages[0].ID != "M1" || c.messages[1].ID != "M5" || c.at.eventID != "5-1.7" {
		t.Errorf("woken %d times, at %s, with %+v", woken, c.at.eventID, c.messages)
	}
}

func TestFullResultLeavesTheRestForTheNextCall(t *testing.T) {
	t.Parallel()
	c, stream := collector{onIncoming: func() {}}, ""
	for i := range maxWaitMessages + 5 {
		stream += frame(i+1, `"chat":"1@s.whatsapp.net"`)
	}
	_, err := c.Write([]byte(stream))
	if !errors.Is(err, errFull) || len(c.messages) != maxWaitMessages || c.at.eventID != fmt.Sprint(maxWaitMessages, "-1.7") {
		t.Errorf("%d messages, at %s: %v", len(c.messages), c.at.eventID, err)
	}
}

func TestFilesAreReturnedByTheirKind(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ data, declared, want string }{
		{"\x89PNG\r\n\x1a\n", "image/jpeg", `"type":"image","mimeType":"image/png"`},
		{"no picture", "image/jpeg", `"type":"resource"`},
		{"OggS", "audio/ogg; codecs=opus", `"type":"audio","mimeType":"audio/ogg"`},
		{"a,b", "text/csv", `"text":"a,b"`},
		{"\xff", "text/csv", `"blob":"/w=="`},
		{strings.Repeat("a", maxTextFile+1), "text/plain", `"blob":"YWFh`},
	} {
		if got := string(encode(fileContent([]byte(row.data), row.declared, "whatsapp://51/messages/A"))); !strings.Contains(got, row.want) {
			t.Errorf("%.20q as %s: got %.200s, want %s", row.data, row.declared, got, row.want)
		}
	}
}
