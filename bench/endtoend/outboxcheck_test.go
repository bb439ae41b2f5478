package endtoend_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
)

func TestOutboxCheckGivesVerdicts(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		customer := f.addPhone("Customer")
		stranger := f.addPhone("Stranger")
		f.hear(customer, "hello")
		f.deliver(stranger, "no answer")
		f.call("POST", "/opt-outs", object{"numbers": []string{"5491155550106"}}, 200, nil)

		var got struct {
			Results []struct {
				Verdict string
				NewChat bool `json:"new_chat"`
			}
		}
		to := []string{withoutNine(customer), customer, stranger, "+54 11 15 5555-0106", "51988880103", "5,49116E+12", "98888-0107", ""}
		response := f.call("POST", "/outbox/check", object{"to": to, "default_country": "BR"}, 200, &got)
		want := "[{ok false} {repeated false} {ok true} {opted_out false} {ambiguous false} {rounded false} {incomplete false} {invalid false}]"
		if fmt.Sprint(got.Results) != want {
			t.Errorf("got %s, want %s", response, want)
		}
	})
}

// The console reads national numbers by this country, also for a batch that is queued while the account is stopped.
func TestOutboxCheckNamesTheCountryOfAStoppedAccount(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1}).withOutbox()
	f.call("POST", "/session/stop", nil, 200, nil)
	f.restartWith(f.Nodes()) // leaves the account without an owner

	if got := f.call("POST", "/outbox/check", object{"to": []string{}}, 200, nil); !strings.Contains(got, `"account_country":"AR"`) {
		t.Errorf("got %s, want the country AR", got)
	}

	f.c++
	if got := f.call("POST", "/outbox/check", object{"to": []string{}}, 200, nil); strings.Contains(got, "account_country") {
		t.Errorf("got %s, want no country for an unknown account", got)
	}
}

func TestOutboxCheckForecastsTheEnd(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		at := time.Now().Add(72 * time.Hour).Truncate(time.Second)
		f.set(settings{"outbox_pace_ms": 8000, "new_chats_per_day": 10}) // 10 seconds on average
		f.enqueue(textTo(f.ana, "ahead", object{"send_at": at}))
		f.enqueue(textTo(f.ana, "behind", nextWeek()))

		for newChats, want := range map[int]time.Duration{0: 300 * time.Second, 5: 300 * time.Second, 25: 48 * time.Hour} {
			var got struct {
				EndsAt time.Time `json:"ends_at"`
			}
			draft := object{"items": 30, "new_chats": newChats, "send_at": at}
			f.call("POST", "/outbox/check", object{"to": []string{}, "forecast": draft}, 200, &got)
			if got.EndsAt.Sub(at) != want {
				t.Errorf("with %d new chats, the batch takes %v, want %v", newChats, got.EndsAt.Sub(at), want)
			}
		}
	})
}

func TestOutboxWarnsAboutNumbers(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		for _, c := range []struct{ to, query, stored, warning string }{
			{"(51) 98888-0103", "", "(51) 98888-0103", "+51988880103"},
			{"(51) 98888-0103", "?default_country=BR", "5551988880103", ""},
			{"98888-0107", "?default_country=BR", "55988880107", "incomplete"},
			{"34 612 34 56 78", "?default_country=BR", "5534612345678", "numbering plan"},
			{"+55 011 98888-0109", "", "+55 011 98888-0109", ""},
			{"123456789012@lid", "", "123456789012@lid", ""},
		} {
			var got struct {
				To      string
				Warning string `json:"number_warning"`
			}
			f.call("POST", "/outbox"+c.query, textTo(c.to, "hello", nextWeek()), 202, &got)
			if got.To != c.stored || !strings.Contains(got.Warning, c.warning) || c.warning == "" && got.Warning != "" {
				t.Errorf("got %+v, want %+v", got, c)
			}
		}
	})
}
