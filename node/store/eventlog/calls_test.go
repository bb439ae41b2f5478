package eventlog_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// TestRingingCallSurvivesATakeover checks that a call is found by its exact ID until it has ended.
func TestRingingCallSurvivesATakeover(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		put := func(a *store.Account, id, event string) {
			t.Helper()
			if err := a.Inbox.PutIncoming(ctx, account.Incoming{
				MessageID: id, Sender: storetest.Eva.LID.String(), SenderAlt: storetest.Eva.PN.String(), Timestamp: time.Now(), Event: event,
				JSON: []byte(`{"id":"` + strings.TrimSuffix(id, " ended") + `","chat":"1@lid"}`),
			}); err != nil {
				t.Fatal(err)
			}
		}
		put(a, "AB", account.EventCall)
		put(a, "CAB", account.EventCall)
		put(a, "CAB ended", account.EventCallEnded)
		next, _ := storetest.Acquire(t, s, 5, 20)
		if got, err := next.Messages.RingingCall(ctx, "AB"); err != nil || string(got) != `{"id":"AB","chat":"1@lid"}` {
			t.Errorf("%s, %v", got, err)
		}
		for _, id := range []string{"CAB", "B", "%", ""} {
			if got, err := next.Messages.RingingCall(ctx, id); !errors.Is(err, account.ErrNoCall) {
				t.Errorf("%q: %s, %v", id, got, err)
			}
		}
	})
}
