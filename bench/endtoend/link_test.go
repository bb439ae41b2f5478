package endtoend_test

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// linkResponse has the fields of the responses of POST /session/link and of the routes that its page calls.
type linkResponse struct {
	status               int
	URL, State, QR, Code string
	CodeActive           bool `json:"pairing_code_active"`
}

func (r linkResponse) token() string {
	_, token, _ := strings.Cut(r.URL, "#")
	return token
}

// doAs sends a request with an API key or a link token, and validates the response against the OpenAPI document.
func (f *fixture) doAs(n *cluster.Node, credential, route, body string, headers ...string) (r linkResponse) {
	f.t.Helper()
	method, path, _ := strings.Cut(route, " ")
	request, err := http.NewRequestWithContext(waitCtx(f.t), method, n.URL()+path, strings.NewReader(body))
	f.must(err)
	request.Close = true
	request.Header.Set("Authorization", "Bearer "+credential)
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		request.Header.Set(name, value)
	}
	response, err := http.DefaultClient.Do(request)
	f.must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	f.must(err)
	f.must(spec.load())
	operationID, err := spec.check(request, body, response, text)
	f.must(err)
	if f.operations != nil {
		f.operations.Store(operationID, true)
	}
	if r.status = response.StatusCode; len(text) > 0 {
		f.must(json.Unmarshal(text, &r))
	}
	return r
}

// createLink returns the response of POST /session/link at a node without API keys.
func (f *fixture) createLink(n *cluster.Node, c ownership.Cliente) (r linkResponse) {
	f.t.Helper()
	f.mustDo(n, "POST", "/session/link", c, object{"expires_in_seconds": 3600}, http.StatusCreated, &r)
	return r
}

// waitLinkStatus polls as the linking page does, until the response has the given state or error code.
func (f *fixture) waitLinkStatus(n *cluster.Node, token, want string) (r linkResponse) {
	f.t.Helper()
	testwait.Eventually(f.t, "the link's status "+want, func() bool {
		r = f.doAs(n, token, "GET /link/status", "")
		return r.State == want || r.Code == want
	})
	return r
}

// linkByCode links an account with the routes of the linking page.
func (f *fixture) linkByCode(n *cluster.Node, token string) {
	f.t.Helper()
	number := f.addPhone("Eva")
	_, err := f.Emulator.EnterCode(waitCtx(f.t), number, f.requestLinkCode(n, token, number))
	f.must(err)
	f.waitLinkStatus(n, token, "LINK_USED")
}

func (f *fixture) requestLinkCode(n *cluster.Node, token, number string) string {
	f.t.Helper()
	var r linkResponse
	testwait.Eventually(f.t, "a pairing code", func() bool {
		r = f.doAs(n, token, "POST /link/pairing-code", `{"phone":"`+number+`"}`)
		return r.status != http.StatusTooManyRequests && r.status != http.StatusServiceUnavailable
	})
	if r.status != http.StatusOK {
		f.t.Fatalf("got %+v, want a pairing code", r)
	}
	return r.Code
}

// requestLinkRoutes requests the routes of the hosted linking page, for TestOpenAPIIsWhatNodesDo.
func (f *fixture) requestLinkRoutes(n *cluster.Node, unlinked ownership.Cliente, number string) {
	f.t.Helper()
	token := f.createLink(n, unlinked).token()
	f.mustCommand(n, "GET", "/link", unlinked, http.StatusOK)
	f.mustCommand(n, "GET", "/link/page.js", unlinked, http.StatusOK)
	f.waitLinkStatus(n, token, "qr")
	f.requestLinkCode(n, token, number)
	f.mustCommand(n, "DELETE", "/session/link", unlinked, http.StatusNoContent)
	f.waitLinkStatus(n, token, "LINK_EXPIRED")
}

// A token ends with its API key, with the account, and when the account is linked in another way. It never reaches a log.
func TestLinkTokenEnds(t *testing.T) {
	t.Parallel()
	f, operator := startClusterWithKeys(t, 1)
	n, ops := f.Nodes()[0], f.Client()
	ops.APIKey = operator
	const c, header = ownership.Cliente(51), "X-Cliente-Id: 51"
	var tokens []string
	create := func(key string) string {
		t.Helper()
		tokens = append(tokens, f.doAs(n, key, "POST /session/link", "", header).token())
		f.waitLinkStatus(n, tokens[len(tokens)-1], "qr")
		return tokens[len(tokens)-1]
	}
	tenant, err := ops.CreateKey(waitCtx(t), "shop", "51", "control")
	f.must(err)
	revoked, deleted := create(tenant), create(operator)
	f.doAs(n, operator, "DELETE /keys/shop", "")
	f.waitLinkStatus(n, revoked, "LINK_EXPIRED")
	f.waitLinkStatus(n, deleted, "qr")
	f.must(ops.Command(waitCtx(t), "DELETE", "/session", c))

	used := create(operator)
	f.waitLinkStatus(n, deleted, "LINK_EXPIRED")
	f.requestLinkCode(n, used, f.addPhone("Eva"))
	_, err = cluster.Pair(waitCtx(t), ops, f.Emulator, c, cluster.NumberOf(c))
	f.must(err)
	f.waitLinkStatus(n, used, "LINK_USED")
	f.doAs(n, used, "GET /session", "", header) // logged as an unknown API key
	f.must(ops.Command(waitCtx(t), "POST", "/session/logout", c))
	create(operator)
	f.waitLinkStatus(n, used, "LINK_EXPIRED")

	log, err := os.ReadFile(n.LogPath()) // it has every entry of the audit log too
	f.must(err)
	for _, path := range []string{"/session/link", "/link/pairing-code"} {
		if !strings.Contains(string(log), path) {
			t.Errorf("%s is not audited", path)
		}
	}
	for _, token := range tokens {
		if strings.Contains(string(log), token[4:]) {
			t.Errorf("the log has the token %s", token)
		}
	}
}

// The node that created a token and owns its account dies. The token and its idempotency key work at the other node, which reports that
// the pairing code has ended.
func TestLinkTokenSurvivesFailover(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 0, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	const c = ownership.Cliente(51)
	f.waitQR(c)
	owner, other := f.owner(c), f.nonOwner(c)
	headers := []string{"X-Cliente-Id: 51", "Idempotency-Key: signup-7"}
	created := f.doAs(owner, "none", "POST /session/link", "", headers...)
	f.requestLinkCode(other, created.token(), f.ana)
	if !f.waitLinkStatus(other, created.token(), "qr").CodeActive {
		t.Error("the pairing code is not active")
	}
	owner.Kill()
	if retry := f.doAs(other, "none", "POST /session/link", "", headers...); retry != created {
		t.Errorf("the retry got %+v, want %+v", retry, created)
	}
	testwait.Eventually(t, "the pairing code to end", func() bool { return !f.waitLinkStatus(other, created.token(), "qr").CodeActive })
	f.linkByCode(other, created.token())
}
