package endtoend_test

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/proxy"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

const proxyPassword = "open5esame"

func startProxy(t *testing.T, address string) *proxy.Proxy {
	t.Helper()
	p, err := proxy.Start(address, "ali", proxyPassword)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

type settings map[string]any

// patchSettings changes the settings of an account and returns the response body.
func (f *fixture) patchSettings(n *cluster.Node, c ownership.Cliente, s settings) string {
	f.t.Helper()
	return f.mustDo(n, "PATCH", "/session/settings", c, s, 200, nil)
}

// An account connects through its own proxy from the first connection on, and its next owner uses the current setting.
// A proxy that is down affects only its own account.
func TestEachAccountHasItsProxy(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 3})
	other := f.accounts[0]
	const c = ownership.Cliente(81)
	n := f.Nodes()[0]
	port, err := ports.Reserve(ports.Loopback) // reserves the port while the proxy is down
	f.must(err)
	t.Cleanup(port.Close)
	first, second := startProxy(t, ""), startProxy(t, port.Address())

	shown := f.patchSettings(n, c, settings{"proxy": "socks5://ali:" + proxyPassword + "@" + first.Addr()})
	if strings.Contains(shown, proxyPassword) || !strings.Contains(shown, first.Addr()) {
		t.Errorf("got settings %s, want the proxy without its password", shown)
	}
	_, err = f.Pair(waitCtx(t), c, cluster.NumberOf(c))
	f.must(err)
	if first.Opened() < 2 { // one to pair, and one to log in
		t.Errorf("%d connections used the proxy, want at least 2", first.Opened())
	}
	f.send(f.Client(), c, "by a proxy")

	n = f.nonOwner(c)
	f.patchSettings(n, c, settings{"proxy": "http://ali:" + proxyPassword + "@" + second.Addr()})
	former := f.owner(c)
	before := first.Opened()
	former.Kill()
	f.waitFailover([]ownership.Cliente{c}, former)
	if second.Opened() == 0 || first.Opened() != before {
		t.Errorf("after the failover, %d connections used the new proxy and %d the old one; want only the new one",
			second.Opened(), first.Opened()-before)
	}
	f.must(former.Restart(waitCtx(t)))

	second.Close()
	n = f.nonOwner(c)
	testwait.Eventually(t, "the account to report PROXY_FAILED", func() bool {
		response := f.mustDo(n, "GET", "/session", c, nil, 200, nil)
		return strings.Contains(response, "PROXY_FAILED") && strings.Contains(response, "proxy")
	})
	for _, node := range f.Nodes() {
		if response := f.mustDo(node, "GET", "/health", c, nil, 200, nil); !strings.Contains(response, `"whatsapp":"reachable"`) {
			t.Errorf("%s: %s", node.Name(), response)
		}
	}
	f.send(f.Client(), other, "while another one's proxy is away")
	startProxy(t, port.Address())
	f.send(f.Client(), c, "the proxy is back")
	if logs := f.Tails(); strings.Contains(logs, proxyPassword) {
		t.Error("the proxy's password is in a log")
	}
	f.wantNoViolations(0)
}

// The owner applies settings that were changed at another node.
func TestOwnerAppliesSettings(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 3)
	c, other, waiter := f.accounts[0], f.accounts[1], f.accounts[2]
	n := f.nonOwner(c)
	for _, bad := range []any{
		settings{"proxy": "ftp://x"}, settings{"send_pace_ms": -1}, settings{"history": "all"}, settings{"hurry": true}, []int{1},
	} {
		if response := f.mustDo(n, "PATCH", "/session/settings", c, bad, 400, nil); !strings.Contains(response, "INVALID_SETTING") {
			t.Error(response)
		}
	}
	// The long pace can't elapse during the test, and the short one is quick to wait for.
	const longPace, shortPace = 10 * time.Minute, time.Second
	f.patchSettings(n, c, settings{"reject_calls": true, "mark_read": true, "send_pace_ms": longPace.Milliseconds()})
	f.patchSettings(n, waiter, settings{"reject_calls": true, "send_pace_ms": shortPace.Milliseconds()})

	call, err := f.Emulator.Call(waitCtx(t), f.ana, phone.CallRequest{To: cluster.NumberOf(c)})
	f.must(err)
	waiterCall, err := f.Emulator.Call(waitCtx(t), f.ana, phone.CallRequest{To: cluster.NumberOf(waiter)})
	f.must(err)
	ignored, err := f.Emulator.Call(waitCtx(t), f.ana, phone.CallRequest{To: cluster.NumberOf(other)})
	f.must(err)
	testwait.Eventually(t, "the calls to be rejected", func() bool {
		calls, err := f.Emulator.Calls(waitCtx(t), f.ana)
		f.must(err)
		states := make(map[string]string)
		for _, one := range calls {
			states[one.ID] = one.State
		}
		return states[call.ID] == "rejected" && states[waiterCall.ID] == "rejected" && states[ignored.ID] == "ringing"
	})

	id := f.sendInbound(c, "read me")
	testwait.Eventually(t, "the read receipt", func() bool {
		events, err := f.Emulator.Events(waitCtx(t), 0)
		f.must(err)
		for _, e := range events {
			if e.Kind == referee.KindReceipt && e.Number == cluster.NumberOf(c) && e.ID == id && e.Detail == "read" {
				return true
			}
		}
		return false
	})

	send := func(c ownership.Cliente, prefer string) (status int, after string) {
		t.Helper()
		request, err := http.NewRequest("POST", n.URL()+"/send", strings.NewReader(fmt.Sprintf(`{"to":%q,"message":"hola"}`, f.ana)))
		f.must(err)
		request.Header.Set("X-Cliente-Id", c.String())
		request.Header.Set("Prefer", prefer)
		response, err := http.DefaultClient.Do(request)
		f.must(err)
		defer response.Body.Close()
		_, _ = io.Copy(io.Discard, response.Body)
		return response.StatusCode, response.Header.Get("Retry-After")
	}
	if status, _ := send(c, ""); status != 200 {
		t.Errorf("first message: got status %d, want 200", status)
	}
	status, after := send(c, "")
	if seconds, err := strconv.Atoi(after); status != 429 || err != nil || seconds < 1 || seconds > int(1.5*longPace.Seconds())+1 {
		t.Errorf("second message: got status %d and Retry-After %q, want 429 and the remaining pace", status, after)
	}
	start := time.Now()
	if status, _ := send(waiter, ""); status != 200 {
		t.Errorf("first message: got status %d, want 200", status)
	}
	if status, _ := send(waiter, "respond-async, wait=20"); status != 200 || time.Since(start) < shortPace {
		t.Errorf("message with Prefer: wait: got status %d after %v, want 200 after the pace", status, time.Since(start))
	}
	f.send(f.Client(), other, "without a pace")
}
