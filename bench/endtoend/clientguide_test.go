package endtoend_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// A language's blocks in router/docs/clients.md form one program. "make clients" runs those of the generated clients.
func TestClientGuideExamplesSendOnceOrFail(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	php := func(t *testing.T, program string) []string {
		return []string{testbin.Require(t, "php", "php"), program}
	}

	for language, build := range map[string]func(*testing.T, string) []string{
		"python": pythonWithClient, "typescript": typeScriptWithClient, "php": php,
	} {
		t.Run(language, func(t *testing.T) {
			if language != "python" {
				testbin.Slow(t)
			}
			t.Parallel()
			f := startCluster(t, 1, cluster.Options{Nodes: 1})

			var requests atomic.Int64
			node := proxyTo(f.runningNode().URL)
			url := serveHandler(t, func(w http.ResponseWriter, r *http.Request) {
				switch requests.Add(1) {
				case 1:
					fixedResponse(http.StatusOK, "<html>Sign in")(w, r)
				case 2:
					node.ServeHTTP(httptest.NewRecorder(), r)
					fixedResponse(http.StatusBadGateway, "<html>")(w, r)
				default:
					node.ServeHTTP(w, r)
				}
			})

			command := build(t, f.writeClientExample(language, url))
			for _, wantSuccess := range []bool{false, true, true} {
				example := exec.CommandContext(testCtx(t), command[0], command[1:]...)
				example.Env = append(os.Environ(), "SESSION_MANAGER_API_KEY=")
				if out, err := example.CombinedOutput(); (err == nil) != wantSuccess {
					t.Fatalf("after %d requests: %v: %s", requests.Load(), err, out)
				}
			}
			f.must(f.WaitShownOnce(waitCtx(t), f.ana, "Your order has shipped"))
		})
	}
}

func TestClientsNameMistakesInAMessage(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	url := serveHandler(t, fixedResponse(http.StatusOK, `{"message_id":"A"}`, "X-Ignored-Fields", "image"))

	for language, c := range map[string]struct {
		build  func(*testing.T, string) []string
		source string
	}{
		"python": {pythonWithClient, `from session_manager import Client
Client("URL").send({"image": "a"})
Client("URL").send({"file": {"data": b"a"}})`},
		"typescript": {typeScriptWithClient, `import { Client } from './session-manager.js'
await new Client('URL').send({ image: 'a' })
await new Promise(resolve => setImmediate(resolve))
await new Client('URL').send({ file: { data: Buffer.from('a') } })`},
	} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "example")
			if err := os.WriteFile(path, []byte(strings.ReplaceAll(c.source, "URL", url)), 0o600); err != nil {
				t.Fatal(err)
			}

			command := c.build(t, path)
			out, err := exec.CommandContext(testCtx(t), command[0], command[1:]...).CombinedOutput()
			if err == nil || !strings.Contains(string(out), "ignored these fields: image") || !strings.Contains(string(out), "pass a file as") {
				t.Errorf("got %v, want a warning about the field and an error about the bytes: %s", err, out)
			}
		})
	}
}

// writeClientExample saves the guide's program for a language, with the fixture's addresses, and returns its path.
func (f *fixture) writeClientExample(language, url string) string {
	page, err := os.ReadFile("../../router/docs/clients.md")
	f.must(err)

	var source []byte
	for _, block := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllSubmatch(page, -1) {
		source = append(source, block[1]...)
	}

	dir := f.t.TempDir()
	invoice := filepath.Join(dir, "invoice.pdf")
	f.must(os.WriteFile(invoice, []byte(samplePDF), 0o600))

	addresses := strings.NewReplacer(
		"http://127.0.0.1:3001", url, "5491100000001", f.ana, "51", f.accounts[0].String(), "invoice.pdf", invoice)
	path := filepath.Join(dir, "example")
	f.must(os.WriteFile(path, []byte(addresses.Replace(string(source))), 0o600))
	return path
}
