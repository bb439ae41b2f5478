package endtoend_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// serveEmulated starts "serve --emulator", and returns the node's URL.
func serveEmulated(t *testing.T, flags ...string) (url string) {
	t.Helper()
	dir := t.TempDir()
	ready := regexp.MustCompile(`(?m)^ready listen=(\S+) `)
	node := process.New(process.Spec{
		Name: "node", Path: filepath.Join(built.Dir(t), "session-manager"), Log: filepath.Join(dir, "node.log"),
		Env:   []string{"TMPDIR=" + dir},
		Args:  append([]string{"serve", "--emulator", "--listen", "127.0.0.1:0", "--node-name", "n1", "--drain-grace", "0s"}, flags...),
		Ready: func(_ context.Context, out string) (bool, error) { return ready.MatchString(out), nil },
	})
	if err := node.Start(testCtx(t)); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		if _, err := node.Terminate(waitCtx(t)); err != nil {
			node.Kill()
			t.Error(err)
		}
	})
	return "http://" + ready.FindStringSubmatch(node.Log())[1]
}

// browseEmulated opens the console of a new emulated node.
func browseEmulated(t *testing.T) browser {
	t.Helper()
	ctx, cancel := context.WithTimeout(chromium.get(t), 5*testwait.Timeout)
	t.Cleanup(cancel)
	return (&fixture{t: t}).openTab(ctx, serveEmulated(t), chromedp.WithNewBrowserContext())
}

func TestConsolePlaysBothSidesInFiveClicks(t *testing.T) {
	t.Parallel()
	b := browseEmulated(t)
	b.waitText("emulator", "Nothing here is real")

	// Keys go to whatever has the focus, so the test needs every click that a person would.
	b.run(chromedp.Click("#link-emulated"), chromedp.WaitVisible("#reply:focus"), chromedp.KeyEvent("Hello, Ana"+kb.Enter))
	b.waitScript(`document.querySelector('#messages .inbox-mark[title="Delivered"]') !== null`)
	b.run(chromedp.Click("#contact-read"), chromedp.WaitVisible("#messages .inbox-mark.read"))

	b.run(chromedp.Click("#contact-text"), chromedp.KeyEvent("Hello back"+kb.Enter))
	b.waitText("messages", "Hello back")
	b.waitText("contact", "Write as Ana")

	b.run(chromedp.Click("#contact-image"))
	b.waitScript(`document.querySelector("#messages img")?.naturalWidth > 0`)
	b.run(chromedp.Click("#contact-voice"))
	b.waitText("messages", "0:02")
}

func TestConsoleOfAnEmulatedClusterShowsHowToKillTheOwner(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startCluster(t, 0, cluster.Options{Nodes: 2, RefreshCodes: true, NodeArgs: []string{"--emulator-console"}})
	b := f.browse(f.Nodes()[0], "/")
	b.run(chromedp.Click("#link-emulated"), chromedp.SendKeys("#contact-text", "Before the kill"+kb.Enter))
	b.waitText("messages", "Before the kill")

	owner := f.owner(51)
	b = b.newTab(owner.URL() + "/#/accounts/51/inbox/5491100000001")
	b.run(chromedp.Click("#try-failover"), chromedp.Click("#other-console"), chromedp.WaitNotPresent("#failover"))
	b.run(chromedp.Click("#try-failover"))
	b.waitText("kill-command", fmt.Sprint("kill -9 ", owner.PID()))

	owner.Kill()
	b.waitText("failover", "its account was back")
	b.waitText("failover", "no other node is left")
	b.run(chromedp.Click("#failover .dialog-close"), chromedp.SendKeys("#contact-text", "After the kill"+kb.Enter))
	b.waitText("messages", "After the kill")

	b.open("#/cluster")
	b.waitText("log", "its account was back")
}

func TestConsoleExplainsANumberWithoutAnEmulatedPhone(t *testing.T) {
	t.Parallel()
	b := browseEmulated(t)
	b.run(chromedp.Click("#link-emulated"), chromedp.WaitVisible("#reply"))
	b.open("#/accounts/51/inbox/5491155551234")
	b.waitText("chat-title", "1234")

	b.run(chromedp.SendKeys("#reply", "First try"+kb.Enter))
	b.waitText("contact", "no emulated phone yet")

	b.run(chromedp.SendKeys("#contact-text", "Here I am"+kb.Enter))
	b.waitText("messages", "Here I am")
	b.run(chromedp.SendKeys("#reply", kb.Enter))
	b.waitText("messages", "First try")

	b.run(chromedp.SendKeys("#inbox [type=search]", "(11) 5555-0101"))
	b.waitText("inbox", "Write to +541155550101")

	b.run(chromedp.Click("#new-chat"), chromedp.SendKeys("#to", "(11) 5555-0101"+kb.Enter))
	b.waitText("inbox", "No emulated phone has that number")
}

