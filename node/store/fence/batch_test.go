package fence_test

import (
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// TestSharedWritesEndWithAnOwnership checks that ending an ownership doesn't wait for an unreachable database, even if
// other owners share the write.
func TestSharedWritesEndWithAnOwnership(t *testing.T) {
	const writeGrace = 300 * time.Millisecond

	bubble.Test(t, func(t *testing.T) {
		db := &database.Client{Timeout: time.Minute}
		lease := ownership.NewLease(1, time.Now(), time.Hour, time.Second)
		one := ownership.NewHold(t.Context(), 1, ownership.Token{Revision: 1}, lease)
		two := ownership.NewHold(t.Context(), 2, ownership.Token{Revision: 2}, lease)
		ctx, cancel := fence.WhileOwned(db, one, two)
		defer cancel()
		time.Sleep(10 * time.Second)
		if ctx.Err() != nil {
			t.Fatal("the context ended while both accounts were owned")
		}
		start := time.Now()
		two.End(ownership.ErrLeaseLost)
		<-ctx.Done()
		if took := time.Since(start); took != writeGrace {
			t.Errorf("the context ended %v after the ownership, want %v", took, writeGrace)
		}
		one.End(ownership.ErrReleased)
	})
}
