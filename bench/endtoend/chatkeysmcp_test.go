package endtoend_test

import (
	"encoding/base64"
	"encoding/json"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/testbin"
)

func toolRequest(name string, arguments object) object {
	return object{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": object{"name": name, "arguments": arguments}}
}

// wantTool calls an MCP tool at each node with the limited key, and checks that the response has the given texts. It returns the last
// structured result.
func (f *chatKeyFixture) wantTool(name string, arguments object, isError bool, texts ...string) object {
	f.t.Helper()
	text := f.want(200, "POST", "/mcp", toolRequest(name, arguments), append(texts, `"result"`)...)
	var response struct {
		Result struct {
			IsError           bool
			StructuredContent object
		}
	}
	if f.must(json.Unmarshal([]byte(text), &response)); response.Result.IsError != isError {
		f.t.Errorf("%s %v: got %.500s, want isError to be %t", name, arguments, text, isError)
	}
	return response.Result.StructuredContent
}

func TestChatKeyLimitsMCPTools(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startChatKeyFixture(t)
	f.secrets = append(f.secrets, base64.StdEncoding.EncodeToString(secretPicture))
	f.wantTool("list_accounts", object{}, false, f.own)
	f.wantTool("list_chats", object{}, false, f.ana, f.openGroup)
	f.wantTool("list_groups", object{}, false, f.openGroup)
	f.wantTool("find_contact", object{"query": "a"}, false, f.ana)
	f.wantTool("search_messages", object{"query": "parcel"}, false, f.anaText)
	f.wantTool("get_file", object{"message_id": f.anaPicture, "chat": f.ana}, false, base64.StdEncoding.EncodeToString(openPicture))
	cursor := f.wantTool("read_chat", object{"chat": lidOf(f.ana)}, false, f.anaText)["wait_cursor"]

	for _, chat := range []any{f.eva, json.Number(f.eva), lidOf(f.eva), f.closedGroup} {
		f.wantTool("read_chat", object{"chat": chat}, true, "FORBIDDEN")
		f.wantTool("search_messages", object{"query": "parcel", "chat": chat}, true, "FORBIDDEN")
		f.wantTool("get_file", object{"message_id": f.evaPicture, "chat": chat}, true)
		f.wantTool("send_message", object{"to": chat, "text": "hello"}, true, "FORBIDDEN")
		f.wantTool("send_message", object{"to": chat, "text": "hello", "send_at": tomorrow()}, true, "FORBIDDEN")
		f.wantTool("react", object{"chat": chat, "message_id": f.ownText, "emoji": "👍"}, true, "FORBIDDEN")
		f.wantTool("mark_read", object{"chat": chat}, true, "FORBIDDEN")
	}
	f.wantTool("read_chat", object{"chat": f.ana, "message_id": f.groupText}, true)
	f.wantTool("get_file", object{"message_id": f.groupPicture, "chat": f.ana}, true)
	f.wantTool("send_message", object{"to": f.ana, "file": object{"url": f.serveFile(openPicture)}}, true, "file.url")

	f.write(f.eva, phone.SendRequest{To: f.own, Text: secretWord})
	f.write(f.ana, phone.SendRequest{To: f.closedGroup, Text: secretWord})
	f.write(f.ana, phone.SendRequest{To: f.own, Text: "awaited"})
	f.wantTool("wait_for_message", object{"cursor": cursor}, false, "awaited")
	f.wantTool("wait_for_message", object{"cursor": cursor, "chat": lidOf(f.ana)}, false, "awaited")
	f.want(200, "POST", "/mcp", toolRequest("wait_for_message", object{"cursor": cursor, "chat": f.closedGroup, "timeout_seconds": 1}))
	f.wantTool("send_message", object{"to": f.ana, "text": "quoted", "reply_to": f.groupText}, true, "MESSAGE_NOT_FOUND")
	f.wantPhonesUnaffected()
}
