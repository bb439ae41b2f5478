package batches

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// forecast predicts when one item leaves, if the account is online and its settings stay as they are.
type forecast struct {
	item     *account.OutboxItem
	from     time.Time // now, or the item's later send_at
	settings account.Settings
	backlog  account.OutboxBacklog

	ahead int // the number of items that leave first
	// startsChat says that the item starts a chat. The items ahead of it are then assumed to do so too, because most batches go either to
	// customers or to strangers.
	startsChat bool
}

const (
	// minInterval is about how long WhatsApp takes to acknowledge a message. An outbox sends one at a time.
	minInterval = 200 * time.Millisecond
	// maxCounted limits the items that are counted for a forecast. If there are more, all unfinished items are taken to be ahead.
	maxCounted = 1000
	// maxDays limits how far a forecast follows the limit on new chats.
	maxDays = 366
)

// MayExpire reports whether the pace, the sending hours or a limit on new chats will probably hold a queued item past its expiry.
func (r *Reader) MayExpire(ctx context.Context, c ownership.Cliente, item *account.OutboxItem) (bool, error) {
	if item.State != account.OutboxQueued || item.Priority == account.PriorityImmediate || item.WaitingFor == account.WaitPaused {
		return false, nil
	}
	f, err := r.newForecast(ctx, c, item)
	if err != nil || !f.isLate() {
		return false, err
	}

	err = r.refine(ctx, c, f)
	return err == nil && f.isLate(), err
}

// Conditions returns what holds up an account's outbox now.
func (r *Reader) Conditions(ctx context.Context, c ownership.Cliente, s account.Snapshot) (*account.OutboxConditions, error) {
	conditions := &account.OutboxConditions{Now: time.Now(), IsOffline: s.State != account.Ready}
	settings, err := r.Settings.Settings(ctx, c)
	if err != nil {
		return conditions, err
	}
	conditions.Rules = settings.EffectiveRules()
	conditions.IsOffline = conditions.IsOffline || settings.Plan.Suspended

	if !conditions.IsOffline && account.WaitsForRecovery(settings.Rules, s.UnlinkedAt, time.Since(s.ConnectedAt)) {
		gap, err := r.LastGap(ctx, c)
		if err != nil {
			return conditions, err
		}
		conditions.IsOffline = gap.ExpectsChunks(conditions.Now)
	}
	if conditions.Rules.NewChatsPerDay == 0 {
		return conditions, nil
	}

	backlog, err := r.Outbox.Backlog(ctx, c, conditions.Now)
	conditions.NewChats = backlog.NewChats
	return conditions, err
}

// newForecast returns the forecast for the worst case, which is quick to read.
func (r *Reader) newForecast(ctx context.Context, c ownership.Cliente, item *account.OutboxItem) (f *forecast, err error) {
	f = &forecast{item: item, from: latest(time.Now(), item.SendAt)}
	if f.settings, err = r.Settings.Settings(ctx, c); err != nil {
		return nil, err
	}
	if f.backlog, err = r.Outbox.Backlog(ctx, c, f.from); err != nil {
		return nil, err
	}

	f.ahead = max(f.backlog.Unfinished-1, 0)
	f.startsChat = !address.IsGroup(item.Chat) && (f.settings.EffectiveRules().NewChatsPerDay > 0 || f.backlog.LimitedUntil.After(f.from))
	return f, nil
}

// refine finds out whether the item starts a chat, and how many items are ahead of it.
func (r *Reader) refine(ctx context.Context, c ownership.Cliente, f *forecast) error {
	if f.startsChat {
		if person, err := r.ParseChat(f.item.To); err == nil { // otherwise the item will fail
			standings, err := r.Standings(ctx, c, []address.Chat{person})
			if err != nil {
				return err
			}
			f.startsChat = standings[0].NewChat
		}
	}

	if f.item.Priority > account.PriorityNormal {
		f.ahead = 0
		return nil
	}

	n, err := r.countCompeting(ctx, c, f, maxCounted)
	if n < maxCounted {
		f.ahead = max(n-1, 0)
	}
	return err
}

// countCompeting counts up to limit queued items that leave no later than the forecast's item.
func (r *Reader) countCompeting(ctx context.Context, c ownership.Cliente, f *forecast, limit int) (int, error) {
	// An item competes with those that become due within one lifetime before it. If that period has begun, it includes the overdue ones.
	since := f.from.Add(-f.item.ExpiresAt.Sub(f.from))
	if since.Before(time.Now()) {
		since = time.Time{}
	}
	n, err := r.Outbox.CountScheduled(ctx, c, since, f.item.SendAt, false, limit)
	if err == nil && f.startsChat && n < limit {
		var held int
		held, err = r.Outbox.CountScheduled(ctx, c, since, f.item.SendAt, true, limit-n)
		n += held
	}
	return n, err
}

// isLate reports whether the item expires before it leaves, or would if its wait were a tenth longer.
func (f *forecast) isLate() bool {
	departure := f.departure()
	return !departure.Add(departure.Sub(f.from) / 10).Before(f.item.ExpiresAt)
}

// departure returns when the item leaves, if it doesn't expire first.
func (f *forecast) departure() time.Time {
	rules := f.settings.EffectiveRules()
	start := f.from
	if f.startsChat {
		start = latest(start, f.backlog.LimitedUntil)
	}
	start = rules.Hours.NextOpen(start)

	// The outbox adds up to 50% to its pace.
	interval := max(rules.OutboxPace()*5/4, f.settings.MinSendInterval(), minInterval)
	paced := rules.Hours.After(start, time.Duration(f.ahead)*interval)
	if !f.startsChat || rules.NewChatsPerDay == 0 {
		return paced
	}

	// A chat gets its place in the limit one day after the chat that had that place before.
	place := f.backlog.NewChats + f.ahead
	freed := start
	if place%rules.NewChatsPerDay < f.backlog.NewChats {
		freed = f.backlog.LastNewChat
	}
	for range min(place/rules.NewChatsPerDay, maxDays) {
		freed = rules.Hours.NextOpen(freed.Add(account.NewChatWindow))
	}
	return latest(paced, freed)
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
