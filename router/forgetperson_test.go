package router

import (
	"fmt"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// A person is forgotten also where the account isn't connected. The answer says whether all is deleted, and the audit who has ordered it.
func TestForgetPerson(t *testing.T) {
	t.Parallel()
	w := newWorld()
	var outcome error
	w.move(51, account.OwnerLocation{Mine: true})
	w.session = &commanded{newFakeSession(account.Snapshot{State: account.Reconnecting}), func(c account.Command) error {
		if forget, ok := c.(*account.ForgetPerson); !ok || forget.Who != "+54 9 11 5555 0001" {
			return fmt.Errorf("%T %+v", c, c)
		}
		return outcome
	}}
	r := start(t, w, nil)
	forget := func() answer {
		return ask(t, "DELETE", "http://"+r.public+"/contacts/%2B54%209%2011%205555%200001/data", "", "X-Cliente-Id: 51")
	}
	for _, c := range []struct {
		err  error
		code int
		want string
	}{
		{nil, 204, ""},
		{fmt.Errorf("%w: it goes on", ownership.ErrUnknownOutcome), 504, "repeat this until it answers 204"},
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
		t.Errorf("of an account that there is not: %d %s", got.code, got.body)
	}
	r.admin.Wait()
	if len(w.books.acts) != 2 || w.books.acts[0].Method != "DELETE" {
		t.Errorf("the audit has %+v", w.books.acts)
	}
}
