package rivals

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"
)

func self(t *testing.T) string {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// get requests an account's status on a new connection.
func get(t *testing.T, address, account string) (status int, body string, header http.Header) {
	t.Helper()
	req, err := http.NewRequest(http.MethodGet, "http://"+address+"/status", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Close = true
	if account != "" {
		req.Header.Set("X-Cliente-Id", account)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	raw, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(raw), resp.Header
}

// mustStart starts a rival, and stops it when the test ends.
func mustStart(t *testing.T, r *Rival, err error) *Rival {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		r.Close()
		if !r.GroupGone() {
			t.Errorf("%s left processes", r.Name())
		}
	})
	return r
}

// Every proxy routes an account's requests to its node, and rejects unknown accounts.
func TestProxies(t *testing.T) {
	testbin.Slow(t)
	for name, run := range map[string]func(ctx context.Context, dir string, routes []Route) (*Rival, error){
		"nginx": Nginx, "haproxy": HAProxy,
		"naive": func(ctx context.Context, dir string, routes []Route) (*Rival, error) {
			return Naive(ctx, self(t), dir, routes)
		},
	} {
		t.Run(name, func(t *testing.T) {
			var routes []Route
			for node, accounts := range map[string][]string{"node1": {"51", "7"}, "node2": {"512"}} {
				s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					_, _ = io.WriteString(w, node+" "+r.URL.Path+" "+r.Header.Get("X-Cliente-Id"))
				}))
				defer s.Close()
				routes = append(routes, Route{Node: node, Address: s.Listener.Addr().String(), Clientes: accounts})
			}
			r, err := run(context.Background(), t.TempDir(), routes)
			r = mustStart(t, r, err)
			for account, want := range map[string]string{"51": "node1 /status 51", "7": "node1 /status 7", "512": "node2 /status 512"} {
				if status, body, _ := get(t, r.Address, account); status != http.StatusOK || body != want {
					t.Errorf("account %s: got %d %q, want %q", account, status, body, want)
				}
			}
			for _, account := range []string{"", "5", "5123"} {
				if status, body, _ := get(t, r.Address, account); status == http.StatusOK {
					t.Errorf("unknown account %q: got 200 %q", account, body)
				}
			}
			r.Close()
		})
	}
}

func TestExpress(t *testing.T) {
	testbin.Slow(t)
	r, err := Express(context.Background(), t.TempDir(), []string{"51", "7"})
	r = mustStart(t, r, err)
	const want = `{"cliente_id":51,"connected":true,"state":"READY","status":"READY","reconnection_attempts":0,` +
		`"max_reconnection_attempts":3,` +
		`"can_send_messages":true,"needs_qr":false,"is_recoverable":false,` +
		`"recommended_action":"Session operational - can send messages","qr_code_base64":null}`
	if status, body, _ := get(t, r.Address, "51"); status != http.StatusOK || body != want {
		t.Errorf("%d %s\nwant %s", status, body, want)
	}
	for account, want := range map[string]int{"": 400, "x": 400, "8": 404} {
		if status, body, _ := get(t, r.Address, account); status != want {
			t.Errorf("account %q: got %d %s, want %d", account, status, body, want)
		}
	}
}

func TestBare(t *testing.T) {
	a := Response{Headers: [][2]string{{"Content-Type", "application/json; charset=utf-8"}, {"X-Session-Owner", "a=b,c"}},
		Body: []byte(`{"a":1}`)}
	r, err := Bare(context.Background(), self(t), t.TempDir(), a)
	r = mustStart(t, r, err)
	status, body, header := get(t, r.Address, "51")
	if status != http.StatusOK || body != `{"a":1}` {
		t.Errorf("%d %s", status, body)
	}
	for _, h := range a.Headers {
		if header.Get(h[0]) != h[1] {
			t.Errorf("%s: %q, want %q", h[0], header.Get(h[0]), h[1])
		}
	}
}

func TestStartErrors(t *testing.T) {
	argv := func(words ...string) func(string) ([]string, error) {
		return func(string) ([]string, error) { return words, nil }
	}
	_, err := start(context.Background(), "broken", t.TempDir(), nil, argv("sh", "-c", "echo the reason; exit 3"))
	if err == nil || !strings.Contains(err.Error(), "the reason") || !strings.Contains(err.Error(), "exit status 3") {
		t.Errorf("%v", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if _, err = start(ctx, "slow", t.TempDir(), nil, argv("sleep", "60")); !errors.Is(err, context.Canceled) {
		t.Errorf("%v", err)
	}
	if _, err := find("no-such-program", "it"); !errors.Is(err, ErrMissing) || !strings.Contains(err.Error(), "install-dev-tools.sh it") {
		t.Errorf("%v", err)
	}
	if _, err := parsePairs([]string{"a=b", "c"}); !errors.Is(err, errNoPair) {
		t.Errorf("%v", err)
	}
}
