package router

import (
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// A cliente that is asked for without end is refused what is too much, on every route and by every way, and
// all others are answered as ever.
func TestFaultB7OneClienteKeepsNobodyWaiting(t *testing.T) {
	t.Parallel()
	two := owner(t, func(c *Config) { c.Limits.InFlight = 4 })
	release := sticky(t, two)
	two.world.move(52, account.OwnerLocation{Owner: "n2", Mine: true})
	r := streaming(t, two, nil)
	r.world.move(52, account.OwnerLocation{Owner: "n2", Address: two.peer})
	var all sync.WaitGroup
	defer all.Wait()
	defer release()
	sends := func(at string, n int) {
		for range n {
			all.Go(func() { ask(t, "POST", "http://"+at+"/send", body, cliente) })
		}
	}
	sends(two.public, 2)
	sends(r.public, 2)
	testwait.Eventually(t, "as many as may are under way", func() bool { return len(two.world.session.(*fakeSession).messages()) == 4 })
	for _, at := range []string{two.public, two.trusted, r.public} {
		for _, request := range []struct{ method, path string }{
			{"POST", "/send"}, {"GET", "/status"}, {"GET", "/qr"}, {"GET", "/qr-code"}, {"POST", "/connect"},
			{"GET", "/api/session-manager/sessions/sender_51"}, {"POST", "/api/session-manager/sessions/sender_51/qr"}, {"GET",
				"/api/whatsapp/51/status"},
		} {
			got := ask(t, request.method, "http://"+at+request.path, body, cliente)
			if got.code != 503 || !strings.Contains(got.body, "SESSION_BUSY") || got.header.Get("Retry-After") == "" {
				t.Errorf("%s %s: %d %s", request.method, request.path, got.code, got.body)
			}
		}
		if got := ask(t, "GET", "http://"+at+"/status", "", "X-Cliente-Id: 52"); got.code != 200 {
			t.Errorf("another cliente: %d %s", got.code, got.body)
		}
	}
}

// The router counts who waits by the caller's key: one that has its share is refused at once, and another still waits.
func TestFaultB7WaitingIsCountedByKey(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t)
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	r := start(t, w, func(c *Config) { c.Keys, c.Limits.Waiting, c.Limits.Look = set, 4, never }) // a share is one place
	status := func(key string) answer {
		return ask(t, "GET", "http://"+r.public+"/status", "", "X-Cliente-Id: 52", "X-API-Key: "+key)
	}
	var waiting sync.WaitGroup
	defer waiting.Wait()
	waits := func(key string, taken int64) {
		waiting.Go(func() {
			if got := status(key); got.code != 200 {
				t.Errorf("one that has waited: %d %s", got.code, got.body)
			}
		})
		testwait.Eventually(t, "a request waits", func() bool { return r.waiting.Load() == taken })
	}
	waits(all, 1)
	if got := status(all); got.code != 503 || !strings.Contains(got.body, "too many requests wait") {
		t.Errorf("a second one with the same key: %d %s", got.code, got.body)
	}
	waits(some, 2)
	w.move(52, account.OwnerLocation{Owner: "n1", Mine: true})
}

// The operator's routes have a bound of their own.
func TestFaultB7OperatorsRoutesAreBounded(t *testing.T) {
	t.Parallel()
	r := start(t, newWorld(), func(c *Config) { c.Limits.Operator = 1 })
	r.operators.Take("", 1, 1, 1)
	for _, request := range [][2]string{{"GET", "/cluster"}, {"GET", "/metrics"}, {"GET", "/owners/51"}, {"PUT", "/drains/n1"}} {
		if got := ask(t, request[0], "http://"+r.public+request[1], ""); got.code != 503 || got.header.Get("Retry-After") == "" {
			t.Errorf("%v: %d %s", request, got.code, got.body)
		}
	}
	r.operators.GiveBack("", 1)
	if got := ask(t, "GET", "http://"+r.public+"/cluster", ""); got.code != 200 {
		t.Errorf("%d %s", got.code, got.body)
	}
}

