package endtoend_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

func TestClientSendsOnceThroughNGINXAndFailovers(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	const kills = 4
	const messagesPerKill = 50

	withClients(t, func(t *testing.T, driver clientDriver) {
		f := startCluster(t, 1, cluster.Options{Nodes: 3, Store: cluster.Postgres}).withOutbox()
		var links lossyLinks
		call := clientCall{Route: "send", URL: f.startShippedNGINX(&links), Account: f.c.String()}

		var texts []string
		for kill := range kills {
			var calls []clientCall
			for range messagesPerKill {
				text := fmt.Sprint("message ", len(texts))
				call.Body = object{"to": f.ana, "message": text}
				texts = append(texts, text)
				calls = append(calls, call)
			}

			owner := f.owner(f.c)
			wait := driver.start(t, calls...)
			testwait.Eventually(t, "some messages", func() bool { return len(f.inbox(f.ana)) > kill*messagesPerKill+5 })
			owner.Kill()
			for i, got := range wait() {
				if got.Code != "" {
					t.Fatalf("%v: %s", calls[i].Body, got)
				}
			}
			f.must(owner.Start(testCtx(t)))
		}

		testwait.Eventually(t, "all messages", func() bool { return len(f.inbox(f.ana)) >= len(texts) })
		f.wantShownOnce(texts)
		f.wantNoViolations(0)
		t.Logf("%d messages took %d successful responses", len(texts), links.successes.Load())

		for _, n := range f.Nodes() {
			n.Kill()
		}
		call.Options = object{"retry_seconds": 1}
		if got := driver.run(t, call)[0]; got.String() != "502 UNEXPECTED_RESPONSE unknown" || got.Key == "" {
			t.Errorf("without nodes: %#v", got)
		}
	})
}

// lossyLinks connect NGINX to the nodes. Of 20 successful responses, they drop one and cut one short.
type lossyLinks struct{ successes atomic.Int64 }

func (l *lossyLinks) to(nodeURL string) http.HandlerFunc {
	node := proxyTo(func() string { return nodeURL })
	return func(w http.ResponseWriter, r *http.Request) {
		response := httptest.NewRecorder()
		node.ServeHTTP(response, r)

		var turn int64
		if response.Code == http.StatusOK {
			turn = l.successes.Add(1) % 20
		}
		switch {
		case turn == 1, response.Code == http.StatusBadGateway: // or the node is down
			dropResponse(w, r)
		case turn == 11:
			cutResponse(w, r)
		default:
			maps.Copy(w.Header(), response.Header())
			fixedResponse(response.Code, response.Body.String())(w, r)
		}
	}
}

// startShippedNGINX runs deploy/nginx.conf with only its addresses changed, and returns its URL.
func (f *fixture) startShippedNGINX(links *lossyLinks) string {
	shipped, err := os.ReadFile("../../deploy/nginx.conf")
	f.must(err)
	port, err := ports.Reserve(ports.Loopback)
	f.must(err)
	f.t.Cleanup(port.Close)

	dir := f.t.TempDir()
	changes := []string{"DIR", dir, "listen 3001", "listen " + port.Address()}
	for i, n := range f.Nodes() {
		changes = append(changes, fmt.Sprintf("node%d:3001", i+1), strings.TrimPrefix(serveHandler(f.t, links.to(n.URL())), "http://"))
	}
	head, _, _ := strings.Cut(nginxConfig, "server {")
	file := filepath.Join(dir, "nginx.conf")
	f.must(os.WriteFile(file, []byte(strings.NewReplacer(changes...).Replace(head+string(shipped)+"}")), 0o600))

	startProgram(f.t, nil, testbin.Require(f.t, "nginx", "nginx"), "-e", "stderr", "-c", file)
	return "http://" + port.Address()
}
