package endtoend_test

import (
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
)

// toolResult is the result of an MCP tool.
type toolResult struct {
	IsError           bool
	Content           []object
	StructuredContent struct {
		Messages []struct {
			ID, Chat, From, Text string
			Edited, Deleted      bool
		}
		WaitCursor  string `json:"wait_cursor"`
		MessageID   string `json:"message_id"`
		OutboxID    string `json:"outbox_id"`
		AlreadySent bool   `json:"already_sent"`
	}
}

// useTool calls an MCP tool for the first account at a node that doesn't own it. The result must contain the given texts, and must be an
// error exactly if the first one is "isError".
func (f *fixture) useTool(name string, arguments object, texts ...string) toolResult {
	f.t.Helper()
	var response struct{ Result toolResult }
	request := object{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": object{"name": name, "arguments": arguments}}
	got := f.mustDo(f.nonOwner(f.accounts[0]), "POST", "/mcp", f.accounts[0], request, 200, &response)
	if len(response.Result.Content) == 0 || response.Result.IsError != (len(texts) > 0 && texts[0] == "isError") {
		f.t.Fatalf("%s %.200v: %.1000s", name, arguments, got)
	}
	for _, text := range texts {
		if !strings.Contains(got, text) {
			f.t.Errorf("%s %.200v: %.1000s lacks %.100s", name, arguments, got, text)
		}
	}
	return response.Result
}

func TestMCPHoldsAConversation(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c, chat := f.accounts[0], f.ana+"@s.whatsapp.net"
	own := cluster.NumberOf(c)
	question := f.receive(c, f.ana, phone.SendRequest{To: own, Text: "Is my order ready?"})
	f.useTool("list_chats", object{"unread": true}, `"chat":"`+chat+`","name":"Ana","unread":1`, "untrusted")
	f.waitBody(c, "/contacts", f.ana) // whatsmeow stores a profile name after it has delivered the message
	f.useTool("find_contact", object{"query": f.ana}, chat)
	f.useTool("search_messages", object{"query": "orde"}, question, `"chat_name":"Ana"`)
	f.useTool("find_contact", object{"query": server.LIDOf(f.ana) + "@lid"}, chat)
	cursor := f.useTool("read_chat", object{"chat": server.LIDOf(f.ana) + "@lid"}, question, chat).StructuredContent.WaitCursor

	reply := object{"to": json.Number(f.ana), "text": "Yes", "reply_to": question, "idempotency_key": "reply"}
	sent := f.useTool("send_message", reply, chat).StructuredContent
	if again := f.useTool("send_message", reply).StructuredContent; again.MessageID != sent.MessageID || !again.AlreadySent {
		t.Errorf("got %+v, then %+v", sent, again)
	}
	f.useTool("react", object{"chat": f.ana, "message_id": question, "emoji": "👍"})
	f.useTool("react", object{"chat": f.ana, "message_id": "nope", "emoji": "👍"}, "isError", "MESSAGE_NOT_FOUND")
	f.useTool("send_message", object{"to": f.ana, "text": "No", "reply_to": "nope"}, "isError", "MESSAGE_NOT_FOUND")
	f.useTool("search_messages", object{"query": "?"}, "isError", "query must contain a word")
	for _, ago := range []time.Duration{3 * time.Hour, 365 * 24 * time.Hour} {
		past := object{"to": f.ana, "text": "Late", "send_at": time.Now().Add(-ago).Format(time.RFC3339)}
		f.useTool("send_message", past, "isError", "send_at is in the past; the current time is")
	}
	f.useTool("mark_read", object{"chat": f.ana})
	f.waitEventOf(c, sent.MessageID)

	edited := f.receive(c, f.ana, phone.SendRequest{To: own, Text: "At 3"})
	deleted := f.receive(c, f.ana, phone.SendRequest{To: own, Text: "Wrong chat"})
	change, err := f.Emulator.Edit(waitCtx(t), f.ana, phone.SendRequest{To: own, ID: edited, Text: "At 4"})
	f.must(err)
	f.waitEventOf(c, change)
	change, err = f.Emulator.Revoke(waitCtx(t), f.ana, phone.SendRequest{To: own, ID: deleted})
	f.must(err)
	f.waitEventOf(c, change)

	var seen toolResult
	for list := &seen.StructuredContent.Messages; len(*list) < 3; { // a backlog may take several calls
		next := f.useTool("wait_for_message", object{"cursor": cursor, "chat": f.ana}).StructuredContent
		if len(next.Messages) == 0 {
			t.Fatalf("no more messages after %+v", *list)
		}
		*list, cursor = append(*list, next.Messages...), next.WaitCursor
	}
	for _, result := range []toolResult{seen, f.useTool("read_chat", object{"chat": f.ana, "limit": 3}, "next_cursor")} {
		m := result.StructuredContent.Messages
		if len(m) != 3 || m[0].From != "me" || m[0].Text != "Yes" || m[1].Text != "At 4" || !m[1].Edited || m[2].Text != "" || !m[2].Deleted {
			t.Errorf("got %+v, want the reply, the edited text and a deleted message", m)
		}
	}

	later := object{"to": f.ana, "text": "Reminder", "send_at": time.Now().Add(time.Hour).Format(time.RFC3339)}
	first, second := f.useTool("send_message", later, `"queued"`).StructuredContent, f.useTool("send_message", later).StructuredContent
	if first.OutboxID == "" || first.OutboxID != second.OutboxID {
		t.Errorf("a repeated call scheduled %q after %q", second.OutboxID, first.OutboxID)
	}
}

func TestMCPSendsAndGetsFiles(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	receive := func(kind string, file phone.Attachment) object {
		return object{"message_id": f.receive(c, f.ana, phone.SendRequest{To: cluster.NumberOf(c), Type: kind, File: &file})}
	}
	picture := base64.StdEncoding.EncodeToString(openPicture)
	f.useTool("get_file", receive("image", phone.Attachment{Data: openPicture}), `"type":"image"`, picture)
	f.useTool("get_file", receive("document", phone.Attachment{Data: []byte("a"), Size: 4e6}), "isError", "MEDIA_TOO_LARGE")

	file := object{"data": base64.StdEncoding.EncodeToString([]byte("item,price")), "filename": "prices.csv"}
	sent := f.useTool("send_message", object{"to": f.ana, "text": "Prices", "file": file}).StructuredContent.MessageID
	f.waitEventOf(c, sent)
	f.useTool("read_chat", object{"chat": f.ana, "message_id": sent}, `"type":"document","text":"Prices"`)
	f.useTool("get_file", object{"message_id": sent, "chat": f.ana}, `"type":"resource"`, `"text":"item,price"`, "prices.csv")

	deleted := receive("document", phone.Attachment{Data: []byte("private")})
	change, err := f.Emulator.Revoke(waitCtx(t), f.ana, phone.SendRequest{To: cluster.NumberOf(c), ID: deleted["message_id"].(string)})
	f.must(err)
	f.waitEventOf(c, change)
	f.useTool("get_file", deleted, "isError", "MESSAGE_DELETED")
}