// However many requests for webhooks a tenant has under way, operators get their answers, and so do other tenants.
func TestTenantsLeaveRoomToOthers(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t)
	r := start(t, newWorld(), func(c *Config) { c.Keys, c.Limits.Operator = set, 8 })
	for r.tenants.Take("front", 1, 8, 2) { // as many as one key may have
	}
	for _, row := range []struct {
		path, key string
		code      int
	}{{"/webhooks", some, 503}, {"/webhooks", all, 200}, {"/cluster", all, 200}, {"/keys", all, 200}} {
		if got := ask(t, "GET", "http://"+r.public+row.path, "", "X-Cliente-Id: 52", "X-API-Key: "+row.key); got.code != row.code {
			t.Errorf("%s: %d %s, want %d", row.path, got.code, got.body, row.code)
		}
	}
}

// Whatever happens, reads are answered in their own time, by 503: to look twice changes nothing.
func TestFaultD4ReadsAreAnsweredInTime(t *testing.T) {
	t.Parallel()
	limits := func(c *Config) {
		c.Limits.Look, c.Limits.Answer = 100*time.Millisecond, never
	}
	silent, _ := stub(t, silence)
	w := newWorld()
	w.at[51] = account.OwnerLocation{Owner: "n2", Address: silent}             // it stands still
	w.at[52] = account.OwnerLocation{Owner: "n3", Address: reservedAddress(t)} // it is away
	w.at[53] = account.OwnerLocation{}                                         // nobody's, and no taker
	r := start(t, w, limits)
	for _, c := range []ownership.Cliente{51, 52, 53} {
		for _, request := range []struct{ method, path string }{
			{"GET", "/status"}, {"GET", "/qr"}, {"GET", "/qr-code"}, {"POST", "/connect"}, {"GET",
				"/api/session-manager/sessions/sender_" + c.String()},
			{"POST", "/api/session-manager/sessions/sender_" + c.String() + "/qr"}, {"GET", "/api/whatsapp/" + c.String() + "/status"},
		} {
			got := ask(t, request.method, "http://"+r.public+request.path, "", "X-Cliente-Id: "+c.String())
			if got.code != 503 || got.header.Get("Retry-After") == "" || !strings.Contains(got.body, "OWNER_UNAVAILABLE") {
				t.Errorf("%d: %s %s: %d %s", c, request.method, request.path, got.code, got.body)
			}
		}
	}
}

// The promise is kept by the defaults, with something left for the way.
func TestFaultD4Defaults(t *testing.T) {
	t.Parallel()
	r := start(t, newWorld(), func(c *Config) { c.Limits = Limits{} })
	for route, want := range map[string]time.Duration{"GET /status": 4500, "GET /api/session-manager/sessions/sender_51": 4500,
		"POST /connect": 4500, "POST /api/session-manager/sessions/sender_51/qr": 4500, "POST /send": 25000} {
		method, path, _ := strings.Cut(route, " ")
		action, _ := r.table.Find([]byte(method), []byte(path))
		if got := r.cfg.Limits.of(action); got >= want*time.Millisecond || got < want*time.Millisecond*4/5 {
			t.Errorf("%s: %v, promised %v ms", route, got, want)
		}
	}
}

// A key, and a cliente, get so many requests a second, and others are not the worse for it.
func TestRateLimit(t *testing.T) {
	t.Parallel()
	w := newWorld()
	for _, c := range []ownership.Cliente{51, 52} {
		w.at[c] = account.OwnerLocation{Owner: "n1", Mine: true}
	}
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	r := start(t, w, func(c *Config) { c.Limits.Rate = 0.01 }) // one, and the next after 100 s
	url := "http://" + r.public + "/status"
	if got := ask(t, "GET", url, "", cliente); got.code != 200 {
		t.Errorf("the first: %d %s", got.code, got.body)
	}
	if got := ask(t, "GET", url, "", cliente); got.code != 429 || !strings.Contains(got.body, "RATE_LIMITED") ||
		got.header.Get("Retry-After") == "" {
		t.Errorf("the second: %d %s", got.code, got.body)
	}
	if got := ask(t, "GET", url, "", "X-Cliente-Id: 52"); got.code != 200 {
		t.Errorf("another cliente's: %d %s", got.code, got.body)
	}
}
