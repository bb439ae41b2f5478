package receive

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/payload"
	"session-manager/node/session/internal/conn"
)

// A process that was paused beyond its lease must not send anything to WhatsApp.
func TestNoCallIsRejectedAfterTheLease(t *testing.T) {
	lease := ownership.NewLease(1, time.Now().Add(-time.Hour), time.Minute, time.Second)
	cs := NewCalls(&conn.Conn{Hold: ownership.NewHold(t.Context(), 51, ownership.Token{Generation: 1, Revision: 1}, lease)}, nil, nil)
	if err := cs.reject(t.Context(), nil, &payload.Call{ID: "A"}, payload.CallRejected); !errors.Is(err, ownership.ErrLeaseLost) {
		t.Errorf("%v", err)
	}
}
