package endtoend_test

import (
	"encoding/json"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// accountInfo is an account in the response to GET /sessions or GET /session.
type accountInfo struct {
	Cliente ownership.Cliente `json:"cliente_id"`
	State   string            `json:"state"`
	Phone   *string           `json:"phone"`
	Owner   *string           `json:"owner"`
	Desired string            `json:"desired"`
}

// getAccount returns an account, or nil if it doesn't exist.
func (f *fixture) getAccount(n *cluster.Node, c ownership.Cliente) *accountInfo {
	f.t.Helper()
	status, body, err := f.do(n, "GET", "/session", c)
	f.must(err)
	if status == 404 {
		return nil
	}
	var s accountInfo
	if status != 200 {
		f.t.Fatalf("GET /session: %d %s", status, body)
	}
	f.must(json.Unmarshal([]byte(body), &s))
	return &s
}

// A node that doesn't own an account can list, stop, start, log out and delete it. The effect of a command survives a
// failover.
func TestAccountCommandsWorkAtAnyNode(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 3, cluster.Options{Nodes: 3})
	c := f.accounts[0]
	owner := f.owner(c)
	var other *cluster.Node
	for _, n := range f.Nodes() {
		if n != owner {
			other = n
		}
	}
	testwait.Eventually(t, "all accounts to be listed as READY", func() bool {
		_, body, err := f.do(other, "GET", "/sessions?state=READY", c)
		f.must(err)
		return strings.Count(body, `"state":"READY"`) == 3
	})
	if s := f.getAccount(other, c); s.Owner == nil || *s.Owner != owner.Name() || s.Phone == nil || *s.Phone != cluster.NumberOf(c) {
		t.Errorf("got %+v, want the owner and the phone number", s)
	}

	f.mustCommand(other, "POST", "/session/stop", c, 200)
	f.mustCommand(other, "POST", "/session/stop", c, 200)
	missed := f.sendInbound(c, "while it is stopped")
	if body := f.mustCommand(other, "POST", "/send", c, 400); !strings.Contains(body, "INVALID_REQUEST") {
		t.Error(body)
	}
	owner.Kill()
	testwait.Eventually(t, "the account to stay stopped at its next owner", func() bool {
		status, body, err := f.do(other, "GET", "/status", c)
		return err == nil && status == 200 && strings.Contains(body, `"state":"NOT_INITIALIZED"`)
	})
	testwait.Eventually(t, "the account to be listed as stopped", func() bool { // the state is stored asynchronously
		s := f.getAccount(other, c)
		return s.Desired == "stopped" && s.State == "NOT_INITIALIZED"
	})

	f.mustCommand(other, "POST", "/session/start", c, 200)
	f.waitAcked(c, missed)
	f.send(f.Client(owner), c, "after the start")

	f.mustCommand(other, "POST", "/disconnect", c, 200) // the route that the hub uses
	f.mustCommand(other, "POST", "/connect", c, 200)
	testwait.Eventually(t, "the account to reconnect", func() bool { return f.getAccount(other, c).State == "READY" })

	f.mustCommand(other, "POST", "/session/logout", c, 200)
	if s := f.getAccount(other, c); s == nil || s.Phone != nil || s.State != "DISCONNECTED_LOGOUT" {
		t.Errorf("after logout: got %+v, want DISCONNECTED_LOGOUT without a phone", s)
	}
	_, err := f.Pair(waitCtx(t), c, cluster.NumberOf(c))
	f.must(err)

	f.mustCommand(other, "DELETE", "/session", c, 204)
	if s := f.getAccount(other, c); s != nil {
		t.Errorf("after deletion: got %+v, want no account", s)
	}
	testwait.Eventually(t, "a second deletion to return 404", func() bool { // the node may still see an owner
		status, _, err := f.do(other, "DELETE", "/session", c)
		return err == nil && status == 404
	})
	f.mustDo(other, "PATCH", "/session/settings", c, map[string]bool{"mark_read": true}, 200, nil)
	_, err = f.Pair(waitCtx(t), c, cluster.NumberOf(c))
	f.must(err)
	if set := f.mustDo(other, "GET", "/session/settings", c, nil, 200, nil); !strings.Contains(set, `"mark_read":true`) {
		t.Errorf("got settings %s, want those that were set after the deletion", set)
	}
	f.send(f.Client(owner), c, "paired again")
	f.wantNoViolations(0)
}
