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

func TestContentOfAURLDecidesItsType(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, NodeArgs: []string{cluster.FilesPrivate}}).withOutbox()
	files := map[string][]byte{
		"/sound.mp4": f.generate("sound.mp4", tone), "/wide.webp": samples.WebP(600, 400, true, 1000), "/photo": samples.JPEG(40, 30, 1),
		"/login.jpg": []byte("<!DOCTYPE html><html><body>Log in</body></html>"),
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = w.Write(files[r.URL.Path]) }))
	defer server.Close()
	from := func(path string) object { return object{"to": f.ana, "file": object{"url": server.URL + path}} }

	for path, want := range map[string]string{"/sound.mp4": "audio", "/wide.webp": "document", "/photo": "image"} {
		f.wantShownAs(f.postAuto("/send", nil, want, from(path)), want)
	}
	f.wantShownAs(f.postAuto("/send", nil, "document", from("/sound.mp4"), object{"caption": "Listen"}), "document")
	f.wantShownAs(f.waitItem(f.postAuto("/outbox", nil, "video", from("/sound.mp4")), "sent").MessageID, "audio")
	f.wantUnsupported(f.fileRequest("auto", nil, from("/login.jpg")), "login page")
	f.wantUnsupported(f.fileRequest("auto", nil, from("/wide.webp"), object{"view_once": true}), "animated")

	call := object{"jsonrpc": "2.0", "id": "1", "method": "tools/call", "params": object{"name": "send_message", "arguments": from("/photo")}}
	result, _ := f.doKeyed(f.node, keyedRequest{"mcp", "POST", "/mcp", call})
	f.wantShownAs(result.Result.StructuredContent.MessageID, "image")

	// Stored hashes cover the type that the name suggests.
	first, _ := f.doKeyed(f.node, keyedRequest{"k", "POST", "/send", f.fileRequest("document", nil, from("/photo"))})
	retry, _ := f.doKeyed(f.node, keyedRequest{"k", "POST", "/send", f.fileRequest("auto", nil, from("/photo"))})
	if retry.MessageID != first.MessageID {
		t.Errorf("the retry got %+v, want %+v", retry, first)
	}
}
