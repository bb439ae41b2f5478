package router

import (
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// Any node can look up a number. The number is part of the path, which isn't forwarded, so it must reach the owner as
// an argument.
func TestContacts(t *testing.T) {
	t.Parallel()
	s := newFakeSession(account.Snapshot{State: account.Ready})
	s.contacts = []account.Contact{
		{Input: "+54 11", Exists: true, Phone: "5491155550001", LID: "9@lid",
			JID: "5491155550001@s.whatsapp.net", Business: "Eva"},
	}
	ownerFixture, otherFixture := newFixture(), newFixture()
	ownerFixture.session = s
	owner := start(t, ownerFixture, nil)
	ownerFixture.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
	other := start(t, otherFixture, func(c *Config) { c.Node = "n2" })
	otherFixture.move(51, account.OwnerLocation{Owner: "n1", Address: owner.peer})
	const eva = `"exists":true,"phone":"5491155550001","lid":"9@lid","jid":"5491155550001@s.whatsapp.net",` +
		`"business_name":"Eva","username":null}`
	for _, node := range []*testNode{owner, other} {
		for _, header := range []string{"X-Of: none", "Prefer: wait=1"} { // Prefer makes the request use HTTP instead of a frame
			s.resetCommands()
			got := fetch(t, "GET", "http://"+node.public+"/contacts/+54%2011%205555", "", cliente, header)
			if got.code != 200 || got.body != "{"+eva || s.commandLog() != "check +54 11 5555 " {
				t.Errorf("got %d %s with the commands %q", got.code, got.body, s.commandLog())
			}
		}
		got := fetch(t, "POST", "http://"+node.public+"/contacts/check", `{"numbers":["+54 11",5491155550001],"default_country":"ar"}`, cliente)
		want := `{"results":[{"input":"+54 11",` + eva + "]}"
		if got.code != 200 || got.body != want || !strings.HasSuffix(s.commandLog(), "check +54 11,5491155550001 AR") {
			t.Errorf("got %d %s with the commands %q", got.code, got.body, s.commandLog())
		}
	}
}

func (s *fakeSession) commandLog() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.commands, "; ")
}

func (s *fakeSession) resetCommands() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.commands = nil
}

// An invalid number is an error entry in a list, and 400 on its own. Temporary limits are 429 with Retry-After.
func TestContactLookupErrors(t *testing.T) {
	t.Parallel()
	s := newFakeSession(account.Snapshot{State: account.Ready})
	w := newFixture()
	w.session = s
	r := start(t, w, nil)
	w.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
	check := func(body string) response {
		return fetch(t, "POST", "http://"+r.public+"/contacts/check", body, cliente)
	}
	s.contacts = []account.Contact{{Input: "Eva", Err: account.ErrInvalidRecipient}}
	if got := check(`{"numbers":["Eva"]}`); got.code != 200 || !strings.Contains(got.body, `"error":{"code":"INVALID_RECIPIENT"`) {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	got := fetch(t, "GET", "http://"+r.public+"/contacts/Eva", "", cliente)
	if got.code != 400 || !strings.Contains(got.body, "INVALID_RECIPIENT") {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	many := `{"numbers":["1"` + strings.Repeat(`,"1"`, 50) + `]}`
	for _, body := range []string{
		"", "[]", "{}", `{"numbers":[]}`, `{"numbers":"1"}`, `{"numbers":[null]}`, many, `{"numbers":["1"],"default_country":5}`,
		`{"numbers":["11 5555 0001"],"country":"AR"}`, // ignoring the misspelled field would give a wrong result
	} {
		if got := check(body); got.code != 400 || !strings.Contains(got.body, "INVALID_REQUEST") {
			t.Errorf("%.40s: %d %s", body, got.code, got.body)
		}
	}
	for _, c := range []struct {
		err      error
		code     int
		wantText string
		wait     string
	}{
		{&account.ThrottledError{Remaining: 6500 * time.Millisecond}, 429, "WHATSAPP_RATE_LIMITED", "7"},
		{&account.DailyLimitError{Remaining: time.Hour}, 429, `"RATE_LIMITED"`, "3600"},
		{account.ErrInvalidCountry, 400, "INVALID_REQUEST", ""},
		{account.ErrNoResponse, 503, "WHATSAPP_UNAVAILABLE", "1"},
	} {
		s.mu.Lock()
		s.commandErr = c.err
		s.mu.Unlock()
		got := check(`{"numbers":["1"]}`)
		if got.code != c.code || !strings.Contains(got.body, c.wantText) || got.header.Get("Retry-After") != c.wait {
			t.Errorf("%v: %d %s %v", c.err, got.code, got.body, got.header)
		}
	}
}

// If lookups are throttled, a send gets 429 for as long as WhatsApp specifies. It never reports that the number isn't
// on WhatsApp.
func TestSendWhileLookupsAreThrottled(t *testing.T) {
	t.Parallel()
	s := newFakeSession(account.Snapshot{State: account.Ready})
	s.sendErr = &account.ThrottledError{Remaining: 42 * time.Second}
	w := newFixture()
	w.session = s
	r := start(t, w, nil)
	w.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
	got := fetch(t, "POST", "http://"+r.public+"/send", `{"to":"5491100000001","message":"hola"}`, cliente)
	if got.code != 429 || !strings.Contains(got.body, `"WHATSAPP_RATE_LIMITED"`) || !strings.Contains(got.body, `"retryable":true`) ||
		got.header.Get("Retry-After") != "42" {
		t.Errorf("unexpected response: %d %s %v", got.code, got.body, got.header)
	}
}

// If the owner runs an older release without the route, the response asks for an upgrade.
func TestContactLookupAtAnOlderOwner(t *testing.T) {
	t.Parallel()
	old, _ := stub(t, respond("404 Not Found"))
	r := start(t, ownedBy(old), nil)
	got := fetch(t, "GET", "http://"+r.public+"/contacts/5491100000001", "", cliente)
	if got.code != 503 || !strings.Contains(got.body, "upgrade all nodes") {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}
