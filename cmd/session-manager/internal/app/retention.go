package app

import (
	"context"
	"time"
)

// defaultEventsRetention outlasts a webhook's outage over a long weekend, without making the database an archive of conversations.
const defaultEventsRetention = 7 * 24 * time.Hour

// loadRetention decides how long this node keeps events, and logs it.
func (a *app) loadRetention(ctx context.Context) error {
	var source string
	err := a.opts.retryStartup(ctx, func() (err error) {
		if a.eventsRetention, source, err = a.chooseRetention(ctx); err != nil {
			a.reason.Set(err)
		}
		return err
	})
	if err != nil {
		return err
	}

	kept := "forever"
	if a.eventsRetention > 0 {
		kept = a.eventsRetention.String()
	}
	a.opts.Log.Info("keeping events", "retention", kept, "source", source)
	if a.eventsRetention == 0 && a.opts.AccountStorage == 0 {
		a.opts.Log.Warn("events are kept forever, so one account can fill the database; set --account-storage")
	}
	return nil
}

// chooseRetention returns the retention of events, and where it comes from. The database remembers the flag, because one start without it
// would otherwise delete what the operator meant to keep.
func (a *app) chooseRetention(ctx context.Context) (_ time.Duration, source string, _ error) {
	ctx, cancel := context.WithTimeout(ctx, a.store.DB.Timeout)
	defer cancel()
	if flag := a.opts.EventsRetention; flag != nil {
		return *flag, "flag", a.store.Pruner.PutRetention(ctx, *flag)
	}

	last, ok, err := a.store.Pruner.Retention(ctx)
	if ok && (last == 0 || last > defaultEventsRetention) {
		return last, "database", err
	}
	return defaultEventsRetention, "default", err
}
