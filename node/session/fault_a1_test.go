package session

import (
	"context"
	"fmt"
	"testing"

	"session-manager/node/account"
	"session-manager/node/session/internal/lifecycle"
)

// A rejected ratchet update ends the connection, but isn't reported as a store failure.
func TestRejectedRatchetUpdateHasOwnErrorCode(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	for cause, code := range map[error]string{
		fmt.Errorf("the ratchet has moved on: %w", context.Canceled): lifecycle.CodeUnanswered,
		fmt.Errorf("a statement: %w", account.ErrStoreUnavailable):   account.CodeStoreUnavailable,
		fmt.Errorf("a statement: %w", account.ErrStoreFailed):        account.CodeStoreFailed,
	} {
		connCtx, cancel := context.WithCancelCause(s.conn.Context())
		cancel(cause)
		if end, ok := s.canceledEnding(connCtx).(lifecycle.Lost); !ok || end.Code != code {
			t.Errorf("%v: got %+v, want %s", cause, end, code)
		}
	}
}
