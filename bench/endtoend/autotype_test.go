package endtoend_test

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
)

// postAuto posts a file with the type auto to /send or /outbox, checks the type in the response, and returns the message's or item's ID.
func (f *outboxFixture) postAuto(path string, content []byte, want string, fields ...object) string {
	f.t.Helper()
	var got struct {
		ID, Type  string
		MessageID string `json:"message_id"`
	}
	status := map[string]int{"/send": http.StatusOK, "/outbox": http.StatusAccepted}[path]

	if response := f.call("POST", path, f.fileRequest("auto", content, fields...), status, &got); got.Type != want {
		f.t.Errorf("got %s, want the type %s", response, want)
	}
	return cmp.Or(got.ID, got.MessageID)
}

// wantShownAs checks that Ana's phone shows a file as a type, and finds no GPS position in it.
func (f *fixture) wantShownAs(id, want string) {
	f.t.Helper()
	m := f.waitFile(id)
	f.wantPlayable(m)
	if m.Type != want {
		f.t.Errorf("the phone shows a %s, want a %s", m.Type, want)
	}
}

func TestNodeChoosesTheTypeOfAFile(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, NodeArgs: []string{cluster.FilesPrivate}}).withOutbox()
	mov := f.generate("clip.mov", clip+h264+position)

	call := object{"jsonrpc": "2.0", "id": "1", "method": "tools/call",
		"params": object{"name": "send_message", "arguments": object{"to": f.ana, "file": inlineFile(mov, "clip.mov")}}}
	result, _ := f.doKeyed(f.node, keyedRequest{"mov", "POST", "/mcp", call})
	f.wantShownAs(result.Result.StructuredContent.MessageID, "video")

	cli := exec.CommandContext(waitCtx(t), currentProgram(t), "send", fmt.Sprint(f.c), f.ana, "--url", f.node.URL(),
		"--file", f.writeFile("clip.mov", mov))
	out, err := cli.Output()
	f.must(err)
	f.wantShownAs(strings.TrimSpace(strings.TrimPrefix(string(out), "Sent message")), "video")

	sent := f.postAuto("/send", mov, "video")
	f.wantShownAs(sent, "video")
	f.wantShownAs(f.waitItem(f.postAuto("/outbox", mov, "video"), "sent").MessageID, "video")
	f.postAuto("/send", mov, "document", object{"convert": false})
	f.postAuto("/send", samples.OggOpus(50, 312), "document", object{"caption": "Listen"})

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(mov) }))
	defer server.Close()
	f.wantShownAs(f.postAuto("/send", nil, "video", object{"file": object{"url": server.URL + "/clip.MOV?v=2"}}), "video")

	for _, file := range []any{nil, object{"url": ":"}, object{"message_id": sent}} {
		f.wantError("POST", "/send", f.fileRequest("auto", nil, object{"file": file}), http.StatusBadRequest, "INVALID_REQUEST")
	}
}
