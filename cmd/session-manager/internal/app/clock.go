package app

import (
	"context"
	"fmt"
	"time"

	"session-manager/node/cluster/health"
)

const (
	clockInterval = 30 * time.Second
	// maxClockOffset is far more than synchronized clocks differ by, and far less than the 5 minutes for which webhook signatures are valid.
	maxClockOffset = 10 * time.Second
)

var (
	errClockAhead  = fmt.Errorf("more than %v ahead of the database's", maxClockOffset)
	errClockBehind = fmt.Errorf("more than %v behind the database's", maxClockOffset)
)

// monitorClock compares this node's clock with that of Postgres until ctx is done. SQLite has no clock of its own.
func (a *app) monitorClock(ctx context.Context) {
	if a.store.DB.Pool.Kind != "postgres" {
		return
	}

	every(ctx, clockInterval, func() {
		ctx, cancel := context.WithTimeout(ctx, a.store.DB.Timeout)
		defer cancel()

		start := time.Now()
		ofDatabase, err := a.store.DB.Now(ctx)
		if err != nil {
			return // the store's check reports that
		}

		if isConclusive, err := compareClocks(start, time.Now(), ofDatabase); isConclusive {
			a.leaser.RecordCheck(health.Clock, start, err)
		}
	})
}

// compareClocks judges a time that the database has read at an unknown moment between start and end. The result is conclusive only if it
// is the same for all those moments, so a slow statement neither raises nor clears a finding.
func compareClocks(start, end, ofDatabase time.Time) (isConclusive bool, err error) {
	minLead := start.Sub(ofDatabase)
	maxLead := end.Sub(ofDatabase)

	switch {
	case minLead > maxClockOffset:
		return true, errClockAhead
	case maxLead < -maxClockOffset:
		return true, errClockBehind
	}
	return minLead >= -maxClockOffset && maxLead <= maxClockOffset, nil
}
