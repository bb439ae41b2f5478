package endtoend_test

import (
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
)

// While Postgres is down, sends fail with 503 and incoming messages stay unacknowledged. Both recover when it is back.
func TestStoreOutageLosesNoMessage(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 6, cluster.Options{Nodes: 2, Store: dedicatedPostgres})
	for _, c := range f.accounts {
		f.waitAcked(c, f.sendInbound(c, "before")) // establishes the Signal sessions
	}
	f.waitStoreIdle() // a session with a statement in flight would have to log in again
	logins := f.logins(f.accounts)
	f.Store.Server.Kill()
	inbound := make(map[int][]string)
	for n := range 3 {
		for i, c := range f.accounts[:3] {
			inbound[i] = append(inbound[i], f.sendInbound(c, fmt.Sprintf("letter %d", n)))
		}
	}
	for _, c := range f.accounts {
		_, err := f.Client().Send(waitCtx(t), c, f.message(c, "during"))
		var apiErr *cluster.APIError
		if !errors.As(err, &apiErr) || apiErr.Status != http.StatusServiceUnavailable {
			t.Errorf("send while the store is down: got %v, want 503", err)
		}
	}
	f.must(f.Store.Server.Run(waitCtx(t)))
	restarted := time.Now()
	for i, c := range f.accounts[:3] {
		for _, id := range inbound[i] {
			f.waitAcked(c, id)
		}
	}
	t.Logf("all incoming messages acknowledged %v after the restart", time.Since(restarted).Round(time.Millisecond))
	for _, c := range f.accounts {
		f.send(f.Client(), c, "during")
		f.waitShownOnce(c, "during")
	}
	now := f.logins(f.accounts)
	for _, c := range f.accounts[3:] { // these received nothing, so their sockets stayed open
		if number := cluster.NumberOf(c); now[number] != logins[number] {
			t.Errorf("account %s logged in %d more times, want 0", c, now[number]-logins[number])
		}
	}
	f.wantNoViolations(0)
}
