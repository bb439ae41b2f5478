package endtoend_test

import (
	"crypto/rand"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// queryFaults lists the temporary failures of the queries that precede a message to a new device.
var queryFaults = map[string]fault.Fault{
	"keys 429":           {XMLNS: "encrypt", Tag: "key", Code: 429, Backoff: 1},
	"keys 500":           {XMLNS: "encrypt", Tag: "key", Code: 500},
	"keys nested 429":    {XMLNS: "encrypt", Tag: "key", Code: 429, Backoff: 1, Nested: true},
	"keys unanswered":    {XMLNS: "encrypt", Tag: "key"},
	"devices 429":        {XMLNS: "usync", Code: 429, Backoff: 1},
	"devices 500":        {XMLNS: "usync", Code: 500},
	"devices nested 500": {XMLNS: "usync", Code: 500, Nested: true},
	"devices unanswered": {XMLNS: "usync"},
}

func TestMessageIsRetryableAfterAFailedQuery(t *testing.T) {
	t.Parallel()
	for name, failure := range queryFaults {
		t.Run(name, func(t *testing.T) {
			if failure.Code == 0 {
				testbin.Slow(t) // each attempt waits for its deadline
			}
			t.Parallel()
			f := joinShared(t, singleNode, 1).withOutbox()
			people := f.saveStoryContacts(f.node, f.c, 5)
			f.call("POST", "/contacts/check", object{"numbers": people}, http.StatusOK, nil) // so that no lookup meets the fault
			f.deliver(f.ana, "known")
			f.deliver(people[4], "known")

			viewers := people[3:]
			f.postDespite(failure, "/stories", object{"to": viewers, "message": "status"})
			for _, viewer := range viewers {
				if shown := f.statusesOf(viewer); len(shown) != 1 {
					t.Errorf("%s shows the statuses %+v, want one", viewer, shown)
				}
			}

			f.postDespite(failure, "/send", textTo(people[0], "direct"))
			f.wantChat(people[0], "direct")

			f.failNextQuery(failure)
			f.deliver(people[1], "queued")
			f.wantChat(people[1], "queued")

			group, err := f.Emulator.AddGroup(waitCtx(t), "Team", []string{cluster.NumberOf(f.c), f.ana, people[2]})
			f.must(err)
			f.postDespite(failure, "/send", textTo(group, "group"))
			f.wantChat(people[2], "group")
			f.wantChat(f.ana, "known", "group")
		})
	}
}

func TestMessageWaitsForTheKeysOfOneNewDevice(t *testing.T) {
	t.Parallel()
	f := joinShared(t, singleNode, 2).withOutbox()
	f.hear(f.ana, "hola") // Ana's phone is now known, but the account's own isn't
	f.postDespite(queryFaults["keys 500"], "/send", textTo(f.ana, "with a copy"))
	f.wantChat(f.ana, "with a copy")

	recipient := cluster.NumberOf(f.accounts[1])
	f.hear(recipient, "hola") // the phone is now known, but its linked device isn't
	f.postDespite(queryFaults["keys 500"], "/send", textTo(recipient, "to both"))
	f.wantChat(recipient, "to both")
}

func TestServerErrorForOnePhoneStopsOnlyAPrivateMessage(t *testing.T) {
	t.Parallel()
	f := joinShared(t, singleNode, 1).withOutbox()
	failure := fault.Fault{XMLNS: "encrypt", Tag: "key", Code: 500, Nested: true}
	f.postDespite(failure, "/send", textTo(f.ana, "private"))

	member := f.addPhone("Eva")
	group, err := f.Emulator.AddGroup(waitCtx(t), "Team", []string{cluster.NumberOf(f.c), f.ana, member})
	f.must(err)
	f.failNextQuery(failure)
	f.call("POST", "/send", textTo(group, "group"), http.StatusOK, nil)
	f.wantChat(f.ana, "private", "group")
	f.wantChat(member, "group") // the phone asks for the message again
}

func TestServerErrorForAllMembersOfAGroup(t *testing.T) {
	t.Parallel()
	failure := fault.Fault{XMLNS: "encrypt", Tag: "key", Code: 500, Nested: true}
	for name, send := range map[string]func(*outboxFixture, object){
		"is temporary if nothing was sent": func(f *outboxFixture, body object) { f.postDespite(failure, "/send", body) },
		"is no failure if WhatsApp has the message": func(f *outboxFixture, body object) {
			f.deliver(f.addPhone("Eva"), "hola") // the account's own phone is now known
			f.failNextQuery(failure)
			f.call("POST", "/send", body, http.StatusOK, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := joinShared(t, singleNode, 1).withOutbox()
			group, err := f.Emulator.AddGroup(waitCtx(t), "Team", []string{cluster.NumberOf(f.c), f.ana})
			f.must(err)

			send(f, textTo(group, "group"))
			f.wantChat(f.ana, "group")
		})
	}
}

func (f *outboxFixture) failNextQuery(failure fault.Fault) {
	f.t.Helper()
	failure.Kind = fault.IQ
	failure.Count = 1
	f.inject(failure)
}

// postDespite checks that a request gets a temporary error when a query fails, and that a retry with the same key succeeds.
func (f *outboxFixture) postDespite(failure fault.Fault, path string, body object) {
	f.t.Helper()
	key := rand.Text()
	post := func() (int, string) {
		status, response, err := f.doBody(f.node, "POST", path, f.c, string(f.marshal(body)), "Idempotency-Key", key)
		f.must(err)
		return status, response
	}
	want := "WHATSAPP_UNAVAILABLE"
	if failure.Code == http.StatusTooManyRequests {
		want = "WHATSAPP_RATE_LIMITED"
	}

	f.failNextQuery(failure)
	if status, response := post(); !strings.Contains(response, want) {
		f.t.Fatalf("POST %s %v: got %d %s, want %s", path, body, status, response, want)
	}
	if status, response := post(); status >= http.StatusMultipleChoices {
		f.t.Fatalf("POST %s %v: the retry got %d %s", path, body, status, response)
	}
}
