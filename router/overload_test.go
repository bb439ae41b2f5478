package router

import (
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// An account at its limit of requests in flight is rejected on every route and port. Other accounts are unaffected.
func TestBusyAccountDoesNotBlockOthers(t *testing.T) {
	t.Parallel()
	second := startOwner(t, func(c *Config) { c.Limits.MaxInFlight = 4 })
	release := blockSends(t, second)
	second.fixture.move(52, account.OwnerLocation{Owner: "n2", Mine: true})
	r := startStreaming(t, second, nil)
	r.fixture.move(52, account.OwnerLocation{Owner: "n2", Address: second.peer})
	var all sync.WaitGroup
	defer all.Wait()
	defer release()
	sends := func(at string, n int) {
		for range n {
			all.Go(func() { fetch(t, "POST", "http://"+at+"/send", body, cliente) })
		}
	}
	sends(second.public, 2)
	sends(r.public, 2)
	testwait.Eventually(t, "the limit to be reached", func() bool { return len(second.fixture.session.(*fakeSession).messages()) == 4 })
	for _, at := range []string{second.public, second.trusted, r.public} {
		for _, request := range []struct{ method, path string }{
			{"POST", "/send"}, {"GET", "/status"}, {"GET", "/qr"}, {"GET", "/qr-code"}, {"POST", "/connect"},
			{"GET", "/api/session-manager/sessions/sender_51"}, {"POST", "/api/session-manager/sessions/sender_51/qr"}, {"GET",
				"/api/whatsapp/51/status"},
		} {
			got := fetch(t, request.method, "http://"+at+request.path, body, cliente)
			if got.code != 503 || !strings.Contains(got.body, "SESSION_BUSY") || got.header.Get("Retry-After") == "" {
				t.Errorf("%s %s: %d %s", request.method, request.path, got.code, got.body)
			}
		}
		if got := fetch(t, "GET", "http://"+at+"/status", "", "X-Cliente-Id: 52"); got.code != 200 {
			t.Errorf("another account: got %d %s, want 200", got.code, got.body)
		}
	}
}

// A tenant that has used its share of the waiting requests is rejected immediately, while another one can still wait.
func TestWaitingRequestsAreLimitedPerTenant(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t)
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	// each share is one request
	r := start(t, w, func(c *Config) { c.Keys, c.Limits.MaxWaiting, c.Limits.RequestTimeout = set, 2, never })
	accounts := map[string]string{all: "51", some: "52"}
	status := func(key string) response {
		return fetch(t, "GET", "http://"+r.public+"/status", "", "X-Cliente-Id: "+accounts[key], "X-API-Key: "+key)
	}
	var waiting sync.WaitGroup
	defer waiting.Wait()
	startWaiting := func(key string, taken int64) {
		waiting.Go(func() {
			if got := status(key); got.code != 200 {
				t.Errorf("waiting request: got %d %s, want 200", got.code, got.body)
			}
		})
		testwait.Eventually(t, "the request to wait", func() bool { return r.waiting.InUse() == taken })
	}
	startWaiting(all, 1)
	if got := status(all); got.code != 503 || !strings.Contains(got.body, "too many requests are waiting") {
		t.Errorf("second request of the same tenant: got %d %s, want 503", got.code, got.body)
	}
	startWaiting(some, 2)
	w.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
	w.move(52, account.OwnerLocation{Owner: "n1", Mine: true})
}

func TestOperatorRoutesHaveTheirOwnLimit(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), func(c *Config) { c.Limits.MaxOperator = 1 })
	r.operators.TryAcquire(fair.Holder{}, 1)
	for _, request := range [][2]string{{"GET", "/cluster"}, {"GET", "/metrics"}, {"GET", "/owners/51"}, {"PUT", "/drains/n1"}} {
		if got := fetch(t, request[0], "http://"+r.public+request[1], ""); got.code != 503 || got.header.Get("Retry-After") == "" {
			t.Errorf("%v: %d %s", request, got.code, got.body)
		}
	}
	r.operators.Release(fair.Holder{}, 1)
	if got := fetch(t, "GET", "http://"+r.public+"/cluster", ""); got.code != 200 {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}

