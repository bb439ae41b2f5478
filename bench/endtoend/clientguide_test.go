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

// writeClientExample saves the guide's program for a language, with the fixture's addresses, and returns its path.
func (f *fixture) writeClientExample(language, url string) string {
	page, err := os.ReadFile("../../router/docs/clients.md")
	f.must(err)

	var source []byte
	for _, block := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllSubmatch(page, -1) {
		source = append(source, block[1]...)
	}

	addresses := strings.NewReplacer("http://127.0.0.1:3001", url, "5491100000001", f.ana, "51", f.accounts[0].String())
	path := filepath.Join(f.t.TempDir(), "example")
	f.must(os.WriteFile(path, []byte(addresses.Replace(string(source))), 0o600))
	return path
}
