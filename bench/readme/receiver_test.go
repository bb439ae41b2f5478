package readme_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/testbin"
)

// startSink accepts webhook deliveries while no example program does.
func (f *fixture) startSink() {
	listener, err := net.Listen("tcp", f.hook)
	f.must(err)
	accept := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) })
	sink := &httptest.Server{Listener: listener, Config: &http.Server{Handler: accept}}
	sink.Start()
	f.stopSink = sink.Close
}

// runReceiver runs an example program that prints the signed messages that are posted to it. dependency is the interpreter's name in
// deploy/scripts/install-dev-tools.sh.
func (f *fixture) runReceiver(interpreter, dependency, program string) {
	f.t.Helper()
	path := testbin.Require(f.t, interpreter, dependency)
	file := filepath.Join(f.t.TempDir(), "program.mjs")
	f.must(os.WriteFile(file, []byte(f.ports.Replace(program)), 0o600))
	webhook, err := f.api.AddWebhook(f.ctx(), cliente, cluster.Webhook{URL: "http://" + f.hook + "/", Events: []string{"message"}})
	f.must(err)

	f.stopSink()
	p := f.start(interpreter, []string{"WEBHOOK_SECRET=" + webhook.Secret, "PYTHONUNBUFFERED=1"}, "", path, file)
	f.must(testkit.Await(f.ctx(), interpreter+" listens", func(context.Context) (bool, string, error) {
		conn, err := net.Dial("tcp", f.hook)
		return err == nil && conn.Close() == nil, p.Log(), nil
	}))
	const text = "¿qué tal? 你好"
	_, err = f.phones.SendMessage(f.ctx(), ana, cluster.NumberOf(cliente), text)
	f.must(err)
	f.must(testkit.Await(f.ctx(), interpreter+" prints the message", func(context.Context) (bool, string, error) {
		return strings.Contains(p.Log(), text), p.Log() + f.serverLog(), nil
	}))
	f.checkRejectsForgeries(interpreter, p)

	f.must(f.api.DeleteWebhook(f.ctx(), cliente, webhook.ID))
	p.Kill()
	f.startSink()
}

// checkRejectsForgeries posts messages with invalid signatures. The second signature has the right length in
// characters, but not in bytes.
func (f *fixture) checkRejectsForgeries(interpreter string, p *process.Process) {
	f.t.Helper()
	for _, letter := range []string{"A", "\xe9"} {
		body := strings.NewReader(`{"event":"message","payload":{"text":"forged"}}`)
		request, err := http.NewRequestWithContext(f.ctx(), http.MethodPost, "http://"+f.hook, body)
		f.must(err)
		request.Header.Set("webhook-id", "evt_1")
		request.Header.Set("webhook-timestamp", fmt.Sprint(time.Now().Unix()))
		request.Header.Set("webhook-signature", "v1,"+strings.Repeat(letter, 43)+"=")
		response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
		if err != nil {
			f.t.Fatalf("%s: %v\n%s", interpreter, err, p.Log())
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusUnauthorized || strings.Contains(p.Log(), "forged") {
			f.t.Errorf("the %s example responded with %s to an invalid signature, want 401:\n%s", interpreter, response.Status, p.Log())
		}
	}
}
