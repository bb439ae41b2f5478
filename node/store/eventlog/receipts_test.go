package eventlog_test

import (
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

func TestAckOfRejectedNewChatIncludesEndOfLimit(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	a, _, recorder := storetest.RecordedAccount(t, s, 5, 10)
	stamp := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)

	reject := func(id string, until time.Time) (payload string) {
		before := len(recorder.Published())
		a.Log.RecordReceipt(account.Receipt{
			MessageIDs: []string{id}, Chat: storetest.Ana, Ack: account.AckError, Code: account.RejectedReachout, At: stamp, Until: until,
		})
		recorder.WaitFor(t, "the ack", func() bool { return len(recorder.Published()) > before })
		return string(recorder.Published()[before].Payload)
	}

	if payload := reject("A", time.Time{}); strings.Contains(payload, "until") {
		t.Errorf("without a limit: %s", payload)
	}
	if payload := reject("B", stamp.Add(time.Hour)); !strings.Contains(payload, `"until":"2026-12-01T13:00:00.000Z"`) {
		t.Errorf("with a limit: %s", payload)
	}
}
