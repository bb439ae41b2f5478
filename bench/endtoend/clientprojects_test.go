package endtoend_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/testbin"
)

// Each project starts with only its pinned packages, and downloads the client and the example from a node.
func TestClientExamplesRunInNewProjects(t *testing.T) {
	testbin.Slow(t) // it downloads packages
	t.Parallel()
	testbin.Require(t, "curl", "curl")
	testbin.Require(t, "npm", "npm")
	testbin.Require(t, "python3", "python")

	for _, project := range []struct{ name, language, create, start string }{
		// The guide's program is compiled alone first, because Express's types would bring in those of Node.js.
		{"express", "typescript", `
			npm init -y; npm pkg set type=module; npm ci; npx tsc --init
			curl -fsSO "$NODE_URL/clients/session-manager.ts"; cp "$GUIDE" guide.ts; npx tsc; node guide.js
			curl -fsSO "$NODE_URL/manual/bot/express-app.ts"; npx tsc`,
			`node express-app.js`},
		{"fastapi", "python", `
			curl -fsSO "$NODE_URL/clients/session_manager.py"; cp "$GUIDE" guide.py; python3 guide.py
			curl -fsSO "$NODE_URL/manual/bot/fastapi_app.py"
			python3 -m venv .venv; .venv/bin/pip install --only-binary :all: --require-hashes -r requirements.txt`,
			`.venv/bin/uvicorn fastapi_app:app --port "$PORT"`},
	} {
		t.Run(project.name, func(t *testing.T) {
			t.Parallel()
			public := serveHandler(t, func(_ http.ResponseWriter, r *http.Request) { t.Errorf("the public URL got a request for %s", r.URL) })
			f := startCluster(t, 1, cluster.Options{Nodes: 1, NodeArgs: []string{cluster.AllowPrivate, "--public-url", public + "/wa"}})
			url := f.runningNode().URL()

			dir := t.TempDir()
			f.must(os.CopyFS(dir, os.DirFS("testdata/projects/"+project.name)))
			create := exec.CommandContext(t.Context(), "sh", "-ec", project.create)
			create.Dir = dir
			create.Env = append(os.Environ(), "SESSION_MANAGER_API_KEY=", "NODE_URL="+url, "GUIDE="+f.writeClientExample(project.language, url))
			if out, err := create.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}

			f.withOutbox().checkExampleApp(dir, project.start)
		})
	}
}

// checkExampleApp starts an example, and expects its replies to a text and a file, although its first request fails.
func (f *outboxFixture) checkExampleApp(dir, command string) {
	port, err := ports.Reserve(ports.Loopback)
	f.must(err)
	defer port.Close()

	address := "http://" + port.Address() + "/whatsapp"
	rejectsUnsigned := func() bool {
		response, err := http.Post(address, "application/json", strings.NewReader(strings.Repeat(" ", 300_000)+"{}"))
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusUnauthorized
	}

	var requests atomic.Int64
	node := proxyTo(f.runningNode().URL)
	gateway := serveHandler(f.t, func(w http.ResponseWriter, r *http.Request) {
		// An app that is frozen during its own request never gets past this.
		if !rejectsUnsigned() || requests.Add(1) == 1 {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		node.ServeHTTP(w, r)
	})

	var webhook cluster.Webhook
	f.call("POST", "/webhooks", object{"url": address, "events": []string{"message"}}, http.StatusCreated, &webhook)
	app := process.New(process.Spec{
		Name: "app", Path: "sh", Args: []string{"-c", `cd "$0" && exec ` + command, dir}, Log: filepath.Join(dir, "app.log"),
		Env:   []string{"GATEWAY_URL=" + gateway, "WEBHOOK_SECRET=" + webhook.Secret, fmt.Sprint("PORT=", port.Number())},
		Ready: func(context.Context, string) (bool, error) { return rejectsUnsigned(), nil },
	})
	defer app.Kill()
	f.must(app.Start(waitCtx(f.t)))

	f.sendInbound(f.c, "¿Qué tal?")
	f.must(f.WaitShownOnce(waitCtx(f.t), f.ana, "Received: ¿Qué tal?"))
	if log := app.Tail(); !strings.Contains(log, "after UNEXPECTED_RESPONSE at "+gateway+"/send") {
		f.t.Errorf("the retry isn't logged: %s", log)
	}

	f.receive(f.c, f.ana, phone.SendRequest{To: cluster.NumberOf(f.c), Type: "document", File: &phone.Attachment{Data: []byte("content")}})
	f.must(f.WaitShownOnce(waitCtx(f.t), f.ana, "Received: 7 bytes"))

	f.call("PUT", "/opt-outs/"+f.ana, nil, http.StatusOK, nil)
	f.hear(f.ana, "No more")
	f.waitBody(f.c, "/rejected-sends", "RECIPIENT_OPTED_OUT")
	f.waitBody(f.c, "/webhooks/"+webhook.ID, `"waiting":0`)
	if attempts := f.call("GET", "/webhooks/"+webhook.ID+"/attempts", nil, http.StatusOK, nil); strings.Contains(attempts, `"status":500`) {
		f.t.Errorf("an opt-out has failed the webhook: %s", attempts)
	}
}
