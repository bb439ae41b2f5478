package endtoend_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

var statusRoutes = []string{"/status", "/qr-code", "/qr", "/api/whatsapp/N/status", "/api/session-manager/sessions/sender_N"}

// looksUnpaired reports whether a response describes an account that was never paired.
func looksUnpaired(status int, body string) bool {
	return status == 404 || strings.Contains(body, "INITIALIZING") || strings.Contains(body, `"init"`) ||
		strings.Contains(body, `"phone_number":null`)
}

// pollUntilReady polls every status route for every account until it reports READY. It fails the test if any response
// looks unpaired.
func (f *fixture) pollUntilReady(nodes []*cluster.Node, accounts []ownership.Cliente) {
	f.t.Helper()
	ctx := testCtx(f.t)
	var wg sync.WaitGroup
	var mu sync.Mutex
	wrong, responses := map[string]int{}, 0
	for i, c := range accounts {
		for j, path := range statusRoutes {
			n := nodes[(i+j)%len(nodes)]
			wg.Go(func() {
				for ctx.Err() == nil {
					status, body, err := f.do(n, "GET", path, c)
					mu.Lock()
					responses++
					if err == nil && looksUnpaired(status, body) {
						wrong[fmt.Sprintf("%s: %d %s", path, status, body)]++
					}
					mu.Unlock()
					if err == nil && status != 503 && (strings.Contains(body, "READY") || strings.Contains(body, `"connected","qr_status"`)) {
						return
					}
					time.Sleep(5 * time.Millisecond)
				}
			})
		}
	}
	wg.Wait()
	if ctx.Err() != nil || len(wrong) > 0 {
		f.t.Errorf("%d responses, all READY: %v; responses that look unpaired: %v", responses, ctx.Err() == nil, wrong)
	}
}

// A paired account never looks unpaired, either during a takeover or after all nodes restart.
func TestPairedAccountNeverLooksUnpaired(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 8, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	victim := f.owner(51)
	owned := f.ownedBy(victim)
	survivors := func() (nodes []*cluster.Node) {
		for _, n := range f.Nodes() {
			if n != victim {
				nodes = append(nodes, n)
			}
		}
		return nodes
	}
	start := time.Now()
	logElapsed := func(what string) {
		t.Logf("%s: %v", what, time.Since(start).Round(time.Millisecond))
		start = time.Now()
	}
	victim.Kill()
	f.pollUntilReady(survivors(), owned)
	logElapsed("a takeover")
	f.must(victim.Restart(waitCtx(t)))
	logElapsed("back")
	for _, n := range f.Nodes() {
		n.Kill()
	}
	for _, n := range f.Nodes() {
		f.must(n.Restart(waitCtx(t)))
	}
	logElapsed("restarts")
	f.pollUntilReady(f.Nodes(), f.accounts)
	logElapsed("reads after the restarts")
	f.wantNoViolations(0)
}

// A permanent ban survives a failover and a restart of all nodes. The account can't pair until POST /session/restart
// lifts the ban, which works at any node and may be repeated.
func TestBanSurvivesFailoverAndRestart(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 2, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	const banned = ownership.Cliente(51)
	number := cluster.NumberOf(banned)
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Fail, Number: number, Code: 406}))
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Drop, Number: number}))
	checkBanned := func(what string) {
		t.Helper()
		for _, n := range f.Nodes() {
			if !n.Running() {
				continue
			}
			f.must(testkit.Await(waitCtx(t), what, func(context.Context) (bool, string, error) {
				status, body, err := f.do(n, "GET", "/status", banned)
				return err == nil && status == 200 && strings.Contains(body, "DISCONNECTED_BANNED"), fmt.Sprint(status, body, err), nil
			}))
			if status, body, err := f.do(n, "GET", "/api/session-manager/sessions/sender_N", banned); err != nil ||
				!strings.Contains(body, `"status":"error"`) || !strings.Contains(body, `"last_error_code":"BANNED","last_error_message":"406`) {
				t.Errorf("%s: %d %s, %v", what, status, body, err)
			}
			if status, body, err := f.do(n, "POST", "/api/session-manager/sessions/sender_N/qr", banned); err != nil || status != 500 ||
				!strings.Contains(body, "406") {
				t.Errorf("%s: %d %s, %v", what, status, body, err)
			}
			if status, body, err := f.do(n, "GET", "/qr-code", banned); err != nil || status != 409 {
				t.Errorf("%s: %d %s, %v", what, status, body, err)
			}
		}
	}
	checkBanned("the ban")
	f.must(f.Emulator.ClearFaults(waitCtx(t)))
	killed := f.owner(banned)
	killed.Kill()
	checkBanned("the ban after a failover")
	for _, n := range f.Nodes() {
		n.Kill()
	}
	for _, n := range f.Nodes() {
		f.must(n.Restart(waitCtx(t)))
	}
	checkBanned("the ban after a restart")
	for _, n := range f.Nodes() {
		status, body, err := f.do(n, "POST", "/session/restart", banned)
		var account struct {
			State string `json:"state"`
			Owner string `json:"owner"`
		}
		if err != nil || status != 200 || json.Unmarshal([]byte(body), &account) != nil || account.State == "DISCONNECTED_BANNED" ||
			f.Node(account.Owner) == nil {
			t.Errorf("restart at %s: %d %s, %v", n.Name(), status, body, err)
		}
	}
	ctx := testCtx(t)
	_, err := f.Pair(ctx, banned, number)
	f.must(err)
	f.send(f.Client(), banned, "after the ban")
	f.waitShownOnce(banned, "after the ban")
}
