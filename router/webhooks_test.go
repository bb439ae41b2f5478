package router

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/events/webhook"
	"session-manager/node/ownership"
	"session-manager/router/admin"
)

// fakeWebhooks keeps a fixture's webhooks in memory.
type fakeWebhooks struct {
	mu   sync.Mutex // guards the fields below
	all  []account.Webhook
	from account.StartPoint
	err  error
}

func (w *fixture) webhooks() (admin.Webhooks, admin.Deliveries) {
	return &w.fakeWebhooks, &w.fakeWebhooks
}

func (s *fakeWebhooks) List(_ context.Context, c ownership.Cliente, offset int64, limit int) (own []account.Webhook, more bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.all {
		if w.Cliente == int64(c) {
			own = append(own, w)
		}
	}
	own = own[min(offset, int64(len(own))):]
	return own[:min(limit, len(own))], len(own) > limit, s.err
}

func (s *fakeWebhooks) Get(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error) {
	return s.Change(ctx, c, id, func(*account.Webhook) {})
}

func (s *fakeWebhooks) Create(_ context.Context, w account.Webhook, from account.StartPoint) (account.Webhook, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if strings.Contains(w.URL, "127.0.0.1") {
		return w, fmt.Errorf("%w: url: not public", account.ErrInvalidWebhook)
	}
	w.ID, w.Secret, w.CreatedAt = fmt.Sprintf("wh_%d", len(s.all)+1), "whsec_x", time.UnixMilli(1767530096000)
	s.all, s.from = append(s.all, w), from
	return w, s.err
}

func (s *fakeWebhooks) Change(_ context.Context, c ownership.Cliente, id string, change func(*account.Webhook)) (account.Webhook, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range s.all {
		if w := &s.all[i]; w.ID == id && (c == 0 || w.Cliente == int64(c)) {
			change(w)
			return *w, s.err
		}
	}
	return account.Webhook{}, account.ErrNoWebhook
}

func (s *fakeWebhooks) Delete(ctx context.Context, c ownership.Cliente, id string) error {
	_, err := s.Change(ctx, c, id, func(w *account.Webhook) { w.ID = "" })
	return err
}

func (s *fakeWebhooks) Rotate(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error) {
	return s.Change(ctx, c, id, func(w *account.Webhook) { w.Secret = "whsec_y" })
}

func (s *fakeWebhooks) Test(ctx context.Context, c ownership.Cliente, id, _ string) (*account.WebhookAttempt, error) {
	w, err := s.Get(ctx, c, id)
	response := account.ErrorResponse{Text: w.Metadata["response"], IsPublic: id == "wh_public"}
	return &account.WebhookAttempt{Status: 500, Reason: "the endpoint returned 500", Response: response}, err
}

func (*fakeWebhooks) Trace(context.Context, ownership.Cliente, bool, account.Event) ([]webhook.Trace, error) {
	return nil, nil
}

func (*fakeWebhooks) Failures(context.Context, ownership.Cliente, bool, []int64) ([]webhook.Trace, error) {
	return nil, nil
}

func (s *fakeWebhooks) Redrive(ctx context.Context, c ownership.Cliente, id, _ string) (int, error) {
	_, err := s.Get(ctx, c, id)
	return 3, err
}

func (s *fakeWebhooks) DeadLetters(ctx context.Context, c ownership.Cliente, id string, before int64, _ int) ([]account.Delivery, error) {
	_, err := s.Get(ctx, c, id)
	letter := account.Delivery{Number: before + 7, Cliente: 51, Events: []int64{9}, EventID: "evt_9", Tries: 5, Reason: "no",
		At: time.UnixMilli(0)}
	return []account.Delivery{letter}, err
}

