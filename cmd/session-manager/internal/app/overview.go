package app

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/outbox"
	"session-manager/node/ownership"
	"session-manager/router/api"
)

const (
	// offlineAfter is how long a linked account must be offline to need attention. A failover or a reconnection takes far less.
	offlineAfter = 5 * time.Minute
	// overviewBatchSize is the number of accounts that one query reads.
	overviewBatchSize = 2000

	// The overview of all accounts reads a row for each. It is reused for overviewReuse times as long as that took, so that polling costs a
	// large cluster little, and a small one always gets current figures.
	overviewReuse  = 20
	maxOverviewAge = 30 * time.Second
)

// overviewCache holds the latest overview of all accounts. Receiving from it takes the turn to compute the next one.
type overviewCache chan cachedOverview

type cachedOverview struct {
	overview *account.Overview
	expires  time.Time
}

func newOverviewCache() overviewCache {
	c := make(overviewCache, 1)
	c <- cachedOverview{}
	return c
}

func (c overviewCache) get(ctx context.Context, compute func() (*account.Overview, error)) (*account.Overview, error) {
	var cached cachedOverview
	select {
	case cached = <-c:
		defer func() { c <- cached }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if start := time.Now(); !start.Before(cached.expires) {
		o, err := compute()
		if err != nil {
			return nil, err
		}
		cached = cachedOverview{o, start.Add(min(overviewReuse*time.Since(start), maxOverviewAge))}
	}
	return cached.overview, nil
}

// Overview summarizes the given accounts, or all accounts for nil.
func (a *app) Overview(ctx context.Context, among []ownership.Cliente) (*account.Overview, error) {
	if among != nil {
		return a.computeOverview(ctx, among)
	}
	return a.overviews.get(ctx, func() (*account.Overview, error) { return a.computeOverview(ctx, nil) })
}

func (a *app) computeOverview(ctx context.Context, among []ownership.Cliente) (o *account.Overview, err error) {
	o = &account.Overview{AsOf: time.Now(), States: make(map[account.State]int)}
	if restore := a.identity.get().Copy.Restore; restore.Suspended {
		o.SuspendedSince = restore.At
	}
	if o.Messages, err = a.store.Counters.Hourly(ctx, among); err != nil {
		return nil, err
	}
	if o.FailingWebhooks, err = a.store.Webhooks.Failing(ctx, among); err != nil {
		return nil, err
	}
	if o.MissedEvents, err = a.store.Webhooks.WithMissedEvents(ctx, among, o.AsOf.Add(-account.OverviewHours*time.Hour)); err != nil {
		return nil, err
	}
	stuck, err := a.store.Problems.StuckOutboxes(ctx, among, outbox.StuckAfter)
	if err != nil {
		return nil, err
	}
	o.StuckOutboxes.Add(stuck...)
	limits, err := a.store.Problems.ChatLimits(ctx, among)
	if err != nil {
		return nil, err
	}
	failures, err := a.store.Counters.Failures(ctx, among)
	if err != nil {
		return nil, err
	}
	o.FailedMessages.Add(failures...)
	waiting, err := a.store.Problems.WaitingChats(ctx, among)
	if err != nil {
		return nil, err
	}
	o.WaitingChats.Add(waiting...)
	gaps, err := a.store.Problems.IncompleteGaps(ctx, among)
	if err != nil {
		return nil, err
	}
	o.IncompleteGaps.Add(gaps...)

	undelivered, err := a.store.Problems.UndeliveredEvents(ctx, among, o.AsOf.Add(-account.OverviewHours*time.Hour))
	if err != nil {
		return nil, err
	}
	o.UndeliveredEvents.Add(undelivered...)

	full, err := a.store.Problems.FullAccounts(ctx, among)
	if err != nil {
		return nil, err
	}
	o.FullAccounts.Add(full...)
	for _, p := range o.FullAccounts.Items {
		a.usage.Recheck(ownership.Cliente(p.Cliente))
	}

	offline := make(map[int64]bool)
	err = a.accounts().each(ctx, among, func(info *api.Account) {
		addToOverview(o, info, limits[info.Cliente])
		a.lostItemKeys.addTo(&o.OutboxesWithoutKey, info)
		a.lostBridgeKeys.addTo(&o.BridgesWithoutKey, info)
		if info.State != account.Ready {
			offline[int64(info.Cliente)] = true
		}
	})
	if err != nil {
		return nil, err
	}

	waits, err := a.addPauses(ctx, o, among)
	if err != nil {
		return nil, err
	}
	return o, a.addExpiringBatches(ctx, o, among, offline, waits)
}

// countMessages counts messages for the overview. err is the error of a failed one.
func (a *app) countMessages(c ownership.Cliente, counts account.MessageCounts, err error) {
	if err != nil {
		if f, ok := api.DescribeSendError(err); ok {
			counts.LastError = f.Code.Name
		}
	}
	a.store.Counters.Add(c, counts)
}

// each calls visit for the given accounts that exist, or for all accounts if among is nil.
func (a accountLister) each(ctx context.Context, among []ownership.Cliente, visit func(*api.Account)) error {
	var info api.Account
	for after := ownership.Cliente(0); ; after = info.Cliente {
		var entries []account.Record
		var err error
		if among == nil {
			entries, err = a.store.Accounts.Accounts(ctx, after, overviewBatchSize)
		} else {
			entries, err = a.store.Accounts.Among(ctx, among)
		}
		for i := range entries {
			info = a.describe(&entries[i])
			visit(&info)
		}
		if err != nil || among != nil || len(entries) < overviewBatchSize {
			return err
		}
	}
}

// addToOverview counts an account, and lists it if it needs attention. limitedUntil is the end of its limit on new chats, if it has one.
func addToOverview(o *account.Overview, a *api.Account, limitedUntil time.Time) {
	if a.IsTentative() { // GET /sessions leaves it out too
		return
	}
	o.States[a.State]++
	if a.Activity.PhoneOffline && a.Phone != "" && !a.Stopped {
		o.OfflinePhones.Add(account.Problem{Cliente: int64(a.Cliente), Label: a.Label, Since: a.Activity.PhoneSilentSince()})
	}
	if a.Pairing.Method == account.ByPasskey && a.State == account.QRRequired {
		o.WaitingPasskeys.Add(account.Problem{Cliente: int64(a.Cliente), Label: a.Label})
	}
	if a.Plan.Suspended {
		o.SuspendedAccounts.Add(account.Problem{Cliente: int64(a.Cliente), Label: a.Label, Since: a.Plan.SuspendedAt})
	}

	p := account.Problem{Cliente: int64(a.Cliente), Label: a.Label, Reason: a.Problem().Message}
	switch {
	case a.StopCause().Code != "":
		p.Since = a.OfflineSince
		o.Offline.Add(p)
	case a.Stopped:
	case a.State == account.DisconnectedBanned:
		p.BannedUntil = a.BannedUntil
		if a.Restriction.Code != 0 {
			p.Reason, p.Since = a.Restriction.Reason, a.Restriction.Since
		}
		o.Restricted.Add(p)
	case hasLostLink(a):
		p.Reason = a.Unlinked.Message
		o.Unlinked.Add(p)
	case a.State == account.Error, a.Phone != "" && !a.OfflineSince.IsZero() && o.AsOf.Sub(a.OfflineSince) >= offlineAfter:
		p.Since = a.OfflineSince
		o.Offline.Add(p)
	case !limitedUntil.IsZero():
		p.Reason = "WhatsApp allows no new chats until " + limitedUntil.Format("2006-01-02 15:04 MST")
		o.Restricted.Add(p)
	}
}
