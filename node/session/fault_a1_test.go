package session

import (
	"context"
	"fmt"
	"testing"

	"session-manager/node/account"
	"session-manager/node/session/internal/lifecycle"
)

// A refused ratchet step ends the connection, but isn't reported as a failure of the store.
func TestFaultA1ARefusedStepHasAReasonOfItsOwn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	for cause, code := range map[error]string{
		fmt.Errorf("the ratchet has moved on: %w", context.Canceled): lifecycle.CodeUnanswered,
		fmt.Errorf("a statement: %w", account.ErrStoreUnavailable):   account.CodeStoreUnavailable,
		fmt.Errorf("a statement: %w", account.ErrStoreFailed):        account.CodeStoreFailed,
	} {
		link, cut := context.WithCancelCause(s.conn.Context())
		cut(cause)
		if end, ok := s.cutOff(link).(lifecycle.Lost); !ok || end.Code != code {
			t.Errorf("%v: %+v, want %s", cause, end, code)
		}
	}
}
