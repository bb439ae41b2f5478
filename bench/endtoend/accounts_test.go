package endtoend_test

import (
	"encoding/json"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// listed is an account as GET /sessions and GET /session show it.
type listed struct {
	Cliente ownership.Cliente `json:"cliente_id"`
	State   string            `json:"state"`
	Phone   *string           `json:"phone"`
	Owner   *string           `json:"owner"`
	Desired string            `json:"desired"`
}

// session asks a node for one account, nil: there is none.
func (w *world) session(n *cluster.Node, c ownership.Cliente) *listed {
	w.t.Helper()
	status, body, err := w.told(n, "GET", "/session", c)
	w.must(err)
	if status == 404 {
		return nil
	}
	var s listed
	if status != 200 {
		w.t.Fatalf("GET /session: %d %s", status, body)
	}
	w.must(json.Unmarshal([]byte(body), &s))
	return &s
}

// ordered gives an order at a node, and checks the status of its answer.
func (w *world) ordered(n *cluster.Node, method, path string, c ownership.Cliente, want int) string {
	w.t.Helper()
	status, body, err := w.told(n, method, path, c)
	w.must(err)
	if status != want {
		w.t.Fatalf("%s %s: %d %s, want %d", method, path, status, body, want)
	}
	return body
}

// An account is listed, stopped, started, logged out and deleted from nodes that do not own it. What was ordered outlives its owner.
func TestAccountIsOrdered(t *testing.T) {
	t.Parallel()
	w := begin(t, 3, cluster.Options{Nodes: 3})
	c := w.clientes[0]
	owner := w.owner(c)
	var other *cluster.Node
	for _, n := range w.Nodes() {
		if n != owner {
			other = n
		}
	}
	testwait.Eventually(t, "all are listed as READY", func() bool {
		_, body, err := w.told(other, "GET", "/sessions?state=READY", c)
		w.must(err)
		return strings.Count(body, `"state":"READY"`) == 3
	})
	if s := w.session(other, c); s.Owner == nil || *s.Owner != owner.Name() || s.Phone == nil || *s.Phone != cluster.NumberOf(c) {
		t.Errorf("%+v", s)
	}

	w.ordered(other, "POST", "/session/stop", c, 200)
	w.ordered(other, "POST", "/session/stop", c, 200)
	missed := w.write(c, "while it is stopped")
	if body := w.ordered(other, "POST", "/send", c, 400); !strings.Contains(body, "INVALID_REQUEST") {
		t.Error(body)
	}
	owner.Kill()
	testwait.Eventually(t, "it stays stopped at its next owner", func() bool {
		status, body, err := w.told(other, "GET", "/status", c)
		return err == nil && status == 200 && strings.Contains(body, `"state":"NOT_INITIALIZED"`)
	})
	testwait.Eventually(t, "it is listed as stopped", func() bool { // which is stored a moment later
		s := w.session(other, c)
		return s.Desired == "stopped" && s.State == "NOT_INITIALIZED"
	})

	w.ordered(other, "POST", "/session/start", c, 200)
	w.took(c, missed)
	w.send(w.Client(owner), c, "after the start")

	w.ordered(other, "POST", "/disconnect", c, 200) // as the newest hub does it
	w.ordered(other, "POST", "/connect", c, 200)
	testwait.Eventually(t, "it is started again", func() bool { return w.session(other, c).State == "READY" })

	w.ordered(other, "POST", "/session/logout", c, 200)
	if s := w.session(other, c); s == nil || s.Phone != nil || s.State != "DISCONNECTED_LOGOUT" {
		t.Errorf("right after the logout: %+v", s)
	}
	_, err := w.Pair(waitCtx(t), c, cluster.NumberOf(c))
	w.must(err)

	w.ordered(other, "DELETE", "/session", c, 204)
	if s := w.session(other, c); s != nil {
		t.Errorf("right after the deletion: %+v", s)
	}
	testwait.Eventually(t, "there is nothing to delete", func() bool { // the other node may not know yet that it has no owner
		status, _, err := w.told(other, "DELETE", "/session", c)
		return err == nil && status == 404
	})
	w.ask(other, "PATCH", "/session/settings", c, map[string]bool{"mark_read": true}, 200, nil)
	_, err = w.Pair(waitCtx(t), c, cluster.NumberOf(c))
	w.must(err)
	if set := w.ask(other, "GET", "/session/settings", c, nil, 200, nil); !strings.Contains(set, `"mark_read":true`) {
		t.Errorf("what was set after the deletion has gone with it: %s", set)
	}
	w.send(w.Client(owner), c, "paired anew")
	w.clean(0)
}