func TestEmulatedConsoleIsAccessible(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	testbin.Require(t, "npm", "npm")
	script := installAxe(t)
	b := browseEmulated(t)
	b.run(chromedp.WaitVisible("#link-emulated"))
	b.wantAccessible(script)

	b.open("#/accounts/7/connection?new")
	b.run(chromedp.WaitVisible("#qr"))
	b.wantAccessible(script)

	b.run(chromedp.Click("#link #link-emulated"), chromedp.SendKeys("#contact-text", "Hello"+kb.Enter))
	b.waitText("messages", "Hello")
	b.wantAccessible(script)
}

// requestEmulated sends a request that the OpenAPI document may lack, and returns the status followed by the body.
func requestEmulated(t *testing.T, url, key, account, route, body string) string {
	t.Helper()
	method, path, _ := strings.Cut(route, " ")
	request, err := http.NewRequestWithContext(waitCtx(t), method, url+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Close = true
	request.Header.Set("X-API-Key", key)
	request.Header.Set("X-Cliente-Id", account)

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%d %s", response.StatusCode, text)
}

func TestEmulatorRoutesCheckKeysAndInput(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	const admin = "the-key-of-this-test-node"
	url := serveEmulated(t, "--admin-key", admin)
	newKey := func(fields string) string {
		created := requestEmulated(t, url, admin, "1", "POST /keys", `{"clientes":"1",`+fields+`}`)
		key := regexp.MustCompile(`"key":"(.+?)"`).FindStringSubmatch(created)
		if key == nil {
			t.Fatal(created)
		}
		return key[1]
	}
	tenant := newKey(`"name":"tenant"`)
	reader := newKey(`"name":"reader","scopes":"read"`)
	limited := newKey(`"name":"limited","scopes":"read,send","chats":["5491100000002"]`)

	const link, contact = "POST /emulator/link", "POST /emulator/contact"
	const hello = `{"from":"5491100000009","text":"Hello"}`
	for _, step := range []struct{ key, account, route, body, want string }{
		{"", "1", link, "", "^401"},
		{reader, "1", link, "", "^403"},
		{tenant, "2", link, "", "^403"},
		{tenant, "1", contact, hello, "^409 .*isn't linked"},
		{tenant, "1", link, "", "^200 .*5492200000001"}, // not Ana's number
		{tenant, "1", link, "", "^409 .*already linked"},

		{"", "1", contact, hello, "^401"},
		{reader, "1", contact, hello, "^403"},
		{limited, "1", contact, hello, "^403"},
		{tenant, "1", contact, `{"from":"../faults","text":"Hello"}`, "^400 .*from must be"},
		{tenant, "1", contact, `{"from":"5491100000001","sample":"video"}`, "^400 .*exactly one"},
		{tenant, "1", contact, `{"from":"5491100000001","sample":"image","text":"Hello"}`, "^400 .*exactly one"},
		{tenant, "1", contact, hello, "^204"},

		{admin, "3", "PATCH /session/settings", `{"expected_phone":"5491155550000"}`, "^200"},
		{admin, "3", link, "", "^200 .*5491155550000"},

		// The phone of another tenant is off limits, also while that account is unlinked.
		{tenant, "1", contact, `{"from":"+5491155550000","text":"Hello"}`, "^403 .*phone belongs"},
		{admin, "1", contact, `{"from":"5491155550000","text":"Hello"}`, "^204"},
		{tenant, "1", "POST /session/logout", "", "^200"},
		{tenant, "1", "PATCH /session/settings", `{"expected_phone":"5491155550000"}`, "^200"},
		{tenant, "1", link, "", "^403 .*phone belongs"},
		{admin, "3", "POST /session/logout", "", "^200"},
		{tenant, "1", link, "", "^403 .*phone belongs"},
		{tenant, "1", "PATCH /session/settings", `{"expected_phone":"5491155550001"}`, "^200"},
		{tenant, "1", link, "", "^200 .*5491155550001"},
	} {
		if got := requestEmulated(t, url, step.key, step.account, step.route, step.body); !regexp.MustCompile(step.want).MatchString(got) {
			t.Errorf("%+v: got %s", step, got)
		}
	}
}

// A node that was merely pointed at an emulator behaves as with the real WhatsApp.
func TestOtherNodesHaveNoEmulatorRoutes(t *testing.T) {
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51)
	url := f.Nodes()[0].URL()

	for _, route := range []string{"POST /emulator/link", "POST /emulator/contact"} {
		if got := requestEmulated(t, url, ops.APIKey, "51", route, ""); !strings.HasPrefix(got, "404") {
			t.Errorf("%s: got %s", route, got)
		}
	}
	if got := requestEmulated(t, url, ops.APIKey, "51", "GET /key", ""); strings.Contains(got, "emulator") {
		t.Errorf("got %s, so the console would show its banner", got)
	}
	if got := requestEmulated(t, url, ops.APIKey, "51", "GET /cluster", ""); !strings.HasPrefix(got, "200") || strings.Contains(got, `"pid"`) {
		t.Errorf("got %s, want nodes without process IDs", got)
	}
}