// A tenant's webhook requests can't crowd out operators or other tenants.
func TestTenantCannotExhaustOperatorRoutes(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t)
	r := start(t, newFixture(), func(c *Config) { c.Keys, c.Limits.MaxOperator = set, 8 })
	for r.tenants.TryAcquire(fair.Holder{Key: "front"}, 1) { // use up the key's share
	}
	for _, row := range []struct {
		path, key string
		code      int
	}{{"/webhooks", some, 503}, {"/webhooks", all, 200}, {"/cluster", all, 200}, {"/keys", all, 200}} {
		if got := fetch(t, "GET", "http://"+r.public+row.path, "", "X-Cliente-Id: 52", "X-API-Key: "+row.key); got.code != row.code {
			t.Errorf("%s: %d %s, want %d", row.path, got.code, got.body, row.code)
		}
	}
}

// A read that reaches no owner gets 503 after RequestTimeout. It is never 504, because repeating a read is safe.
func TestReadsTimeOutWith503(t *testing.T) {
	t.Parallel()
	limits := func(c *Config) {
		c.Limits.RequestTimeout, c.Limits.SendTimeout = 100*time.Millisecond, never
	}
	silent, _ := stub(t, neverRespond)
	w := newFixture()
	w.locations[51] = account.OwnerLocation{Owner: "n2", Address: silent}             // never responds
	w.locations[52] = account.OwnerLocation{Owner: "n3", Address: reservedAddress(t)} // refuses connections
	w.locations[53] = account.OwnerLocation{}                                         // no owner, and no node accepts the account
	r := start(t, w, limits)
	for _, c := range []ownership.Cliente{51, 52, 53} {
		for _, request := range []struct{ method, path string }{
			{"GET", "/status"}, {"GET", "/qr"}, {"GET", "/qr-code"}, {"POST", "/connect"}, {"GET",
				"/api/session-manager/sessions/sender_" + c.String()},
			{"POST", "/api/session-manager/sessions/sender_" + c.String() + "/qr"}, {"GET", "/api/whatsapp/" + c.String() + "/status"},
		} {
			got := fetch(t, request.method, "http://"+r.public+request.path, "", "X-Cliente-Id: "+c.String())
			if got.code != 503 || got.header.Get("Retry-After") == "" || !strings.Contains(got.body, "OWNER_UNAVAILABLE") {
				t.Errorf("%d: %s %s: %d %s", c, request.method, request.path, got.code, got.body)
			}
		}
	}
}

// The default timeouts are a little below the response times that the API promises.
func TestDefaultTimeoutsMeetThePromisedTimes(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), func(c *Config) { c.Limits = Limits{} })
	for route, want := range map[string]time.Duration{"GET /status": 4500, "GET /api/session-manager/sessions/sender_51": 4500,
		"POST /connect": 4500, "POST /api/session-manager/sessions/sender_51/qr": 4500, "POST /send": 25000} {
		method, path, _ := strings.Cut(route, " ")
		action, _ := r.table.Find([]byte(method), []byte(path))
		if got := r.cfg.Limits.timeout(action); got >= want*time.Millisecond || got < want*time.Millisecond*4/5 {
			t.Errorf("%s: timeout is %v, want a little less than %v ms", route, got, want)
		}
	}
}

// The rate limit applies per key and per account, and doesn't affect others.
func TestRateLimit(t *testing.T) {
	t.Parallel()
	w := newFixture()
	for _, c := range []ownership.Cliente{51, 52} {
		w.locations[c] = account.OwnerLocation{Owner: "n1", Mine: true}
	}
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	r := start(t, w, func(c *Config) { c.Limits.Rate = 0.01 }) // one request every 100 s
	url := "http://" + r.public + "/status"
	if got := fetch(t, "GET", url, "", cliente); got.code != 200 {
		t.Errorf("first request: got %d %s, want 200", got.code, got.body)
	}
	if got := fetch(t, "GET", url, "", cliente); got.code != 429 || !strings.Contains(got.body, "RATE_LIMITED") ||
		got.header.Get("Retry-After") == "" {
		t.Errorf("second request: got %d %s, want 429", got.code, got.body)
	}
	if got := fetch(t, "GET", url, "", "X-Cliente-Id: 52"); got.code != 200 {
		t.Errorf("another account: got %d %s, want 200", got.code, got.body)
	}
}
