package app

import (
	"context"
	"errors"
	"time"

	"session-manager/cmd/session-manager/internal/memory"
	"session-manager/node/cluster/health"
)

const (
	overloadInterval = 2 * time.Second
	// floodMemory is how long a flood of incoming messages explains an overload, which is reported for a while after its end.
	floodMemory = time.Minute
	// pendingSendSize is the memory of a waiting send: mostly its goroutine's stack and its connection's buffers.
	pendingSendSize = 100 << 10
)

var (
	errOverloaded = errors.New("sends arrive faster than it can send them, so they wait or get SERVER_BUSY; use the outbox for bulk messages")
	errFlooded    = errors.New("it is storing a flood of incoming messages, as after an outage, so sends wait or get SERVER_BUSY")
)

// monitorOverload reports whether the node is overloaded, until ctx is done. Moving its accounts would only add to the load.
func (a *app) monitorOverload(ctx context.Context) {
	var floodedAt time.Time
	every(ctx, overloadInterval, func() {
		if a.engine.IsFlooded() {
			floodedAt = time.Now()
		}

		var err error
		switch {
		case !a.engine.IsOverloaded():
		case time.Since(floodedAt) < floodMemory:
			err = errFlooded
		default:
			err = errOverloaded
		}
		a.leaser.RecordCheck(health.Overload, time.Now(), err)
	})
}

// maxPendingSends returns how many sends may wait on an overloaded node. They must leave connections for a load balancer's probes and for
// other requests, and memory for the accounts.
func (a *app) maxPendingSends() int {
	limit := a.fds.public * 3 / 4
	if hard, _ := memory.Read(); hard.Limit > 0 {
		limit = min(limit, int(hard.Limit/2/pendingSendSize))
	}
	return limit
}