func TestWebhookLifecycle(t *testing.T) {
	t.Parallel()
	w := newFixture()
	base := "http://" + start(t, w, nil).public + "/webhooks"
	config := `"url":"https://hub.example/","events":["message"],"headers":{},"metadata":{},"ignore":["@g.us"],"signature":"standard",` +
		`"format":"event","media":"link","timeout_seconds":0,`
	rest := `"reason":null,"created_at":"2026-01-04T12:34:56.000Z","failing_since":null,"last_answer":null,"waiting":0,"dead":0,` +
		`"retrying":0,"expired":0`
	for _, step := range []struct {
		what, method, path, body string
		code                     int
		want                     string
	}{
		{"make", "POST", "", `{"url":"https://hub.example/","events":["message"],"ignore":["@g.us"]}`, 201,
			`{"id":"wh_1","cliente_id":51,` + config + `"enabled":true,"paused":false,` + rest + `,"secret":"whsec_x"}`},
		{"the secret is shown once", "GET", "/wh_1", "", 200,
			`{"id":"wh_1","cliente_id":51,` + config + `"enabled":true,"paused":false,` + rest + `}`},
		{"list", "GET", "", "", 200,
			`{"webhooks":[{"id":"wh_1","cliente_id":51,` + config + `"enabled":true,"paused":false,` + rest + `}],"next_cursor":null}`},
		{"pause", "POST", "/wh_1/pause", "", 200, `{"id":"wh_1","cliente_id":51,` + config + `"enabled":true,"paused":true,` + rest + `}`},
		{"enabling also resumes", "PATCH", "/wh_1", `{"enabled":true}`, 200,
			`{"id":"wh_1","cliente_id":51,` + config + `"enabled":true,"paused":false,` + rest + `}`},
		{"rotate", "POST", "/wh_1/rotate-secret", "", 200, `{"id":"wh_1","cliente_id":51,` + config + `"enabled":true,"paused":false,` + rest +
			`,"secret":"whsec_y","former_secret_ends":"0001-01-01T00:00:00.000Z"}`},
		{"redrive", "POST", "/wh_1/redrive", "", 200, `{"redriven":3}`},
		{"deliveries", "GET", "/wh_1/deliveries?state=dead&limit=1&cursor=5", "", 200, `{"deliveries":[{"event_id":"evt_9","cliente_id":51,` +
			`"sequence":9,"state":"dead","tries":5,"status":null,"reason":"no","at":"1970-01-01T00:00:00.000Z"}],"next_cursor":"12"}`},
		{"delete", "DELETE", "/wh_1", "", 204, ""},
	} {
		if got := fetch(t, step.method, base+step.path, step.body, cliente); got.code != step.code || got.body != step.want {
			t.Errorf("%s: %d %s\nwant %d %s", step.what, got.code, got.body, step.code, step.want)
		}
	}
}

