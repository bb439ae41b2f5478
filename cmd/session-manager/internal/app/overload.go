package app

import (
	"context"
	"errors"
	"time"

	"session-manager/node/cluster/health"
)

const overloadInterval = 2 * time.Second

var errOverloaded = errors.New("sends arrive faster than it can send them, so they wait or get SERVER_BUSY")

// monitorOverload reports whether the node is overloaded, until ctx is done. Moving its accounts would only add to the load.
func (a *app) monitorOverload(ctx context.Context) {
	every(ctx, overloadInterval, func() {
		var err error
		if a.engine.IsOverloaded() {
			err = errOverloaded
		}
		a.leaser.RecordCheck(health.Overload, time.Now(), err)
	})
}
