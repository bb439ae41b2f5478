package api

import (
	"context"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/router/call"
)

// phoneSession is a READY session whose commands fail with err.
type phoneSession struct {
	account.Session
	err      error
	commands int
}

func (*phoneSession) Snapshot() account.Snapshot { return account.Snapshot{State: account.Ready} }
func (*phoneSession) Changed() <-chan struct{}   { return nil }
func (*phoneSession) Wake()                      {}

func (s *phoneSession) Do(context.Context, account.Command) error {
	s.commands++
	return s.err
}

func askPhone(t *testing.T, route int, body string, s *phoneSession) call.Response {
	action := new(Handler).historyRoutes()[route]
	args := []call.Arg{{Name: "chat", Value: "5491100000001"}, {Name: "id", Value: "A"}}
	req := &call.Request{Action: &action, Body: []byte(body), Args: args}
	return action.Owner(t.Context(), req, s)
}

const historyRoute, recoverRoute = 0, 1

func TestRequestsToThePhoneAreValidated(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		route  int
		body   string
		status int
	}{
		{historyRoute, ``, 202},
		{historyRoute, `{"before":null}`, 202},
		{historyRoute, `{"before":"3A01"}`, 202},
		{historyRoute, `{"before":""}`, 400},
		{historyRoute, `{"before":true}`, 400},
		{historyRoute, `{"before":"a b"}`, 400},
		{historyRoute, `{"count":5}`, 400},
		{historyRoute, `[1]`, 400},
		{recoverRoute, `{"chat":"5491100000001"}`, 202},
		{recoverRoute, ``, 400},
		{recoverRoute, `{}`, 400},
		{recoverRoute, `{"chat":"5491100000001","before":"A"}`, 400},
	} {
		s := new(phoneSession)
		if resp := askPhone(t, c.route, c.body, s); resp.Status != c.status || (s.commands == 1) != (c.status == 202) {
			t.Errorf("route %d with %q: got %d and %d commands, want %d", c.route, c.body, resp.Status, s.commands, c.status)
		}
	}
}

func TestErrorsOfRequestsToThePhone(t *testing.T) {
	t.Parallel()
	for err, code := range map[error]string{
		account.ErrNoHistoryAnchor: "NO_HISTORY_ANCHOR", account.ErrNoSuchMessage: "MESSAGE_NOT_FOUND",
		account.ErrMessageReadable: "MESSAGE_READABLE", account.ErrRecoveryClosed: "RECOVERY_WINDOW_CLOSED",
		account.ErrNotRecoverable: "MESSAGE_NOT_RECOVERABLE", account.ErrNoPhoneSession: "PHONE_AWAY",
	} {
		if resp := askPhone(t, historyRoute, "", &phoneSession{err: err}); !strings.Contains(string(resp.Body), `"`+code+`"`) {
			t.Errorf("%v: got %s, want %s", err, resp.Body, code)
		}
	}
	resp := askPhone(t, historyRoute, "", &phoneSession{err: &account.HistoryPendingError{Remaining: 40 * time.Second}})
	if resp.Status != 429 || resp.RetryAfter != 40 {
		t.Errorf("got %d with Retry-After %d, want 429 with 40", resp.Status, resp.RetryAfter)
	}
}