// A webhook shows its delivery failures and its timeout.
func TestFailingWebhookShowsItsState(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.all = []account.Webhook{{ID: "wh_1", Cliente: 51, FailingSince: time.UnixMilli(1767530096000), LastError: "the endpoint returned 404",
		Waiting:     7,
		Undelivered: account.Undelivered{Dead: 2}}}
	base := "http://" + start(t, w, nil).public + "/webhooks"
	want := `"failing_since":"2026-01-04T12:34:56.000Z","last_answer":"the endpoint returned 404","waiting":7,"dead":2,`
	for _, path := range []string{"", "/wh_1"} {
		if got := fetch(t, "GET", base+path, "", cliente); got.code != 200 || !strings.Contains(got.body, want) {
			t.Errorf("unexpected response: %d %s", got.code, got.body)
		}
	}
	if got := fetch(t, "PATCH", base+"/wh_1", `{"timeout_seconds":20}`, cliente); !strings.Contains(got.body, `"timeout_seconds":20`) {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}

// Each error has a code and a message.
func TestWebhookErrors(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.all = []account.Webhook{{ID: "wh_1", Cliente: 51}, {ID: "wh_2"}}
	base := "http://" + start(t, w, nil).public + "/webhooks"
	for _, row := range []struct {
		what, method, path, body, header string
		code                             int
		want                             string
	}{
		{"webhook of another account", "GET", "/wh_1", "", "X-Cliente-Id: 52", 404, "WEBHOOK_NOT_FOUND"},
		{"webhook for all accounts, with a header", "DELETE", "/wh_2", "", cliente, 404, "WEBHOOK_NOT_FOUND"},
		{"invalid account", "GET", "", "", "X-Cliente-Id: x", 400, "INVALID_HEADER"},
		{"private", "POST", "", `{"url":"http://127.0.0.1/"}`, cliente, 400, "INVALID_WEBHOOK"},
		{"a misspelt field", "POST", "", `{"url":"https://x/","event":["*"]}`, cliente, 400, "INVALID_REQUEST"},
		{"no JSON", "POST", "", `{`, cliente, 400, "INVALID_REQUEST"},
		{"invalid from", "POST", "", `{"url":"https://x/","from":"yesterday"}`, cliente, 400, "INVALID_WEBHOOK"},
		{"another account in the body", "POST", "", `{"url":"https://x/","cliente_id":52}`, cliente, 400, "INVALID_REQUEST"},
		{"another state", "GET", "/wh_1/deliveries?state=sent", "", cliente, 400, "INVALID_WEBHOOK"},
		{"no such route", "POST", "/wh_1/explode", "", cliente, 404, "NOT_FOUND"},
		{"no such method", "PUT", "", "", cliente, 405, "METHOD_NOT_ALLOWED"},
	} {
		got := fetch(t, row.method, base+row.path, row.body, row.header, "X-Request-Id: r7")
		var body struct {
			Error, Retryable bool
			Code, Message    string
			RequestID        string `json:"request_id"`
		}
		err := json.Unmarshal([]byte(got.body), &body)
		if err != nil || got.code != row.code || body.Code != row.want || !body.Error || body.Retryable || body.Message == "" {
			t.Errorf("%s: %d %s", row.what, got.code, got.body)
		}
		if row.want != "NOT_FOUND" && body.RequestID != "r7" {
			t.Errorf("%s: request_id %q", row.what, body.RequestID)
		}
	}
	w.err = errors.New("secret detail")
	got := fetch(t, "GET", base+"/wh_1", "", cliente)
	isRetryable := got.header.Get("Retry-After") != "" && strings.Contains(got.body, `"retryable":true`)
	if got.code != 503 || !isRetryable || strings.Contains(got.body, "detail") {
		t.Errorf("store unavailable: got %d %s, want a retryable 503 without details", got.code, got.body)
	}
}

// A key for some accounts can access only their webhooks.
func TestWebhookAccessByKey(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t) // some is for account 52
	r := start(t, newFixture(), func(c *Config) { c.Keys = set })
	for _, row := range []struct {
		key, header string
		code        int
	}{
		{all, "X-Cliente-Id: 51", 200}, {all, "X-Other: 1", 200}, {some, "X-Cliente-Id: 52", 200},
		{some, "X-Cliente-Id: 51", 403}, {some, "X-Other: 1", 200}, {"none", "X-Cliente-Id: 52", 401},
	} {
		if got := fetch(t, "GET", "http://"+r.public+"/webhooks", "", "X-API-Key: "+row.key, row.header); got.code != row.code {
			t.Errorf("%s, %s: %d, want %d", row.key, row.header, got.code, row.code)
		}
	}
}

func TestPatchWebhook(t *testing.T) {
	t.Parallel()
	const gone = "the endpoint returned 410"
	for name, c := range map[string]struct{ reason, body, want string }{
		"a new URL enables it after a 410":           {gone, `{"url":"https://new.example/"}`, `"enabled":true,"paused":false,"reason":null`},
		"the same URL doesn't":                       {gone, `{"url":"https://old.example/"}`, `"enabled":false,"paused":false,"reason":"the`},
		"an explicit enabled wins":                   {gone, `{"url":"https://new.example/","enabled":false}`, `"enabled":false`},
		"a manually disabled webhook stays disabled": {"", `{"url":"https://new.example/"}`, `"enabled":false`},
		"options are shown": {"", `{"max_attempts":4,"user_id_in_from":true}`,
			`"max_attempts":4,"user_id_in_from":true`},
	} {
		w := newFixture()
		w.all = []account.Webhook{{ID: "wh_1", Cliente: 51, URL: "https://old.example/", Reason: c.reason}}
		if got := fetch(t, "PATCH", "http://"+start(t, w, nil).public+"/webhooks/wh_1", c.body, cliente); !strings.Contains(got.body, c.want) {
			t.Errorf("%s: %d %s", name, got.code, got.body)
		}
	}
}
