package router

import (
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// Any node says who has a number, whichever owns the account: the number stands in the path, which owners are not told.
func TestContacts(t *testing.T) {
	t.Parallel()
	s := newFakeSession(account.Snapshot{State: account.Ready})
	s.contacts = []account.Contact{
		{Input: "+54 11", Exists: true, Phone: "5491155550001", LID: "9@lid",
			JID: "5491155550001@s.whatsapp.net", Business: "Eva"},
	}
	owning, asking := newWorld(), newWorld()
	owning.session = s
	owner := start(t, owning, nil)
	owning.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
	other := start(t, asking, func(c *Config) { c.Node = "n2" })
	asking.move(51, account.OwnerLocation{Owner: "n1", Address: owner.peer})
	const eva = `"exists":true,"phone":"5491155550001","lid":"9@lid","jid":"5491155550001@s.whatsapp.net",` +
		`"business_name":"Eva","username":null}`
	for _, node := range []*running{owner, other} {
		for _, more := range []string{"X-Of: none", "Prefer: wait=1"} { // with which a request goes as a whole
			s.forget()
			got := ask(t, "GET", "http://"+node.public+"/contacts/+54%2011%205555", "", cliente, more)
			if got.code != 200 || got.body != "{"+eva || s.ordered() != "check +54 11 5555 " {
				t.Errorf("%d %s, asked for %q", got.code, got.body, s.ordered())
			}
		}
		got := ask(t, "POST", "http://"+node.public+"/contacts/check", `{"numbers":["+54 11",5491155550001],"default_country":"ar"}`, cliente)
		want := `{"results":[{"input":"+54 11",` + eva + "]}"
		if got.code != 200 || got.body != want || !strings.HasSuffix(s.ordered(), "check +54 11,5491155550001 AR") {
			t.Errorf("%d %s, asked for %q", got.code, got.body, s.ordered())
		}
	}
}

func (s *fakeSession) ordered() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.orders, "; ")
}

func (s *fakeSession) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.orders = nil
}

// What is no number is a row of a list, and a 400 alone. What can pass by itself is a 429 with its time.
func TestContactsRefused(t *testing.T) {
	t.Parallel()
	s := newFakeSession(account.Snapshot{State: account.Ready})
	w := newWorld()
	w.session = s
	r := start(t, w, nil)
	w.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
	check := func(body string) answer { return ask(t, "POST", "http://"+r.public+"/contacts/check", body, cliente) }
	s.contacts = []account.Contact{{Input: "Eva", Err: account.ErrInvalidRecipient}}
	if got := check(`{"numbers":["Eva"]}`); got.code != 200 || !strings.Contains(got.body, `"error":{"code":"INVALID_RECIPIENT"`) {
		t.Errorf("%d %s", got.code, got.body)
	}
	got := ask(t, "GET", "http://"+r.public+"/contacts/Eva", "", cliente)
	if got.code != 400 || !strings.Contains(got.body, "INVALID_RECIPIENT") {
		t.Errorf("%d %s", got.code, got.body)
	}
	many := `{"numbers":["1"` + strings.Repeat(`,"1"`, 50) + `]}`
	for _, body := range []string{
		"", "[]", "{}", `{"numbers":[]}`, `{"numbers":"1"}`, `{"numbers":[null]}`, many, `{"numbers":["1"],"default_country":5}`,
		`{"numbers":["11 5555 0001"],"country":"AR"}`, // without the country, nobody would have the number
	} {
		if got := check(body); got.code != 400 || !strings.Contains(got.body, "INVALID_REQUEST") {
			t.Errorf("%.40s: %d %s", body, got.code, got.body)
		}
	}
	for _, c := range []struct {
		err  error
		code int
		says string
		wait string
	}{
		{&account.ThrottledError{Left: 6500 * time.Millisecond}, 429, "WHATSAPP_RATE_LIMITED", "7"},
		{&account.SpentError{Left: time.Hour}, 429, `"RATE_LIMITED"`, "3600"},
		{account.ErrInvalidCountry, 400, "INVALID_REQUEST", ""},
		{account.ErrNoAnswer, 503, "WHATSAPP_UNAVAILABLE", "1"},
	} {
		s.mu.Lock()
		s.restart = c.err
		s.mu.Unlock()
		got := check(`{"numbers":["1"]}`)
		if got.code != c.code || !strings.Contains(got.body, c.says) || got.header.Get("Retry-After") != c.wait {
			t.Errorf("%v: %d %s %v", c.err, got.code, got.body, got.header)
		}
	}
}

// A text whose recipient cannot be looked up is refused for as long as WhatsApp says, and never as if nobody had the number.
func TestSendWhileLookupsAreThrottled(t *testing.T) {
	t.Parallel()
	s := newFakeSession(account.Snapshot{State: account.Ready})
	s.sendErr = &account.ThrottledError{Left: 42 * time.Second}
	w := newWorld()
	w.session = s
	r := start(t, w, nil)
	w.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
	got := ask(t, "POST", "http://"+r.public+"/send", `{"to":"5491100000001","message":"hola"}`, cliente)
	if got.code != 429 || !strings.Contains(got.body, `"WHATSAPP_RATE_LIMITED"`) || !strings.Contains(got.body, `"retryable":true`) ||
		got.header.Get("Retry-After") != "42" {
		t.Errorf("%d %s %v", got.code, got.body, got.header)
	}
}

// An owner of the release before does not know the route: the caller learns that, and nothing is said of the number.
func TestContactsAtAnOldNode(t *testing.T) {
	t.Parallel()
	old, _ := stub(t, respond("404 Not Found"))
	r := start(t, elsewhere(old), nil)
	got := ask(t, "GET", "http://"+r.public+"/contacts/5491100000001", "", cliente)
	if got.code != 503 || !strings.Contains(got.body, "upgrade all nodes") {
		t.Errorf("%d %s", got.code, got.body)
	}
}
