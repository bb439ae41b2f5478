package router

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// A person's data can be deleted while the account is offline. The status shows whether the deletion is complete, and
// the request is audited.
func TestForgetPerson(t *testing.T) {
	t.Parallel()
	w := newFixture()
	var outcome error
	w.move(51, account.OwnerLocation{Mine: true})
	w.session = &funcSession{newFakeSession(account.Snapshot{State: account.Reconnecting}), func(c account.Command) error {
		if forget, ok := c.(*account.ForgetPerson); !ok || forget.Who != "+54 9 11 5555 0001" {
			return fmt.Errorf("%T %+v", c, c)
		}
		return outcome
	}}
	r := start(t, w, nil)
	forget := func() response {
		return fetch(t, "DELETE", "http://"+r.public+"/contacts/%2B54%209%2011%205555%200001/data", "", "X-Cliente-Id: 51")
	}
	for _, c := range []struct {
		err  error
		code int
		want string
	}{
		{nil, 204, ""},
		{fmt.Errorf("%w: it goes on", ownership.ErrUnknownOutcome), 504, "repeat the request until it returns 204"},
		{fmt.Errorf("%w: nobody", account.ErrInvalidRecipient), 400, "INVALID_RECIPIENT"},
		{account.ErrStoreUnavailable, 503, "STORE_UNAVAILABLE"},
	} {
		outcome = c.err
		if got := forget(); got.code != c.code || !strings.Contains(got.body, c.want) {
			t.Errorf("%v: %d %s", c.err, got.code, got.body)
		}
	}
	w.known = false
	if got := forget(); got.code != 404 {
		t.Errorf("unknown account: got %d %s, want 404", got.code, got.body)
	}
	r.admin.Wait()
	if len(w.fakeStore.audit) != 2 || w.fakeStore.audit[0].Method != "DELETE" || w.fakeStore.audit[0].Path != "/contacts/*0001/data" {
		t.Errorf("got the audit entries %+v", w.fakeStore.audit)
	}
}

func TestForgetPersonSaysWhetherCopiesAreLeft(t *testing.T) {
	t.Parallel()
	for err, pending := range map[error]bool{nil: false, account.ErrStoreUnavailable: true} {
		w := newFixture()
		w.fakeStore.eraseErr = err
		w.move(51, account.OwnerLocation{Mine: true})
		w.session = &funcSession{newFakeSession(account.Snapshot{State: account.Ready}), func(account.Command) error { return nil }}
		got := fetch(t, "DELETE", "http://"+start(t, w, nil).public+"/contacts/5491155550001/data", "", "X-Cliente-Id: 51")
		if reason := got.header.Get("X-Session-Error"); got.code != 204 || strings.Contains(reason, "ERASURE_PENDING") != pending {
			t.Errorf("%v: got %d with %q, want 204 and pending = %v", err, got.code, reason, pending)
		}
	}
}

func TestUnresolvedNumberIsReportedInAHeader(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.move(51, account.OwnerLocation{Mine: true})
	w.session = &funcSession{newFakeSession(account.Snapshot{State: account.Reconnecting}), func(c account.Command) error {
		return json.Unmarshal([]byte(`{"Unresolved":true}`), c)
	}}
	r := start(t, w, nil)

	for _, route := range []string{"DELETE /contacts/5491155550001/data", "PUT /opt-outs/5491155550001", "DELETE /opt-outs/5491155550001"} {
		method, path, _ := strings.Cut(route, " ")
		got := fetch(t, method, "http://"+r.public+path, "", cliente)
		if reason := got.header.Get("X-Session-Error"); got.code >= 300 || !strings.Contains(reason, "NUMBER_NOT_RESOLVED") {
			t.Errorf("%s: got %d with %q", route, got.code, reason)
		}
	}
}
