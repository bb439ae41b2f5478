package webhook

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// failedAttempts returns the listed failures of account 51, and the number of listed successes.
func (n *node) failedAttempts(id string) (failed []account.WebhookAttempt, successes int) {
	n.Helper()
	list, err := n.service.Attempts(n.Context(), 51, id, false)
	if err != nil {
		n.Fatal(err)
	}
	failed = slices.DeleteFunc(list, func(a account.WebhookAttempt) bool { return a.Reason == "" })
	return failed, len(list) - len(failed)
}

func rejectAcks(c *call, _ context.Context) (int, []string) {
	if c.event.Event == account.EventAck {
		return http.StatusInternalServerError, []string{"Body", "KeyError:\x00\n 'text' " + strings.Repeat("x", 999)}
	}
	return http.StatusOK, nil
}

func TestAttemptsShowTheEventThatFailsAmongManyThatWork(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		id := n.addWebhook(51, hubURL, nil).ID
		n.setHandler(rejectAcks)

		bad := o.store(account.EventAck, fields{})
		for range 200 {
			o.write("ana", "hi")
		}
		time.Sleep(10 * time.Second)

		failed, successes := n.failedAttempts(id)
		if len(failed) != 3 || successes != maxSuccesses || failed[1].Retrying {
			t.Fatalf("got %d successes and the failures %+v", successes, failed)
		}
		last := failed[0]
		if last.EventID != bad.ID || last.Status != 500 || last.Try != 3 || last.NextTry.Sub(last.At) != time.Minute {
			t.Errorf("the last failure is %+v", last)
		}
		if r := last.Response; !strings.HasPrefix(r.Text, "KeyError: 'text' x") || len(r.Text) > maxErrorText || r.IsPublic {
			t.Errorf("the response is %+v", r)
		}

		o.ForgetAttempts()
		if failed, successes = n.failedAttempts(id); len(failed) != 1 || failed[0].Response.Text != "" || successes > 0 {
			t.Errorf("after an erasure: %d successes and the failures %+v", successes, failed)
		}
	})
}

func TestErasedEventIsNeitherListedNorADeadLetter(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		id := n.addWebhook(51, hubURL, nil).ID
		n.setHandler(rejectAcks)
		o.store(account.EventAck, fields{})
		time.Sleep(10 * time.Second)

		c.fakeStore.mu.Lock()
		c.logs[51] = nil
		c.letters = nil
		c.fakeStore.mu.Unlock()
		o.ForgetAttempts()
		if failed, _ := n.failedAttempts(id); len(failed) > 0 {
			t.Errorf("the attempts are %+v", failed)
		}

		time.Sleep(time.Hour)
		if dead, _ := c.fakeStore.DeadLetters(t.Context(), id, 51, 0, 10); len(dead) > 0 {
			t.Errorf("the dead letters are %+v", dead)
		}
	})
}

func TestAttemptsListEveryEventThatIsRetried(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		id := n.addWebhook(51, hubURL, nil).ID
		n.setHandler(rejectAcks)
		for range 2 * maxFailures {
			o.store(account.EventAck, fields{})
		}

		for i, change := range []func(){func() {}, o.release, func() { n.own(51) }} {
			change()
			time.Sleep(5 * time.Second)
			failed, _ := n.failedAttempts(id)
			retried := slices.DeleteFunc(failed, func(a account.WebhookAttempt) bool { return !a.Retrying || a.Event != account.EventAck })
			if len(retried) != 2*maxFailures {
				t.Errorf("step %d lists %d events", i, len(retried))
			}
		}
	})
}
