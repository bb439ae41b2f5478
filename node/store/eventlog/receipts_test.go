package eventlog

import (
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

func TestAckOfRejectedNewChatIncludesEndOfLimit(t *testing.T) {
	stamp := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	n := pendingReceipt{Receipt: account.Receipt{Ack: account.AckError, Code: account.RejectedReachout, At: stamp}}
	if payload := string(n.event("ID").Payload); strings.Contains(payload, "until") {
		t.Errorf("without a limit: %s", payload)
	}
	n.Until = stamp.Add(time.Hour)
	if payload := string(n.event("ID").Payload); !strings.Contains(payload, `"until":"2026-12-01T13:00:00.000Z"`) {
		t.Errorf("with a limit: %s", payload)
	}
}
