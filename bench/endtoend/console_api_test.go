package endtoend_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// addListedGroup creates a group through the API, so that account 51 lists it immediately.
func (f *fixture) addListedGroup(ops *cluster.Client, subject string) {
	f.t.Helper()
	body := fmt.Sprintf(`{"subject":%q,"participants":[%q]}`, subject, f.addPhone("Eva"))
	if r := f.doAs(f.Nodes()[0], ops.APIKey, "POST /groups", body, "X-Cliente-Id: 51"); r.status != http.StatusCreated {
		f.t.Fatalf("creating a group: %+v", r)
	}
}

// runSnippet runs the command that the API tab shows.
func (b browser) runSnippet(key string) (string, error) {
	b.t.Helper()
	code, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](`document.getElementById("api-code").textContent`))
	b.must(err)
	if strings.Contains(code, key) {
		b.t.Error("the command contains the API key")
	}

	shell := exec.CommandContext(waitCtx(b.t), "sh", "-c", code)
	shell.Env = append(shell.Environ(), "SESSION_MANAGER_API_KEY="+key)
	out, err := shell.CombinedOutput()
	return string(out), err
}

// The API tab's command works under a path prefix, sends once although a response is lost, and fails if the node rejects it.
func TestConsoleAPITabCommandSendsOnce(t *testing.T) {
	testbin.Require(t, "curl", "curl")
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51)
	f.addListedGroup(ops, "Deliveries")

	target, err := url.Parse(f.Nodes()[0].URL())
	f.must(err)
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	var sends atomic.Int32
	forward.ModifyResponse = func(r *http.Response) error {
		if r.Request.URL.Path == "/send" && r.StatusCode == http.StatusOK && r.Header.Get("Idempotent-Replayed") == "" {
			return fmt.Errorf("lost the response to send %d", sends.Add(1))
		}
		return nil
	}
	proxy := httptest.NewServer(http.StripPrefix("/wa", forward))
	t.Cleanup(proxy.Close)

	b := f.browse(f.Nodes()[0], "/livez")
	b.run(chromedp.Navigate(proxy.URL + "/wa/#/accounts/51/api"))
	b.signIn(ops.APIKey)
	b.waitText("api-stream", "Live")
	b.waitScript(`document.getElementById("to-help").href.endsWith("/wa/manual/console#send-from-your-own-code")`)

	b.run(chromedp.SendKeys("#api-to", `Ana's "$shop"`))
	b.waitText("api-code", "shop")
	if out, err := b.runSnippet(ops.APIKey); err == nil || !strings.Contains(out, `"code":"INVALID_`) {
		t.Errorf("an invalid recipient: %v, %s; want the node's error", err, out)
	}

	b.clickButton(`*[@id="api-groups"]`, "Use")
	b.waitText("api-code", "@g.us")
	if out, err := b.runSnippet(ops.APIKey); err != nil || sends.Load() != 1 {
		t.Fatalf("sent %d messages, want 1: %v, %s", sends.Load(), err, out)
	}
	b.run(chromedp.WaitReady(`//*[@id="api-events"]//details[.//code="message.sent"][contains(., "Hello from curl")]`))
}

// The API tab gets the events that it missed while another tab held the stream, even if it had seen none before.
func TestConsoleAPITabCatchesUp(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	path := "/#/accounts/" + c.String() + "/api"
	const event = `document.getElementById("api-events").textContent.includes("Still there?")`

	b := f.browse(f.Nodes()[0], path)
	b.waitText("api-stream", "Live")
	other := b.newTab(f.Nodes()[0].URL() + path)
	other.waitText("api-stream", "Live")
	b.waitText("api-stream", "Paused")

	f.sendInbound(c, "Still there?")
	other.waitScript(event)
	b.waitScript(`dispatchEvent(new Event("focus"))`)
	b.waitScript(event)
}

// The API tab asks only for what the key and the account's state allow.
func TestConsoleAPITabFollowsKeyAndState(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51)
	node := f.Nodes()[0]

	sender, err := ops.CreateKey(waitCtx(t), "sender", "51", "send")
	f.must(err)
	b := f.browse(node, "/#/accounts/51/api")
	b.signIn(sender)
	b.waitText("main", "a key that has the read scope")

	f.doAs(node, ops.APIKey, "POST /session/stop", "", "X-Cliente-Id: 51")
	for account, state := range map[string]string{"51": "Stopped", "52": "New"} {
		b := f.browse(node, "/#/accounts/"+account+"/api")
		b.signIn(ops.APIKey)
		b.waitText("api-events", "while the account is connected")
		b.waitText("api-groups", "while the account is connected")
		b.waitText("state", state)
	}
}
