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

// set changes the settings of a cliente, at a node that does not own it where there is an owner.
func (w *world) set(n *cluster.Node, c ownership.Cliente, s settings) string {
	w.t.Helper()
	return w.ask(n, "PATCH", "/session/settings", c, s, 200, nil)
}

// An account gets to WhatsApp by its own proxy: from its first connection on, at its next owner too, and by another one once that is set.
// One that is away is the account's trouble alone.
func TestEachAccountHasItsProxy(t *testing.T) {
	t.Parallel()
	w := begin(t, 1, cluster.Options{Nodes: 3})
	other := w.clientes[0]
	const c = ownership.Cliente(81)
	n := w.Nodes()[0]
	port, err := ports.Keep(ports.Loopback) // keeps the port while nothing listens there
	w.must(err)
	t.Cleanup(port.Close)
	first, second := startProxy(t, ""), startProxy(t, port.Address())

	shown := w.set(n, c, settings{"proxy": "socks5://ali:" + proxyPassword + "@" + first.Addr()})
	if strings.Contains(shown, proxyPassword) || !strings.Contains(shown, first.Addr()) {
		t.Errorf("the settings are shown as %s", shown)
	}
	_, err = w.Pair(waitCtx(t), c, cluster.NumberOf(c))
	w.must(err)
	if first.Opened() < 2 { // to pair, and to log in
		t.Errorf("%d connections went through the proxy", first.Opened())
	}
	w.send(w.Client(), c, "by a proxy")

	n = w.another(c)
	w.set(n, c, settings{"proxy": "http://ali:" + proxyPassword + "@" + second.Addr()})
	former := w.owner(c)
	before := first.Opened()
	former.Kill()
	w.back([]ownership.Cliente{c}, former)
	if second.Opened() == 0 || first.Opened() != before {
		t.Errorf("after the failover %d connections went through the new proxy, %d more through the old one",
			second.Opened(), first.Opened()-before)
	}
	w.must(former.Restart(waitCtx(t)))

	second.Close()
	n = w.another(c)
	testwait.Eventually(t, "the account says that its proxy is away", func() bool {
		answer := w.ask(n, "GET", "/session", c, nil, 200, nil)
		return strings.Contains(answer, "PROXY_FAILED") && strings.Contains(answer, "proxy")
	})
	for _, node := range w.Nodes() {
		if answer := w.ask(node, "GET", "/health", c, nil, 200, nil); !strings.Contains(answer, `"whatsapp":"reachable"`) {
			t.Errorf("%s: %s", node.Name(), answer)
		}
	}
	w.send(w.Client(), other, "while another one's proxy is away")
	startProxy(t, port.Address())
	w.send(w.Client(), c, "the proxy is back")
	if logs := w.Tails(); strings.Contains(logs, proxyPassword) {
		t.Error("the proxy's password is in a log")
	}
	w.clean(0)
}

// What is set for an account is done by its owner, whichever node was told.
func TestSettingsAreHeeded(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.SQLite, 3)
	c, other, waiter := w.clientes[0], w.clientes[1], w.clientes[2]
	n := w.another(c)
	for _, bad := range []any{
		settings{"proxy": "ftp://x"}, settings{"send_pace_ms": -1}, settings{"history": "all"}, settings{"hurry": true}, []int{},
	} {
		if answer := w.ask(n, "PATCH", "/session/settings", c, bad, 400, nil); !strings.Contains(answer, "INVALID_SETTING") {
			t.Error(answer)
		}
	}
	// The long pace can't elapse during the test, and the short one is quick to wait for.
	const longPace, shortPace = 10 * time.Minute, time.Second
	w.set(n, c, settings{"reject_calls": true, "mark_read": true, "send_pace_ms": longPace.Milliseconds()})
	w.set(n, waiter, settings{"reject_calls": true, "send_pace_ms": shortPace.Milliseconds()})

	call, err := w.Emulator.Call(waitCtx(t), w.ana, phone.Calling{To: cluster.NumberOf(c)})
	w.must(err)
	waiterCall, err := w.Emulator.Call(waitCtx(t), w.ana, phone.Calling{To: cluster.NumberOf(waiter)})
	w.must(err)
	ignored, err := w.Emulator.Call(waitCtx(t), w.ana, phone.Calling{To: cluster.NumberOf(other)})
	w.must(err)
	testwait.Eventually(t, "the call is rejected", func() bool {
		calls, err := w.Emulator.Calls(waitCtx(t), w.ana)
		w.must(err)
		states := make(map[string]string)
		for _, one := range calls {
			states[one.ID] = one.State
		}
		return states[call.ID] == "rejected" && states[waiterCall.ID] == "rejected" && states[ignored.ID] == "ringing"
	})

	id := w.write(c, "read me")
	testwait.Eventually(t, "the message is marked as read", func() bool {
		events, err := w.Emulator.Events(waitCtx(t), 0)
		w.must(err)
		for _, e := range events {
			if e.Kind == referee.KindReceipt && e.Number == cluster.NumberOf(c) && e.ID == id && e.Detail == "read" {
				return true
			}
		}
		return false
	})

	paced := func(c ownership.Cliente, prefer string) (status int, after string) {
		t.Helper()
		request, err := http.NewRequest("POST", n.URL()+"/send", strings.NewReader(fmt.Sprintf(`{"to":%q,"message":"hola"}`, w.ana)))
		w.must(err)
		request.Header.Set("X-Cliente-Id", c.String())
		request.Header.Set("Prefer", prefer)
		response, err := http.DefaultClient.Do(request)
		w.must(err)
		defer response.Body.Close()
		_, _ = io.Copy(io.Discard, response.Body)
		return response.StatusCode, response.Header.Get("Retry-After")
	}
	if status, _ := paced(c, ""); status != 200 {
		t.Errorf("the first message: %d", status)
	}
	status, after := paced(c, "")
	if seconds, err := strconv.Atoi(after); status != 429 || err != nil || seconds < 1 || seconds > int(1.5*longPace.Seconds())+1 {
		t.Errorf("a message right after another one: %d, Retry-After %q", status, after)
	}
	begun := time.Now()
	if status, _ := paced(waiter, ""); status != 200 {
		t.Errorf("first message: got status %d, want 200", status)
	}
	if status, _ := paced(waiter, "respond-async, wait=20"); status != 200 || time.Since(begun) < shortPace {
		t.Errorf("a message that may wait: %d, %v after the first", status, time.Since(begun))
	}
	w.send(w.Client(), other, "without a pace")
}
